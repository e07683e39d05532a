/**
 * Decides a BrokerHeartbeat request (KIP-631). Most heartbeats only renew the broker's session, and
 * write no records.
 *
 * Heartbeats also take the broker through its life cycle. It starts fenced, and is unfenced once it
 * has caught up with the metadata. When it asks to shut down, its leaderships move to other
 * brokers, and it may exit once all active brokers know that.
 */

import { ErrorCode } from "../../base/error-code.ts";
import type { Uuid } from "../../base/uuid.ts";
import { WorkBudget } from "../../base/work-budget.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { BatchCause } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { MetadataVersion } from "../features/metadata-version.ts";
import {
  type BrokerState,
  FIRST_PARTITION,
  MAX_LOG_DIRS,
  type MetadataView,
} from "../model/metadata-view.ts";
import { mayLeadPartitions } from "../partitions/broker-removal.ts";
import { leaderlessStep } from "../partitions/leaderless-elections.ts";
import { departureCause, isRequestedFencing } from "./broker-departures.ts";
import type { ReadonlyBrokerSessions } from "./broker-sessions.ts";
import { IN_CONTROLLED_SHUTDOWN, UNFENCE } from "./broker-writer.ts";
import {
  beginDeparture,
  type DepartureContext,
  type Draft,
  fencing,
  losingDirs,
  newDraft,
  registrationChange,
} from "./decide-broker-departure.ts";
import { type BrokerDecision, refusal } from "./session-change.ts";

type Request = RequestOf<"brokerHeartbeat">;

type ControlState = "fenced" | "unfenced" | "controlled-shutdown" | "shutdown-now";

/** A control state, and the records that lead to it. */
interface Transition {
  readonly next: ControlState;
  readonly records: readonly NewRecord[];
  readonly cause?: BatchCause;
  /** True when the records move the last leaderships of a broker that shuts down. */
  readonly movesLastLeaderships?: boolean;
}

/**
 * Decides the renewal of the broker's session, its next control state, and the changes of its
 * offline (KIP-858) and cordoned log directories. A broker with very many partitions keeps its
 * state until it is removed from them, which `decideNextDeparture` continues. Error code:
 * STALE_BROKER_EPOCH when this incarnation is not registered, or is being replaced by the next one.
 */
export function decideBrokerHeartbeat(
  request: Request,
  view: MetadataView,
  context: DepartureContext,
): BrokerDecision<ResponseInit<"brokerHeartbeat">> {
  const { sessions, nextOffset, nowMs } = context;
  const broker = view.broker(request.brokerId);
  if (broker === null || BigInt(broker.epoch) !== request.brokerEpoch) {
    return refusal({ errorCode: ErrorCode.STALE_BROKER_EPOCH });
  }
  // A new incarnation is waiting to register; it is accepted once this one is removed from its
  // partitions. It may never ask again, though, so after the removal this one may return.
  const replacement = sessions.departures.find(request.brokerId, "register");
  if (replacement !== null && replacement.next !== null) {
    return refusal({ errorCode: ErrorCode.STALE_BROKER_EPOCH });
  }
  const { brokerId, epoch } = broker;
  const metadataOffset = Number(request.currentMetadataOffset);
  const draft = newDraft(context);
  const { sessionChanges } = draft;
  sessionChanges.push({ kind: "heartbeat", broker, metadataOffset, nowMs });
  if (replacement !== null)
    sessionChanges.push({ kind: "departure-removed", departure: replacement });

  const moved = transition(request, broker, view, draft);
  const { next, cause } = moved;
  const records = [...moved.records, ...recordsForDirectories(request, view, broker, draft)];
  if (moved.movesLastLeaderships === true && moved.records.length > 0) {
    const offset = nextOffset + records.length - 1;
    sessionChanges.push({ kind: "leaderships-moved", broker, offset, nowMs });
  }
  if (records.some(({ type }) => type === "brokerRegistrationChange")) {
    sessionChanges.push({ kind: "registration-changed", brokerId, epoch });
  }
  return {
    records,
    sessionChanges,
    cause,
    atomic: false,
    response: {
      isCaughtUp: metadataOffset >= broker.registrationOffset,
      isFenced: next === "fenced" || next === "shutdown-now",
      shouldShutDown: next === "shutdown-now",
    },
  };
}

