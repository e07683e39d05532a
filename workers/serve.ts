/** Routes the Worker's requests: Kafka connections to their controller, all others to the gateway. */

import { BufferedLog } from "./bindings/buffered-log.ts";
import { accessOf, type Env } from "./bindings/env.ts";
import { withTime } from "./controller/log.ts";
import { isRunning } from "./directory/controller-link.ts";
import { directoryOf } from "./directory/durable-object-directory.ts";
import { createApp } from "./gateway/app.ts";
import { FailedAuthenticationLimit } from "./gateway/auth/failed-authentication-limit.ts";
import { NOT_RUNNING } from "./gateway/http/front-headers.ts";
import { CLOCK_PATH, clockSetBackMs } from "./gateway/http/system-clock.ts";
import type { PublicFile } from "./gateway/routing/public-file.ts";
import { KafkaWebSocket, kafkaControllerIdOf } from "./kafka-websocket.ts";

const failedAuthentications = new FailedAuthenticationLimit();
const requestLines = new BufferedLog();
let isLogBuffered = false;
const writeLine = (line: string): void => {
  if (isLogBuffered) requestLines.write(withTime(line));
  else console.log(withTime(line));
};
const app = createApp(directoryOf, { accessOf, failedAuthentications, writeLine });
const kafkaWebSocket = new KafkaWebSocket(failedAuthentications, writeLine);

/** `file` is the file of the console that the request asks for. */
export function serve(
  request: Request,
  env: Env,
  ctx: ExecutionContext,
  file: PublicFile | null = null,
): Response | Promise<Response> {
  isLogBuffered = env.LOG_LINES_TOGETHER === "true";
  if (file !== null) return app.sendFile(file, request, { env, executionCtx: ctx });
  if (env.KAFKA_PORTS !== undefined && request.url.endsWith(CLOCK_PATH)) {
    if (new URL(request.url).pathname === CLOCK_PATH) return Response.json(clockSetBackMs());
  }
  const isLinked = env.PROCESS_OF_CONTROLLER === undefined || isRunning(env.PROCESS_OF_CONTROLLER);
  if (isLinked === true) return route(request, env, ctx);
  return isLinked.then((runs) =>
    runs ? route(request, env, ctx) : new Response(NOT_RUNNING.body, NOT_RUNNING),
  );
}

function route(request: Request, env: Env, ctx: ExecutionContext): Response | Promise<Response> {
  const controllerId = kafkaControllerIdOf(request.url);
  if (controllerId !== null) return kafkaWebSocket.open(env, controllerId, request);
  return app.fetch(request, env, ctx);
}
