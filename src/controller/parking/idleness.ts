/**
 * Decides whether a controller is idle enough to park, and builds the summary from which it answers
 * while it is parked.
 */

import { PARKED, type ParkedState } from "../call-data/parked.ts";
import type { ControllerParts } from "../node/controller-parts.ts";
import type { NodeEvent } from "../node/node-event.ts";
import { voterEndpoints } from "../quorum/quorum-description.ts";
import { GATEWAY } from "../requests/authorization/callers.ts";
import { readCluster } from "../requests/reads/queries/read-metadata.ts";
import { isActivity } from "./activity.ts";

/** How soon to check again when no client is active but the controller still has work. */
export const BUSY_PAUSE_MS = 250;

export class Idleness {
  /** The time of the last activity, or of the start. */
  #activeMs: number;
  /** Whether we have started the cleanup before parking since the last activity. */
  #hasCleanedUp = false;

  constructor(nowMs: number) {
    this.#activeMs = nowMs;
  }

  /** To be called before the node handles the event. */
  observe(event: NodeEvent, parts: ControllerParts | null, nowMs: number): void {
    const isKafka = event.kind === "connected" || event.kind === "bytes";
    if (!isKafka && (event.kind !== "api" || nowMs === this.#activeMs)) return;
    if (event.kind === "api" && parts !== null && !parts.metadata.log.isRebuilding) {
      const requiresToken = parts.settings.config.httpAuthenticationRequired;
      const view = () => parts.metadata.view();
      const timeMs = parts.clock.timeMs(nowMs);
      if (!isActivity(event.request, { requiresToken, view, timeMs })) return;
    }
    this.#activeMs = nowMs;
    this.#hasCleanedUp = false;
  }

  get activeMs(): number {
    return this.#activeMs;
  }

  /** The earliest time at which this controller can be idle. */
  idleMs({ settings }: ControllerParts): number {
    return this.#activeMs + settings.config.parkIdleMs;
  }

  /** 0 if this controller can park now; else the time until the next check, in ms. */
  waitMs(parts: ControllerParts, nowMs: number): number {
    const leftMs = this.idleMs(parts) - nowMs;
    if (leftMs > 0) return leftMs;
    if (this.#hasCleanedUp) return hasWork(parts, nowMs) ? BUSY_PAUSE_MS : 0;
    // Clean up before parking. The usual intervals restart at each wake, so a cluster that only
    // runs briefly would otherwise never remove anything.
    this.#hasCleanedUp = true;
    parts.leadership.active?.expireSoon(nowMs);
    parts.storageTasks.cleanSoon(nowMs);
    return BUSY_PAUSE_MS;
  }
}

function hasWork(parts: ControllerParts, nowMs: number): boolean {
  const { faults, log, storageTasks, replica, scheduler } = parts;
  return (
    // Faults exist only in memory, so parking would hide them and stop their repair.
    faults.current.length > 0 ||
    !log.isApplied ||
    storageTasks.hasWork ||
    scheduler.nextDeadlineMs() <= nowMs ||
    (replica.isLeader && hasWorkAsLeader(parts, nowMs))
  );
}

function hasWorkAsLeader(parts: ControllerParts, nowMs: number): boolean {
  const { leadership, log, metadata, replica, settings } = parts;
  if (!leadership.isActive || replica.highWatermark < log.endOffset) return true;
  const brokers = metadata.view().brokers();
  if (brokers.some(({ fenced }) => !fenced)) return true;
  // Stay up while an observer fetches. Only voters are told to park, so it would wake us again.
  return Number.isFinite(replica.lowestObserverOffset(nowMs - settings.config.parkIdleMs));
}

/**
 * Builds the summary for a controller that is about to park. Its whole log must be applied and
 * committed.
 */
export function parkedStateOf({ settings, replica, log, metadata }: ControllerParts): ParkedState {
  const { controllerId, document } = settings;
  const { epoch, leaderId, kraftVersion } = replica;
  const voters = voterEndpoints(replica);
  const context = { clusterId: document.clusterId, leaderId, kraftVersion, caller: GATEWAY };
  return {
    status: {
      controllerId,
      document,
      role: PARKED,
      leaderId: -1,
      epoch,
      highWatermark: log.endOffset,
      logEndOffset: log.endOffset,
      voters,
      faults: [],
      isVoter: replica.isVoter,
      isCaughtUp: true,
      kept: metadata.view().keptProperties(),
    },
    cluster: { what: "cluster", ...readCluster(metadata.view(), context) },
  };
}
