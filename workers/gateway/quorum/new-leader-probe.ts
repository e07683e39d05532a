/**
 * Looks for a new leader while `LeaderClient` waits for a slow reply. A leader that hangs cannot
 * tell us that it has been replaced, but the other controllers know long before our call would time
 * out. So every 500 ms we check the cached leader and, if allowed, ask all controllers for their
 * status. If another controller leads, the call is abandoned and retried there.
 */

import type { ControllerStatus } from "../../../src/controller/call-data/controller-status.ts";
import { PARKED } from "../../../src/controller/call-data/parked.ts";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import { withDeadline } from "../../bindings/timers.ts";
import type { Attempt } from "./call-deadline.ts";
import type { PendingReply } from "./pending-reply.ts";
import type { SearchContext } from "./search-context.ts";

const PROBE_INTERVAL_MS = 500;
const STATUS_TIMEOUT_MS = 300;
/**
 * A long poll is expected to wait, so it probes only once its reply is overdue, by almost half its
 * wait or almost a second. It must probe before its client gives up. Cloudflare would then cancel
 * the request, and the client's next request would go to the same unresponsive controller.
 */
const OVERDUE = { share: 0.45, maxMs: 900 };

interface ProbeOptions extends SearchContext {
  readonly pending: Map<number, Promise<ApiReply>>;
}

interface WatchedAttempt extends Attempt {
  /** The controller that has the request. */
  readonly id: number;
  /** The cached leader at the time when the request was sent. */
  readonly cachedId: number | null;
}

/**
 * Why we stop waiting for a call: another controller leads, or a majority is still parked although
 * the call should have woken it.
 */
type ProbeResult = { readonly leaderId: number } | "parked";

/** Watches the attempts of one call. */
export class NewLeaderProbe {
  readonly #context: SearchContext;
  /**
   * This call's unanswered probes, by controller. We never send a second probe to the same
   * controller, because an RPC cannot be cancelled, and occupies one of the request's six
   * connections for as long as it is unanswered.
   */
  readonly #pending = new Map<number, Promise<ApiReply>>();

  constructor(context: SearchContext) {
    this.#context = context;
  }

  /**
   * Probes now and every 500 ms, and ends `reply` when there is no point in waiting any longer. If
   * another controller leads, it is the cached leader by then.
   */
  async watch(attempt: WatchedAttempt, reply: PendingReply): Promise<void> {
    const { timers, cache } = this.#context;
    const nextMs = timers.nowMs() + PROBE_INTERVAL_MS;
    const found = await this.#probe(attempt);
    if (found === null) {
      // The clock may have been set in between.
      const pauseMs = Math.min(Math.max(nextMs - timers.nowMs(), 0), PROBE_INTERVAL_MS);
      reply.after(pauseMs, () => void this.watch(attempt, reply));
    } else if (!reply.isOver) {
      if (found !== "parked") cache.leaderId = found.leaderId;
      reply.end(null);
    }
  }

  async #probe({ id, cachedId, sentMs, maxWaitMs }: WatchedAttempt): Promise<ProbeResult | null> {
    const { timers, cache, backoff } = this.#context;
    const { leaderId } = cache;
    if (leaderId !== null && leaderId !== id && leaderId !== cachedId) return { leaderId };
    const overdueAtMs = sentMs + maxWaitMs + Math.min(OVERDUE.share * maxWaitMs, OVERDUE.maxMs);
    const isOverdue = maxWaitMs === 0 || timers.nowMs() >= overdueAtMs;
    if (!isOverdue || !backoff.takeProbeTurn()) return null;
    return findNewLeader(id, { ...this.#context, pending: this.#pending });
  }
}

async function findNewLeader(id: number, options: ProbeOptions): Promise<ProbeResult | null> {
  const statuses = await collectStatuses(options);
  const parked = statuses.filter(
    ({ role, controllerId }) => role === PARKED && controllerId !== id,
  );
  if (2 * parked.length > options.transport.ids().length) return "parked";
  let newest: ControllerStatus | null = null;
  for (const status of statuses) {
    if (status.role === PARKED) continue;
    if (newest === null || status.epoch > newest.epoch) newest = status;
  }
  if (newest?.followsApache === true) {
    const isServing = statuses.some((one) => one.controllerId === id && one.followsApache);
    return isServing ? null : { leaderId: newest.controllerId };
  }
  return newest === null || newest.leaderId === id ? null : { leaderId: newest.leaderId };
}

/**
 * Collects the statuses of the controllers that know a leader or are parked. Returns as soon as a
 * majority agrees, because the former leader may never respond.
 */
function collectStatuses(options: ProbeOptions): Promise<ControllerStatus[]> {
  const ids = options.transport.ids();
  const statuses: ControllerStatus[] = [];
  return new Promise((resolve) => {
    const calls = ids.map(async (id) => {
      const status = await statusOf(id, options);
      if (status === null || (status.leaderId === -1 && status.role !== PARKED)) return;
      statuses.push(status);
      const agreeing = statuses.filter(
        ({ epoch, role }) =>
          epoch === status.epoch && (role === PARKED) === (status.role === PARKED),
      );
      if (2 * agreeing.length > ids.length) resolve([...statuses]);
    });
    void Promise.all(calls).then(() => resolve(statuses));
  });
}

async function statusOf(
  id: number,
  { transport, timers, pending }: ProbeOptions,
): Promise<ControllerStatus | null> {
  let isAbandoned = false;
  try {
    const call =
      pending.get(id) ??
      transport.call(id, { kind: "status" }, () => isAbandoned).finally(() => pending.delete(id));
    pending.set(id, call);
    const reply = await withDeadline(timers, STATUS_TIMEOUT_MS, call);
    return reply.kind === "status" ? reply.status : null;
  } catch {
    isAbandoned = true;
    return null;
  }
}
