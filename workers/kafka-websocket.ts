/**
 * Kafka connections over WebSocket, at `/controllers/<id>/kafka`. This is the only path at which client requests reach the
 * fetch handler of a Durable Object. With authentication, the principal needs CLUSTER_ACTION on the cluster, as brokers do.
 * `quorate controller` refuses it: brokers reach its listeners, which apply backpressure, and a WebSocket has none.
 */

import type { VerifiedCredentials } from "../src/controller/api/request-identity.ts";
import { CLUSTER_NAME, Operation, ResourceType } from "../src/protocol/acl-vocabulary.ts";
import { controllerStub, isUpgrade } from "./bindings/controller-stub.ts";
import { accessOf, type Env } from "./bindings/env.ts";
import {
  CREDENTIALS_HEADER,
  credentialsText,
  HOST_HEADER,
  KAFKA_PATH,
} from "./controller/kafka-socket.ts";
import { directoryOf } from "./directory/durable-object-directory.ts";
import { requireLocalClient } from "./gateway/auth/access.ts";
import type { FailedAuthenticationLimit } from "./gateway/auth/failed-authentication-limit.ts";
import { clientAddress, hostOrLoopback, requestIdentity } from "./gateway/auth/request-identity.ts";
import { NOT_LOCAL_CLIENT } from "./gateway/http/front-headers.ts";
import { errorBody, HttpError, notFound, unavailable } from "./gateway/http/kafka-error.ts";
import { setSecurityHeaders } from "./gateway/http/security-headers.ts";
import { checkUrl } from "./gateway/http/sizes.ts";
import { realTimers } from "./gateway/http/timers.ts";
import { type LeaderCache, LeaderClient } from "./gateway/quorum/leader-client.ts";
import { QuorumClient, type QuorumClientOptions } from "./gateway/quorum/quorum-client.ts";
import { NotFormattedError } from "./gateway/quorum/reply-error.ts";
import { requestLogLine, withCluster } from "./gateway/quorum/request-log-line.ts";
import { RequestState } from "./gateway/quorum/request-state.ts";

const PATH_START = "/controllers/";
/** The route in the request log. */
const ROUTE = "/controllers/{controller_id}/kafka";
const REQUIRED_PERMISSION = {
  operation: Operation.CLUSTER_ACTION,
  resourceType: ResourceType.CLUSTER,
  resourceName: CLUSTER_NAME,
};

/** The controller id in `/controllers/<id>/kafka`; null for other paths. */
export function kafkaControllerIdOf(url: string): number | null {
  if (!url.includes(PATH_START)) return null;
  const [, id] = KAFKA_PATH.exec(URL.parse(url)?.pathname ?? "") ?? [];
  return id === undefined ? null : Number(id);
}

export class KafkaWebSocket {
  readonly #failureLimit: FailedAuthenticationLimit;
  readonly #writeLogLine: (line: string) => void;
  /** Shared by all requests of a cluster, because the leader client limits their retries together. */
  readonly #bound = new WeakMap<Env, QuorumClientOptions>();

  /** `writeLine` receives one JSON line per request. */
  constructor(failureLimit: FailedAuthenticationLimit, writeLine: (line: string) => void) {
    this.#failureLimit = failureLimit;
    this.#writeLogLine = writeLine;
  }

  /** Upgrades a request to a connection to a controller, or responds with an error. */
  async open(env: Env, controllerId: number, request: Request): Promise<Response> {
    const startMs = realTimers.nowMs();
    const quorumClient = this.#quorumClientOf(env);
    let response: Response;
    let reason: string | undefined;
    try {
      checkUrl(request);
      if (env.PROCESS_OF_CONTROLLER !== undefined) throw notServed();
      const credentials = await this.#credentialsOf(request, quorumClient);
      await checkExists(quorumClient, controllerId);
      response = await connect(env, controllerId, { request, credentials });
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      if (error.status === 401) {
        const { access } = quorumClient;
        const address = clientAddress(request.headers, access);
        await this.#failureLimit.recordFailure(
          address,
          realTimers.nowMs(),
          access.sharedLimit,
          access.clusterName,
        );
      }
      reason = error.message;
      response = errorResponse(error, quorumClient.request.id);
    }
    const elapsedMs = realTimers.nowMs() - startMs;
    const { status } = response;
    const summary = { method: request.method, route: ROUTE, status, elapsedMs };
    const line = requestLogLine(summary, quorumClient.request, reason);
    this.#writeLogLine(withCluster(line, env.CLUSTER?.record?.name));
    return response;
  }

  #quorumClientOf(env: Env): QuorumClient {
    let bound = this.#bound.get(env);
    if (bound === undefined) {
      const directory = directoryOf(env);
      const leaderCache: LeaderCache = { leaderId: null, clusterId: null };
      const leaderClient = new LeaderClient(directory, leaderCache, realTimers);
      bound = { directory, leaderClient, leaderCache, timers: realTimers, access: accessOf(env) };
      this.#bound.set(env, bound);
    }
    return new QuorumClient(bound, new RequestState());
  }

  /** The authenticated and authorized credentials of the request; null when authentication is off. */
  async #credentialsOf(
    { headers, url }: Request,
    quorumClient: QuorumClient,
  ): Promise<VerifiedCredentials | null> {
    const { access } = quorumClient;
    if (headers.has("Origin")) throw browserRefused();
    if (!access.isRequired) {
      requireLocalClient({ url, headers });
      return null;
    }
    const address = clientAddress(headers, access);
    this.#failureLimit.check(address, realTimers.nowMs(), access.clusterName);
    quorumClient.request.identity = await requestIdentity(
      headers,
      { requestId: quorumClient.request.id, host: hostOrLoopback(address) },
      access,
    );
    const { principal, offset } = await quorumClient.authenticate(REQUIRED_PERMISSION);
    const { credentials } = quorumClient.request.identity;
    return credentials === null ? null : { ...credentials, principal, offset };
  }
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
  if (!isUpgrade(request.headers)) throw upgradeRequired();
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

export function errorResponse(error: HttpError, requestId: string): Response {
  const headers = new Headers({ ...error.headers, "X-Request-Id": requestId });
  setSecurityHeaders(headers);
  return Response.json(errorBody(error), { status: error.status, headers });
}
