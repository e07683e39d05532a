// Works around Cloudflare's limit on the length of a chain of calls. An outgoing call inherits the
// depth of the latest request that its object has received. If two controllers keep reopening their
// links to each other, the depth therefore grows until their calls fail.

import type { NodeEvent } from "../../../src/controller/node/node-event.ts";
import type { ControllerTimer } from "../platform/controller-timer.ts";

/** Cloudflare's error has no code. */
const CALL_DEPTH_ERROR = /depth limit exceeded/i;

/**
 * Fires the alarm if a call has failed at the limit. An alarm has no caller, so it resets the
 * depth.
 */
export function resetCallDepthIfExceeded(result: NodeEvent, timer: ControllerTimer): void {
  if (result.kind === "peer-failure" && CALL_DEPTH_ERROR.test(result.reason)) timer.ringAlarm();
}