/**
 * True when a heartbeat writes no record, and changes nothing but the time and the metadata offset
 * of its own session.
 */
export function isRoutineHeartbeat(
  request: Request,
  view: MetadataView,
  context: DepartureContext,
): boolean {
  const broker = view.broker(request.brokerId);
  // An unfencing is never routine. Do not try it here, as it would search the indexes twice.
  if (broker?.fenced === true && isReadyToUnfence(request, broker)) return false;
  // Try the decision with a budget of 0, so that it stops after the first partition.
  const decision = decideBrokerHeartbeat(request, view, { ...context, budget: new WorkBudget(0) });
  const { records, sessionChanges } = decision;
  return records.length === 0 && sessionChanges.every(({ kind }) => kind === "heartbeat");
}

function isReadyToUnfence(
  { wantFence, currentMetadataOffset }: Request,
  broker: BrokerState,
): boolean {
  const isCaughtUp = currentMetadataOffset >= BigInt(broker.registrationOffset);
  return !wantFence && isCaughtUp;
}

function currentState(broker: BrokerState, sessions: ReadonlyBrokerSessions): ControlState {
  if (broker.fenced) return "fenced";
  return sessions.isShuttingDown(broker) ? "controlled-shutdown" : "unfenced";
}

function transition(
  request: Request,
  broker: BrokerState,
  view: MetadataView,
  draft: Draft,
): Transition {
  const { wantFence, wantShutDown } = request;
  const current = currentState(broker, draft.sessions);
  const departure = draft.sessions.departures.find(broker.brokerId, "fence");
  if (departure !== null) {
    if (isRequestedFencing(departure)) return { next: current, records: [] };
    draft.sessionChanges.push({ kind: "fencing-cancelled", departure });
  }
  switch (current) {
    case "fenced": {
      if (wantShutDown) return shutDown(broker, draft);
      // Unfencing would elect the broker in partitions that its removal has already passed.
      if (draft.sessions.departures.find(broker.brokerId, "unregister") !== null) {
        return { next: "fenced", records: [] };
      }
      const isReady = isReadyToUnfence(request, broker);
      return isReady ? unfence(broker, view, draft) : { next: "fenced", records: [] };
    }
    case "unfenced": {
      if (wantFence) return fence(wantShutDown ? "shutdown-now" : "fenced", broker, view, draft);
      if (!wantShutDown) return { next: "unfenced", records: [] };
      return mayLeadPartitions(view, broker.brokerId, draft.budget)
        ? moveLeaderships(broker, view, draft)
        : fence("shutdown-now", broker, view, draft);
    }
    default:
      return continueShutdown(broker, view, draft);
  }
}

/** Unfences the broker and elects leaders for leaderless partitions. */
function unfence(
  broker: BrokerState,
  view: MetadataView,
  { sessions, sessionChanges, budget }: Draft,
): Transition {
  // If elections are already running, leave this broker's to them. Otherwise, when many brokers
  // return together, each would spend a whole event on the same partitions while the others wait.
  const { records, next } = sessions.isElecting
    ? { records: [], next: FIRST_PARTITION }
    : leaderlessStep(view, broker.brokerId, { from: FIRST_PARTITION, budget });
  sessionChanges.push({ kind: "unfenced", broker, electFrom: next });
  const unfencing = registrationChange(broker, "fenced", UNFENCE);
  return { next: "unfenced", records: [unfencing, ...records] };
}

/**
 * Removes the broker from its partitions and fences it. It stays unfenced until the removal is
 * complete.
 */
function fence(
  next: ControlState,
  broker: BrokerState,
  view: MetadataView,
  draft: Draft,
): Transition {
  const cause = next === "fenced" ? "requested" : "shut-down";
  const removal = { kind: "inactive" } as const;
  const begun = beginDeparture(view, broker, draft, { purpose: "fence", removal, cause });
  const written = departureCause(broker.brokerId, { purpose: "fence", cause });
  if (!begun.isComplete) return { next: "unfenced", records: begun.records, cause: written };
  return { next, records: [...begun.records, fencing(broker, draft, cause)], cause: written };
}

