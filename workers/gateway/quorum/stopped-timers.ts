/**
 * Detects a controller whose timers have stopped. It still answers calls, but fences no broker and
 * starts no election. It has no timer with which it could notice that, so the gateway compares the
 * time of its timers with its own clock.
 */

import type { GatewayReply } from "../../bindings/controller-rpc.ts";
import { type Timers, wait } from "../../bindings/timers.ts";

/**
 * Timers that are closer to the gateway's clock have run lately, so a healthy controller costs no
 * second call.
 */
const MAX_DISTANCE_MS = 2000;
/** Far longer than one event of a controller, and short enough for a check of readiness. */
const RECHECK_MS = 250;

/**
 * Calls a controller. Returns its reply, and the time at which its timers have stopped; null while
 * they run. The request must be one whose reply is a `TimerReport`. Rejects if a call fails.
 */
export async function callCheckingTimers(
  call: () => Promise<GatewayReply>,
  timers: Timers,
): Promise<{ readonly reply: GatewayReply; readonly stoppedMs: number | null }> {
  const first = await call();
  const { timersMs } = first;
  if (timersMs === undefined || Math.abs(timers.nowMs() - timersMs) < MAX_DISTANCE_MS)
    return { reply: first, stoppedMs: null };
  // A wrong clock or a slow reply is just as far away, but its time advances.
  await wait(timers, RECHECK_MS);
  const reply = await call();
  return { reply, stoppedMs: reply.timersMs === timersMs ? timersMs : null };
}
