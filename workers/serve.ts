/** Selects the bindings for each HTTP request of the Worker, and passes it to the gateway. */

import { BufferedLog } from "./bindings/buffered-log.ts";
import { DEFAULT_CLUSTER } from "./bindings/cluster-record.ts";
import { accessOf, clusterKeyOf, type Env } from "./bindings/env.ts";
import { withTime } from "./controller/log.ts";
import { isRunning } from "./directory/controller-link.ts";
import { directoryOf } from "./directory/durable-object-directory.ts";
import { createApp, type Gateway } from "./gateway/app.ts";
import { basePathOf, clusterNameOf } from "./gateway/http/base-path.ts";
import { NOT_RUNNING } from "./gateway/http/front-headers.ts";
import { errorBody, type HttpError } from "./gateway/http/kafka-error.ts";
import { newUuid } from "./gateway/http/kafka-uuid.ts";
import { SECURITY_HEADERS } from "./gateway/http/security-headers.ts";
import { CLOCK_PATH, clockSetBackMs } from "./gateway/http/system-clock.ts";
import { limitFailedLogins } from "./gateway/middleware/limit-failed-logins.ts";
import type { Middleware } from "./gateway/routing/gateway-context.ts";
import type { PublicFile } from "./gateway/routing/public-file.ts";
import { addKafkaWebSocket } from "./kafka-websocket.ts";
import { resolverOf } from "./registry/cluster-resolver.ts";
import { DEPLOYMENT_DOCUMENT, DEPLOYMENT_ROUTES } from "./registry/deployment-routes.ts";

/** The paths that need no cluster. */
const OF_DEPLOYMENT = /^\/(?:registry\/|livez$|openapi\.json$)/;
const CREATION = /^(?:\/kafka)?\/v3\/clusters$/;
/** Calls no controller, so only the registry can reveal that the name belongs to a new cluster. Clients keep the id that it returns. */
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

/** Returns the `fetch` handler of the Worker. `hasRegistry` is true on Cloudflare and under Miniflare. */
export function createFetchHandler(fileOf: FileOf, hasRegistry: boolean): Serve {
  // Cloudflare's Free plan allows 10 ms of CPU time for a request, and 1 s for loading the module. Some local processes get no request.
  let app = hasRegistry ? createGateway(hasRegistry, fileOf) : undefined;
  if (hasRegistry) DEPLOYMENT_DOCUMENT.encode();
  return (request, env, ctx) => {
    isLogBuffered = env.LOG_LINES_TOGETHER === "true";
    app ??= createGateway(hasRegistry, fileOf);
    // The console loads even while the controllers or the registry are down.
    if (fileOf(request, env) !== null)
      return app.fetch(request, hasRegistry ? resolverOf(env).vacant : env, ctx);
    return hasRegistry
      ? routeToCluster(app, request, env, ctx)
      : routeLocally(app, request, env, ctx);
  };
}

function createGateway(hasRegistry: boolean, fileOf: FileOf): Gateway {
  const loginLimit = limitFailedLogins();
  const clusterOf = ({ CLUSTER }: Env) => CLUSTER?.record?.name;
  const ofDeployment = hasRegistry && { routes: DEPLOYMENT_ROUTES, clusterOf };
  const app = createApp(directoryOf, { accessOf, loginLimit, writeLine, ...ofDeployment });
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
  request: Request,
  env: Env,
  ctx: ExecutionContext,
): Response | Promise<Response> {
  if (env.IS_SINGLE_PROCESS !== undefined && request.url.endsWith(CLOCK_PATH)) {
    if (new URL(request.url).pathname === CLOCK_PATH) return Response.json(clockSetBackMs());
  }
  const isLinked = env.PROCESS_OF_CONTROLLER === undefined || isRunning(env.PROCESS_OF_CONTROLLER);
  if (isLinked === true) return app.fetch(request, env, ctx);
  return isLinked.then((runs) =>
    runs ? app.fetch(request, env, ctx) : new Response(NOT_RUNNING.body, NOT_RUNNING),
  );
}

/** The bindings that the URL selects are all that a request gets, so it cannot reach another cluster. */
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
  // The objects have replied that their cluster is gone. Its name may belong to a new one, which this isolate has not met yet.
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

function errorResponse(error: HttpError): Response {
  const headers = { ...error.headers, ...SECURITY_HEADERS, "X-Request-Id": newUuid() };
  return Response.json(errorBody(error), { status: error.status, headers });
}
