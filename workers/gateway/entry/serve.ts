/** Selects the bindings for each HTTP request of the Worker, and passes it to the gateway. */

import { logJson } from "../../../src/base/log-json.ts";
import { bindingProblem } from "../../bindings/binding-check.ts";
import { DEFAULT_CLUSTER } from "../../bindings/cluster-record.ts";
import { clusterKeyOf, type Env } from "../../bindings/env.ts";
import { hostOf, isCloudflare } from "../../bindings/host.ts";
import { CLOCK_PATH, clockSetBackMs } from "../../bindings/system-clock.ts";
import { withTime } from "../../controller/platform/log.ts";
import { createApp, type Gateway } from "../app.ts";
import { accessOf } from "../auth/access.ts";
import { directoryOf } from "../directory/durable-object-directory.ts";
import { basePathOf, clusterNameOf, withoutRootPath } from "../http/base-path.ts";
import { bindingError } from "../http/binding-error.ts";
import { NOT_RUNNING } from "../http/front-headers.ts";
import { errorBody, type HttpError } from "../http/kafka-error.ts";
import { newUuid } from "../http/kafka-uuid.ts";
import { messageOfCause, withAccountLimit } from "../http/platform-error.ts";
import { SECURITY_HEADERS } from "../http/security-headers.ts";
import { limitFailedLogins } from "../middleware/limit-failed-logins.ts";
import type { ControllerDirectory } from "../quorum/controller-directory.ts";
import { resolverOf } from "../registry/cluster-resolver.ts";
import { DEPLOYMENT_DOCUMENT, DEPLOYMENT_ROUTES } from "../registry/deployment-routes.ts";
import { nameAdvice } from "../registry/name-advice.ts";
import type { Middleware } from "../routing/gateway-context.ts";
import type { PublicFile } from "../routing/public-file.ts";
import { BufferedLog } from "./buffered-log.ts";
import { addKafkaWebSocket } from "./kafka-websocket.ts";

/** The paths that need no cluster. */
const OF_DEPLOYMENT = /^\/(?:registry\/|livez$|openapi\.json$)/;
const CREATION = /^(?:\/kafka)?\/v3\/clusters$/;
/**
 * Calls no controller, so only the registry can reveal that the name belongs to a new cluster.
 * Clients keep the id that it returns.
 */
const FROM_CACHE = /^\/v1\/metadata\/id/;
const MAX_REPEATED_BYTES = 16_384;

const requestLines = new BufferedLog();
let isLogBuffered = false;
const writeLine = (line: string): void => {
  if (isLogBuffered) requestLines.write(withTime(line));
  else console.log(withTime(line));
};

/** Returns the file of the console that a request asks for; null for other requests. */
type FileOf = (request: Request, env: Env) => PublicFile | null;
type Serve = (request: Request, env: Env, ctx: ExecutionContext) => Response | Promise<Response>;

/** How the gateway of one host reaches its controllers. */
export interface GatewayOptions {
  /** True on Cloudflare and under Miniflare. */
  readonly hasRegistry: boolean;
  /** Default: the Durable Objects of the deployment. */
  readonly directoryOf?: (env: Env) => ControllerDirectory;
  /** Whether the process with the controller responds, if the gateway runs outside it. */
  readonly isRunning?: () => true | Promise<boolean>;
}

/** Returns the `fetch` handler of the Worker. */
export function createFetchHandler(fileOf: FileOf, options: GatewayOptions): Serve {
  const { hasRegistry, isRunning = () => true } = options;
  // Cloudflare's Free plan allows 10 ms of CPU time for a request, and 1 s for loading the module.
  // Some local processes get no request.
  let app = hasRegistry ? createGateway(options, fileOf) : undefined;
  if (hasRegistry) DEPLOYMENT_DOCUMENT.encode();
  return (received, env, ctx) => {
    const problem = hasRegistry ? bindingProblem(env) : null;
    if (problem !== null) return errorResponse(bindingError(problem));
    const request = withoutRootPath(received, env);
    // On a local host each line of the output is one log entry, so several requests can be logged
    // with one write.
    isLogBuffered = !isCloudflare(env);
    app ??= createGateway(options, fileOf);
    // The console loads even while the controllers or the registry are down.
    if (fileOf(request, env) !== null)
      return app.fetch(request, hasRegistry ? resolverOf(env).vacant : env, ctx);
    return hasRegistry
      ? routeToCluster(app, request, env, ctx)
      : routeLocally(app, { request, env, ctx }, isRunning);
  };
}

