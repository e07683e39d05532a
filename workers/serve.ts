/** Routes the Worker's requests: Kafka connections to their controller, all others to the gateway. */

import { BufferedLog } from "./bindings/buffered-log.ts";
import { DEFAULT_CLUSTER } from "./bindings/cluster-record.ts";
import { accessOf, type Env } from "./bindings/env.ts";
import { withTime } from "./controller/log.ts";
import { isRunning } from "./directory/controller-link.ts";
import { directoryOf } from "./directory/durable-object-directory.ts";
import { createApp } from "./gateway/app.ts";
import { FailedAuthenticationLimit } from "./gateway/auth/failed-authentication-limit.ts";
import { basePathOf, clusterNameOf } from "./gateway/http/base-path.ts";
import { NOT_RUNNING } from "./gateway/http/front-headers.ts";
import type { HttpError } from "./gateway/http/kafka-error.ts";
import { newUuid } from "./gateway/http/kafka-uuid.ts";
import { CLOCK_PATH, clockSetBackMs } from "./gateway/http/system-clock.ts";
import type { PublicFile } from "./gateway/routing/public-file.ts";
import { errorResponse, KafkaWebSocket, kafkaControllerIdOf } from "./kafka-websocket.ts";
import { resolverOf } from "./registry/cluster-resolver.ts";
import { DEPLOYMENT_ROUTES } from "./registry/deployment-routes.ts";

/** The paths that need no cluster. */
const OF_DEPLOYMENT = /^\/(?:registry\/|livez$|openapi\.json$)/;
const CREATION = /^(?:\/kafka)?\/v3\/clusters$/;

const failedAuthentications = new FailedAuthenticationLimit();
const requestLines = new BufferedLog();
let isLogBuffered = false;
const writeLine = (line: string): void => {
  if (isLogBuffered) requestLines.write(withTime(line));
  else console.log(withTime(line));
};
const appOptions = { accessOf, failedAuthentications, writeLine };
let onlyApp: ReturnType<typeof createApp<Env>> | undefined;
let deploymentApp: typeof onlyApp;
const kafkaWebSocket = new KafkaWebSocket(failedAuthentications, writeLine);

/** `file` is the file of the console that the request asks for. */
export function serve(
  request: Request,
  env: Env,
  ctx: ExecutionContext,
  file: PublicFile | null = null,
): Response | Promise<Response> {
  isLogBuffered = env.LOG_LINES_TOGETHER === "true";
  if (file !== null) return appOf(env).sendFile(file, request, { env, executionCtx: ctx });
  if (env.IS_SINGLE_PROCESS !== undefined && request.url.endsWith(CLOCK_PATH)) {
    if (new URL(request.url).pathname === CLOCK_PATH) return Response.json(clockSetBackMs());
  }
  if (env.REGISTRY !== undefined) return routeToCluster(request, env, ctx);
  const isLinked = env.PROCESS_OF_CONTROLLER === undefined || isRunning(env.PROCESS_OF_CONTROLLER);
  if (isLinked === true) return route(request, env, ctx);
  return isLinked.then((runs) =>
    runs ? route(request, env, ctx) : new Response(NOT_RUNNING.body, NOT_RUNNING),
  );
}

function route(request: Request, env: Env, ctx: ExecutionContext): Response | Promise<Response> {
  const controllerId = kafkaControllerIdOf(request.url);
  if (controllerId !== null) return kafkaWebSocket.open(env, controllerId, request);
  return appOf(env).fetch(request, env, ctx);
}

/** The bindings that the URL selects are all that a request gets, so it cannot reach another cluster. */
async function routeToCluster(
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
    if (!OF_DEPLOYMENT.test(path)) cluster = await resolver.resolve(name ?? DEFAULT_CLUSTER);
  } catch (error) {
    // A creation asks the registry itself.
    if (!isCreation) return errorResponse(error as HttpError, newUuid());
  }
  const url = request.url.slice(0, pathStart) + path;
  const controllerId = kafkaControllerIdOf(url);
  if (controllerId === null) return appOf(env).fetch(request, cluster, ctx);
  return kafkaWebSocket.open(cluster, controllerId, new Request(url, request));
}

/** A Worker uses only one of the two, and building a router delays its start. */
function appOf(env: Env): NonNullable<typeof onlyApp> {
  if (env.REGISTRY === undefined) {
    onlyApp ??= createApp(directoryOf, appOptions);
    return onlyApp;
  }
  const clusterOf = ({ CLUSTER }: Env) => CLUSTER?.record?.name;
  deploymentApp ??= createApp(directoryOf, { ...appOptions, routes: DEPLOYMENT_ROUTES, clusterOf });
  return deploymentApp;
}