/** Begins a controlled shutdown, or begins it again at a new active controller. */
function moveLeaderships(broker: BrokerState, view: MetadataView, draft: Draft): Transition {
  draft.sessionChanges.push({ kind: "shutdown-started", broker, nowMs: draft.nowMs });
  const removal = { kind: "inactive", isAnnounced: true } as const;
  const begun = beginDeparture(view, broker, draft, { purpose: "shut-down", removal });
  const hasEarlier = draft.sessions.departures.find(broker.brokerId, "shut-down") !== null;
  const entering = broker.inControlledShutdown
    ? []
    : [registrationChange(broker, "inControlledShutdown", IN_CONTROLLED_SHUTDOWN)];
  return {
    next: "controlled-shutdown",
    records: [...entering, ...begun.records],
    cause: departureCause(broker.brokerId, { purpose: "shut-down" }),
    movesLastLeaderships: begun.isComplete && !hasEarlier,
  };
}

/**
 * The broker may shut down when it leads no partition and all active brokers have applied the
 * changes of leadership.
 */
function continueShutdown(broker: BrokerState, view: MetadataView, draft: Draft): Transition {
  const { sessions, nextOffset, nowMs } = draft;
  const waiting = { next: "controlled-shutdown", records: [] } as const;
  if (sessions.departures.find(broker.brokerId, "shut-down") !== null) return waiting;
  let offset = sessions.controlledShutdownOffset(broker);
  if (offset === null) {
    const moved = moveLeaderships(broker, view, draft);
    if (moved.records.length > 0 || !moved.movesLastLeaderships) return moved;
    // The leaderships moved before this controller became active, at an unknown offset. Wait for
    // the current end of the log instead.
    offset = nextOffset - 1;
    draft.sessionChanges.push({ kind: "leaderships-moved", broker, offset, nowMs });
  }
  if (offset > sessions.lowestActiveOffset(view.brokers())) return waiting;
  return shutDown(broker, draft);
}

function shutDown(broker: BrokerState, draft: Draft): Transition {
  const cause = departureCause(broker.brokerId, { purpose: "fence", cause: "shut-down" });
  return { next: "shutdown-now", records: [fencing(broker, draft, "shut-down")], cause };
}

function recordsForDirectories(
  { offlineLogDirs, cordonedLogDirs }: Request,
  view: MetadataView,
  broker: BrokerState,
  draft: Draft,
): readonly NewRecord[] {
  let records: readonly NewRecord[] = [];
  const level = view.metadataVersion();
  const { departures } = draft.sessions;
  const offline = new Set(offlineLogDirs);
  const failed = broker.logDirs.filter((dir) => {
    return offline.has(dir) && !departures.isDirectoryDeparting(dir);
  });
  if (level >= MetadataVersion.DIRECTORY_ASSIGNMENT && failed.length > 0) {
    const removal = { kind: "offline-dirs", dirs: failed } as const;
    const begun = beginDeparture(view, broker, draft, { purpose: "lose-dirs", removal });
    records = begun.isComplete ? [...begun.records, losingDirs(broker, failed)] : begun.records;
  }
  if (level >= MetadataVersion.CORDONED_LOG_DIRS && cordonedLogDirs !== null) {
    const isPossible = cordonedLogDirs.length <= MAX_LOG_DIRS;
    if (isPossible && !haveSameDirs(cordonedLogDirs, broker.cordonedLogDirs)) {
      return [...records, registrationChange(broker, "cordonedLogDirs", cordonedLogDirs)];
    }
  }
  return records;
}

function haveSameDirs(a: readonly Uuid[], b: readonly Uuid[] | null): boolean {
  if (b === null) return false;
  const { size } = new Set([...a, ...b]);
  return size === new Set(a).size && size === new Set(b).size;
}