function createGateway(options: GatewayOptions, fileOf: FileOf): Gateway {
  const { hasRegistry } = options;
  const loginLimit = limitFailedLogins();
  const clusterOf = ({ CLUSTER }: Env) => CLUSTER?.record?.name;
  const ofDeployment = hasRegistry && {
    routes: DEPLOYMENT_ROUTES,
    clusterOf,
    adviceFor: nameAdvice,
  };
  const app = createApp(options.directoryOf ?? directoryOf, {
    accessOf,
    loginLimit,
    writeLine,
    ...ofDeployment,
  });
  addKafkaWebSocket(app, loginLimit);
  app.use(serveFiles(fileOf));
  return app;
}

function serveFiles(fileOf: FileOf): Middleware {
  return async (context, next) => {
    const file = fileOf(context.req.raw, context.env as Env);
    if (file === null) return next();
    context.get("request").route = "/";
    context.set("hasOwnHeaders", true);
    return file.respond(context);
  };
}

function routeLocally(
  app: Gateway,
  { request, env, ctx }: { request: Request; env: Env; ctx: ExecutionContext },
  isRunning: () => true | Promise<boolean>,
): Response | Promise<Response> {
  if (hostOf(env).kind === "single-process" && request.url.endsWith(CLOCK_PATH)) {
    if (new URL(request.url).pathname === CLOCK_PATH) return Response.json(clockSetBackMs());
  }
  const isLinked = isRunning();
  if (isLinked === true) return app.fetch(request, env, ctx);
  return isLinked.then((runs) =>
    runs ? app.fetch(request, env, ctx) : new Response(NOT_RUNNING.body, NOT_RUNNING),
  );
}

/**
 * The bindings that the URL selects are all that a request gets, so it cannot reach another
 * cluster.
 */
async function routeToCluster(
  app: Gateway,
  request: Request,
  env: Env,
  ctx: ExecutionContext,
): Promise<Response> {
  const name = clusterNameOf(request.url);
  const basePath = basePathOf(name);
  const pathStart = request.url.indexOf("/", request.url.indexOf("//") + 2);
  const path = request.url.slice(pathStart + basePath.length);
  const resolver = resolverOf(env);
  const isCreation = request.method === "POST" && CREATION.test(path);
  let cluster = resolver.vacant;
  try {
    if (!OF_DEPLOYMENT.test(path))
      cluster = await resolver.resolve(name ?? DEFAULT_CLUSTER, FROM_CACHE.test(path));
  } catch (error) {
    // A creation asks the registry itself.
    if (!isCreation) return errorResponse(error as HttpError);
  }
  const again = repeatable(request);
  const response = await app.fetch(request, cluster, ctx);
  if (again === null || !cluster.CLUSTER?.isStale) return response;
  // The objects have replied that their cluster is gone. Its name may belong to a new one, which
  // this isolate has not met yet.
  const current = await resolver.resolve(name ?? DEFAULT_CLUSTER).catch(() => cluster);
  const isReplaced = ![clusterKeyOf(cluster), ""].includes(clusterKeyOf(current));
  if (!isReplaced) return response;
  await response.body?.cancel();
  return app.fetch(again, current, ctx);
}

/** The request for a second attempt; null if its body would take too much memory. */
function repeatable(request: Request): Request | null {
  if (request.body === null) return request;
  const bytes = Number(request.headers.get("Content-Length") ?? Number.NaN);
  return bytes <= MAX_REPEATED_BYTES ? (request.clone() as Request) : null;
}

function errorResponse(thrown: HttpError): Response {
  const { cause } = thrown;
  const requestId = newUuid();
  if (cause !== undefined)
    writeLine(logJson({ event: "request-failed", requestId, reason: messageOfCause(cause) }));
  const error = withAccountLimit(thrown, cause);
  const headers = { ...error.headers, ...SECURITY_HEADERS, "X-Request-Id": requestId };
  return Response.json(errorBody(error), { status: error.status, headers });
}
