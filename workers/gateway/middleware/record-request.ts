/** Reports each request in the metrics, and in the log unless it is a routine success. */

import { requestLogLine } from "../quorum/request-log-line.ts";
import type { Middleware } from "../routing/gateway-context.ts";

/**
 * Measures the time until the response begins. A request is counted for the cluster that its URL
 * names, even if it creates another cluster.
 */
export const recordRequest: Middleware = async (context, next) => {
  const { timers, request } = context.get("quorumClient");
  const metrics = context.get("metrics");
  const startMs = timers.nowMs();
  await next();
  const completed = {
    method: context.req.method,
    route: request.route,
    status: context.res.status,
    elapsedMs: timers.nowMs() - startMs,
  };
  metrics.record(completed);
  if (request.isRoutine && completed.status === 200) return;
  context.get("writeLine")(requestLogLine(completed, request));
};

/**
 * Reports the request under `route`. The path itself could contain secrets, and would create a
 * series for each name.
 */
export function recordAs(route: string): Middleware {
  return (context, next) => {
    context.get("request").route = route;
    return next();
  };
}
