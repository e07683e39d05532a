/**
 * Sends a read to one particular controller, which need not be the leader. If the reply is slow, we
 * ask for the controller's status to find out whether it is busy or down.
 */

import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import { WORK } from "../../../src/limits/limits.ts";
import { type Timers, withDeadline } from "../../bindings/timers.ts";
import type { ControllerTransport } from "./controller-transport.ts";

/** Longer than a controller waits for an offset that it does not have yet. */
const PROBE_AFTER_MS = 1100;
const PROBE_TIMEOUT_MS = 400;
/** By then a busy controller has answered or refused the read. */
const BUSY_TIMEOUT_MS = 2 * WORK.readBacklogMs;

/**
 * Returns the reply, or null if another controller should be tried. We keep waiting for a busy
 * controller, because asking another one would double the work.
 */
export async function readAtController(
  { transport, timers }: { readonly transport: ControllerTransport; readonly timers: Timers },
  id: number,
  request: ApiRequest,
): Promise<ApiReply | null> {
  let isAbandoned = false;
  const call = transport.call(id, request, () => isAbandoned).catch(() => null);
  const awaitIfAlive = async (): Promise<ApiReply | null> => {
    const status = transport.call(id, { kind: "status" });
    await withDeadline(timers, PROBE_TIMEOUT_MS, Promise.race([call, status]));
    return withDeadline(timers, BUSY_TIMEOUT_MS, call);
  };
  const reply = await withDeadline(timers, PROBE_AFTER_MS, call)
    .catch(awaitIfAlive)
    .catch(() => null);
  isAbandoned = true;
  return reply?.kind === "not-formatted" ? null : reply;
}
