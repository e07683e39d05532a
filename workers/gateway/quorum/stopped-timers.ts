/**
 * Detects a controller whose timers have stopped. It still answers calls, but never fences a broker
 * or starts an election. It cannot notice this itself, because that would take a timer. So it
 * reports the time that its timer has reached, and the gateway checks that this time advances.
 */

import type { GatewayReply } from "../../bindings/controller-rpc.ts";
import { type Timers, wait } from "../../bindings/timers.ts";

/**
 * If the reported time is this close to our clock, the timers are running, and one call is enough.
 */
const MAX_DISTANCE_MS = 2000;
/** Much longer than a controller takes for one event, but short enough for a readiness check. */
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
  // The difference could also come from a wrong clock or a slow reply. In those cases the reported
  // time advances, so ask again.
  await wait(timers, RECHECK_MS);
  const reply = await call();
  return { reply, stoppedMs: reply.timersMs === timersMs ? timersMs : null };
}
