// Cloudflare limits the length of a chain of calls. A call inherits the depth of the newest request
// of its object, so peers that reopen their links in turn count upwards until they reach the limit.

import type { NodeEvent } from "../../../src/controller/node/node-event.ts";
import type { ControllerTimer } from "../platform/controller-timer.ts";

/** Cloudflare's error has no code. */
const CALL_DEPTH_ERROR = /depth limit exceeded/i;

/** Rings the alarm if a call has failed at the limit. An alarm is a request without a caller. */
export function resetCallDepthIfExceeded(result: NodeEvent, timer: ControllerTimer): void {
  if (result.kind === "peer-failure" && CALL_DEPTH_ERROR.test(result.reason)) timer.ringAlarm();
}
