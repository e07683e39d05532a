/**
 * The check behind `/readyz`. A cluster is ready if a majority confirms an active controller whose
 * changes and timers are making progress, or if a majority is parked. The check takes at most 1.5
 * s.
 */

import type { OffsetAndEpoch } from "../../../src/controller/call-data/offset-and-epoch.ts";
import { ParkedReplies, parkedReplyOf, WAKE } from "../../../src/controller/call-data/parked.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import { RateLimit } from "../../../src/limits/rate-limit.ts";
import { type Timers, wait } from "../../bindings/timers.ts";
import type { ControllerTransport } from "./controller-transport.ts";
import { callCheckingTimers } from "./stopped-timers.ts";

type Readiness =
  | {
      readonly kind: "ready";
      readonly clusterId: string;
      readonly controllerId: number;
      readonly asOf: OffsetAndEpoch;
    }
  | { readonly kind: "not-formatted" }
  | { readonly kind: "stalled"; readonly reason: string }
  | { readonly kind: "timers-stopped"; readonly controllerId: number }
  | { readonly kind: "no-majority" };

/** Less than the 2 s for which load balancers wait, and longer than an election takes. */
const TIMEOUT_MS = 1500;
const RETRY_INTERVAL_MS = 50;
/**
 * The retry interval if the previous check found no majority. It is chosen so that the last attempt
 * comes shortly before the timeout.
 */
const OUTAGE_INTERVAL_MS = 450;

const PROBE: ApiRequest = {
  kind: "read",
  sender: null,
  read: { what: "cluster" },
  requiresProgress: true,
};

/**
 * Asks all controllers in parallel, and keeps asking those that do not lead. A controller that
 * hangs therefore cannot delay the result.
 */
export function readiness(
  transport: ControllerTransport,
  timers: Timers,
  intervalMs = RETRY_INTERVAL_MS,
): Promise<Readiness> {
  const asked = new Set<number>();
  const unformatted = new Set<number>();
  const latest = new Map<number, ApiReply | null>();
  const parked = new ParkedReplies();
  // Retry a parked controller quickly. If no parked majority turns up, we have to wake it before
  // this check ends.
  const pauseMsAfter = (reply: ApiReply | null) =>
    parkedReplyOf(reply) ? RETRY_INTERVAL_MS : intervalMs;
  let found: Readiness | null = null;
  return new Promise((resolve) => {
    const end = (readiness: Readiness): void => {
      found = readiness;
      cancel();
      resolve(readiness);
    };
    const cancel = timers.after(TIMEOUT_MS, () =>
      end(
        [...latest.values()].find((reply) => reply?.kind === "stalled") ?? { kind: "no-majority" },
      ),
    );
    const learn = (id: number, reply: ApiReply | null): void => {
      latest.set(id, reply);
      const ready = reply === null ? null : readinessOf(reply);
      if (ready !== null) end(ready);
      else if (reply?.kind !== "not-formatted") unformatted.delete(id);
      else if (unformatted.add(id).size === asked.size) end({ kind: "not-formatted" });
      if (found === null) askNewVoters();
    };
    const ask = async (id: number): Promise<void> => {
      while (found === null) {
        const request = parked.mustWake(id, timers.nowMs()) ? WAKE : PROBE;
        const checked = callCheckingTimers(() => transport.call(id, request), timers);
        const { reply = null, stoppedMs = null } = (await checked.catch(() => null)) ?? {};
        if (found !== null) return;
        if (stoppedMs !== null && reply?.kind === "result")
          return end({ kind: "timers-stopped", controllerId: id });
        learn(id, parked.add(id, reply, timers.nowMs()) ?? reply);
        await wait(timers, pauseMsAfter(reply));
      }
    };
    const askNewVoters = (): void => {
      const ids = transport.ids().filter((id) => !asked.has(id));
      for (const id of ids) asked.add(id);
      for (const id of ids) void ask(id);
    };
    askNewVoters();
  });
}

const CHECKS_PER_SECOND = 20;
/** Requests beyond that rate may be answered with a result of this age. */
const SHARED_MS = 200;

interface Checks {
  readonly rate: RateLimit;
  /** When the running check has begun; null without one. */
  startMs: number | null;
  last: { readonly found: Readiness; readonly endedMs: number } | null;
}

const CHECKS = new WeakMap<ControllerTransport, Checks>();

/**
 * Like `readiness`, but with a rate limit, so that a flood of anonymous requests cannot reach the
 * controllers. Requests beyond the limit share another request's result. They poll for it rather
 * than awaiting its promise, because the platform drops that promise if the other client
 * disconnects.
 */
export async function sharedReadiness(
  transport: ControllerTransport,
  timers: Timers,
): Promise<Readiness> {
  const checks = CHECKS.get(transport) ?? {
    rate: new RateLimit(CHECKS_PER_SECOND),
    startMs: null,
    last: null,
  };
  CHECKS.set(transport, checks);
  const arrivedMs = timers.nowMs();
  // During an outage, every client that knows several addresses probes them all. Let them share one
  // check at a time, with slower retries.
  const isOutage = checks.last?.found.kind === "no-majority";
  const isRunning = checks.startMs !== null && Math.abs(arrivedMs - checks.startMs) < TIMEOUT_MS;
  if (!(isOutage && isRunning) && checks.rate.take("", arrivedMs) === 0) {
    checks.startMs = arrivedMs;
    const found = await readiness(transport, timers, isOutage ? OUTAGE_INTERVAL_MS : undefined);
    checks.startMs = null;
    checks.last = { found, endedMs: timers.nowMs() };
    return found;
  }
  for (let waitedMs = 0; ; waitedMs += SHARED_MS) {
    const { last } = checks;
    if (last !== null && last.endedMs >= arrivedMs - SHARED_MS) return last.found;
    if (waitedMs >= TIMEOUT_MS) return { kind: "no-majority" };
    await wait(timers, SHARED_MS);
  }
}

function readinessOf(reply: ApiReply): Readiness | null {
  if (reply.kind !== "result" || reply.result.what !== "cluster") return null;
  const { offset, epoch, result } = reply;
  return {
    kind: "ready",
    clusterId: result.clusterId,
    controllerId: result.controllerId,
    asOf: { offset, epoch },
  };
}
