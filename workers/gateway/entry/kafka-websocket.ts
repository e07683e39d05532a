/**
 * Kafka connections over WebSocket, at `/controllers/<id>/kafka`. This is the only path at which client requests reach the
 * fetch handler of a Durable Object. With authentication, the principal needs CLUSTER_ACTION on the cluster, as brokers do.
 * `quorate controller` refuses it: brokers reach its listeners, which apply backpressure, and a WebSocket has none.
 */

import type { VerifiedCredentials } from "../../../src/controller/api/request-identity.ts";
import { AclOperation, CLUSTER_NAME, ResourceType } from "../../../src/protocol/acl-vocabulary.ts";
import { controllerStub, isUpgrade } from "../../bindings/controller-stub.ts";
import type { Env } from "../../bindings/env.ts";
import { hostOf } from "../../bindings/host.ts";
import {
  CREDENTIALS_HEADER,
  credentialsText,
  HOST_HEADER,
  KAFKA_PATH,
} from "../../controller/kafka-socket.ts";
import type { Gateway } from "../app.ts";
import { accessOf } from "../auth/access.ts";
import { clientAddress, hostOrLoopback } from "../auth/request-identity.ts";
import { NOT_LOCAL_CLIENT } from "../http/front-headers.ts";
import { HttpError, notFound, unavailable } from "../http/kafka-error.ts";
import { identify } from "../middleware/identify.ts";
import { recordAs } from "../middleware/record-request.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { NotFormattedError } from "../quorum/reply-error.ts";
import type { GatewayContext, Middleware } from "../routing/gateway-context.ts";

/** The route in the request log. */
const ROUTE = "/controllers/{controller_id}/kafka";
const REQUIRED_PERMISSION = {
  operation: AclOperation.CLUSTER_ACTION,
  resourceType: ResourceType.CLUSTER,
  resourceName: CLUSTER_NAME,
};

/** Adds the route to a gateway. `loginLimit` is the one of its other routes. */
export function addKafkaWebSocket(app: Gateway, loginLimit: Middleware): void {
  app.all(
    "/controllers/:id/kafka",
    requireExactPath,
    recordAs(ROUTE),
    recordRefusal,
    checkClient,
    loginLimit,
    identify,
    upgrade,
  );
}

/** The router decodes the path, but the controller gets it as it was sent. */
const requireExactPath: Middleware = async (context, next) =>
  KAFKA_PATH.test(urlInCluster(context).pathname) ? next() : context.notFound();

/** Many WebSocket clients do not show the body of a response. */
const recordRefusal: Middleware = async (context, next) => {
  await next();
  context.get("request").refusal = context.error?.message;
};

const checkClient: Middleware = ({ env, req }, next) => {
  if (hostOf(env as Env).kind === "machine-gateway") throw notServed();
  if (req.header("Origin") !== undefined) throw browserRefused();
  return next();
};

async function upgrade(context: GatewayContext): Promise<Response> {
  const quorumClient = context.get("quorumClient");
  const controllerId = Number(context.req.param("id"));
  const credentials = await authorize(quorumClient);
  await checkExists(quorumClient, controllerId);
  const request = new Request(urlInCluster(context), context.req.raw);
  const response = await connect(context.env as Env, controllerId, { request, credentials });
  context.set("hasOwnHeaders", true);
  return response;
}

function urlInCluster(context: GatewayContext): URL {
  const url = new URL(context.req.url);
  url.pathname = url.pathname.slice(context.get("request").basePath.length);
  return url;
}

/** The credentials of a client with the permission of brokers; null when authentication is off. Throws 401 or 403. */
async function authorize(quorumClient: QuorumClient): Promise<VerifiedCredentials | null> {
  if (!quorumClient.access.isRequired) return null;
  const { principal, offset } = await quorumClient.authenticate(REQUIRED_PERMISSION);
  const credentials = quorumClient.request.identity?.credentials ?? null;
  return credentials && { ...credentials, principal, offset };
}

/** Checks the id against the voters: a request to an unknown Durable Object would create it. */
async function checkExists(quorumClient: QuorumClient, controllerId: number): Promise<void> {
  const { directory } = quorumClient;
  // The replies have the current voters.
  if (!directory.ids().includes(controllerId)) await quorumClient.callEach({ kind: "status" });
  const ids = directory.ids();
  if (ids.includes(controllerId)) return;
  throw notFound(`Unknown controller id ${controllerId}. Allowed: ${ids.join(", ")}.`);
}

async function connect(
  env: Env,
  controllerId: number,
  {
    request,
    credentials,
  }: { readonly request: Request; readonly credentials: VerifiedCredentials | null },
): Promise<Response> {
  if (request.method !== "GET" || !isUpgrade(request.headers)) throw upgradeRequired();
  if (env.CLUSTER?.record === null) throw new NotFormattedError();
  const headers = new Headers(request.headers);
  // Clients must not forge the headers by which the gateway passes credentials and addresses.
  headers.delete(CREDENTIALS_HEADER);
  headers.set(HOST_HEADER, hostOrLoopback(clientAddress(request.headers, accessOf(env))));
  headers.delete("Authorization");
  if (credentials !== null) headers.set(CREDENTIALS_HEADER, credentialsText(credentials));
  try {
    const stub = controllerStub(env, controllerId);
    const response = await stub?.fetch(new Request(request, { headers }));
    if (response !== undefined) return response;
  } catch {
    // The object was reset or its process died; a retry may succeed.
  }
  throw unavailable(`Controller ${controllerId} is unreachable.`);
}

function notServed(): HttpError {
  return notFound(
    "quorate controller does not serve Kafka over WebSocket. Connect brokers to its controller listener, without a bridge.",
  );
}

function upgradeRequired(): HttpError {
  const message = "WebSocket upgrade required. Expected: GET with the header Upgrade: websocket.";
  return new HttpError(426, 426, message, { Upgrade: "websocket" });
}

/** Browsers let any page open WebSockets to any host, and send the page's origin in Origin. Brokers send no such header. */
function browserRefused(): HttpError {
  return new HttpError(
    403,
    NOT_LOCAL_CLIENT,
    "Kafka connections from browser pages are not allowed.",
  );
}
