/** BrokerHeartbeat (KIP-631): fences and unfences brokers and controls their shutdown. */

import { ErrorCode } from "../../base/error-code.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { BatchCause } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { MetadataVersion } from "../features/metadata-version.ts";
import { type Decision, responseOnly } from "../model/decision.ts";
import {
  type BrokerState,
  FIRST_PARTITION,
  MAX_LOG_DIRS,
  type MetadataView,
} from "../model/metadata-view.ts";
import { mayLeadPartitions } from "../partitions/broker-removal.ts";
import { leaderlessStep } from "../partitions/leaderless-elections.ts";
import { departureCause } from "./broker-departures.ts";
import type { BrokerSessions } from "./broker-sessions.ts";
import { UNFENCE } from "./broker-writer.ts";
import {
  beginDeparture,
  type DepartureContext,
  fencing,
  losingDirs,
  registrationChange,
} from "./decide-broker-departure.ts";

type Request = RequestOf<"brokerHeartbeat">;

type ControlState = "fenced" | "unfenced" | "controlled-shutdown" | "shutdown-now";

/** A control state, and the records that lead to it. */
interface Transition {
  readonly next: ControlState;
  readonly records: readonly NewRecord[];
  readonly cause?: BatchCause;
}

/**
 * Renews the broker's session, moves the broker to its next control state, and applies changes of its offline (KIP-858)
 * and cordoned log directories. A broker with very many partitions keeps its state until it is removed from them, which
 * `decideNextDeparture` continues. Error code: STALE_BROKER_EPOCH when this incarnation is not registered, or is being
 * replaced by the next one.
 */
export function decideBrokerHeartbeat(
  request: Request,
  view: MetadataView,
  context: DepartureContext,
): Decision<ResponseInit<"brokerHeartbeat">> {
  const { sessions, nextOffset, nowMs } = context;
  const broker = view.broker(request.brokerId);
  if (broker === null || BigInt(broker.epoch) !== request.brokerEpoch) {
    return responseOnly({ errorCode: ErrorCode.STALE_BROKER_EPOCH });
  }
  // A new incarnation is waiting to register; it is accepted once this one is removed from its partitions.
  if (sessions.departures.find(request.brokerId, "register") !== null) {
    return responseOnly({ errorCode: ErrorCode.STALE_BROKER_EPOCH });
  }
  const { brokerId, epoch } = broker;
  const metadataOffset = Number(request.currentMetadataOffset);
  const current = currentState(broker, sessions);
  sessions.heartbeat(brokerId, epoch, metadataOffset, nowMs);

  const { next, records: moves, cause } = transition(current, request, broker, view, context);
  const records = [...moves, ...recordsForDirectories(request, view, broker, context)];
  if (next === "controlled-shutdown" && moves.length > 0) {
    const isComplete = sessions.departures.find(brokerId, "shut-down") === null;
    if (isComplete) sessions.onLeadershipsMoved(broker, nextOffset + records.length - 1, nowMs);
  }
  if (records.some(({ type }) => type === "brokerRegistrationChange")) {
    sessions.resetMetadataOffset(brokerId, epoch);
  }
  return {
    records,
    cause,
    atomic: false,
    response: {
      isCaughtUp: metadataOffset >= broker.registrationOffset,
      isFenced: next === "fenced" || next === "shutdown-now",
      shouldShutDown: next === "shutdown-now",
    },
  };
}

function currentState(broker: BrokerState, sessions: BrokerSessions): ControlState {
  if (broker.fenced) return "fenced";
  return sessions.isShuttingDown(broker) ? "controlled-shutdown" : "unfenced";
}

function transition(
  current: ControlState,
  { wantFence, wantShutDown, currentMetadataOffset }: Request,
  broker: BrokerState,
  view: MetadataView,
  context: DepartureContext,
): Transition {
  const isBeingFenced = context.sessions.departures.find(broker.brokerId, "fence") !== null;
  if (isBeingFenced) return { next: current, records: [] };
  switch (current) {
    case "fenced": {
      if (wantShutDown) return shutDown(broker, context);
      const isCaughtUp = currentMetadataOffset >= BigInt(broker.registrationOffset);
      const isReady = !wantFence && isCaughtUp;
      return isReady ? unfence(broker, view, context) : { next: "fenced", records: [] };
    }
    case "unfenced": {
      if (wantFence) return fence(wantShutDown ? "shutdown-now" : "fenced", broker, view, context);
      if (!wantShutDown) return { next: "unfenced", records: [] };
      return mayLeadPartitions(view, broker.brokerId, context.budget)
        ? moveLeaderships(broker, view, context)
        : fence("shutdown-now", broker, view, context);
    }
    default:
      return continueShutdown(broker, view, context);
  }
}

/** Unfences the broker and elects leaders for leaderless partitions. */
function unfence(
  broker: BrokerState,
  view: MetadataView,
  { sessions, budget }: DepartureContext,
): Transition {
  const limits = { from: FIRST_PARTITION, budget };
  const { records, next } = leaderlessStep(view, broker.brokerId, limits);
  sessions.leaderless.restart(next);
  sessions.events.onUnfenced(broker);
  const unfencing = registrationChange(broker, 0, { fenced: UNFENCE });
  return { next: "unfenced", records: [unfencing, ...records] };
}

/** Removes the broker from its partitions and fences it. It stays unfenced until the removal is complete. */
function fence(
  next: ControlState,
  broker: BrokerState,
  view: MetadataView,
  context: DepartureContext,
): Transition {
  const cause = next === "fenced" ? "requested" : "shut-down";
  const removal = { kind: "inactive" } as const;
  const begun = beginDeparture(view, broker, context, { purpose: "fence", removal, cause });
  const written = departureCause(broker.brokerId, { purpose: "fence", cause });
  if (!begun.isComplete) return { next: "unfenced", records: begun.records, cause: written };
  return { next, records: [...begun.records, fencing(broker, context, cause)], cause: written };
}

/** Begins a controlled shutdown, or begins it again at a new active controller. */
function moveLeaderships(
  broker: BrokerState,
  view: MetadataView,
  context: DepartureContext,
): Transition {
  context.sessions.startControlledShutdown(broker, context.nowMs);
  const removal = { kind: "inactive" } as const;
  const { records } = beginDeparture(view, broker, context, { purpose: "shut-down", removal });
  const entering = broker.inControlledShutdown
    ? []
    : [registrationChange(broker, 1, { inControlledShutdown: 1 })];
  const cause = departureCause(broker.brokerId, { purpose: "shut-down" });
  return { next: "controlled-shutdown", records: [...entering, ...records], cause };
}

/** The broker may shut down when it leads no partition and all active brokers have applied the changes of leadership. */
function continueShutdown(
  broker: BrokerState,
  view: MetadataView,
  context: DepartureContext,
): Transition {
  const { sessions, nextOffset, nowMs } = context;
  const waiting = { next: "controlled-shutdown", records: [] } as const;
  if (sessions.departures.find(broker.brokerId, "shut-down") !== null) return waiting;
  if (sessions.controlledShutdownOffset(broker) === null) {
    const moved = moveLeaderships(broker, view, context);
    const isComplete = sessions.departures.find(broker.brokerId, "shut-down") === null;
    if (moved.records.length > 0 || !isComplete) return moved;
    // A controller that became active after the leaderships were moved waits for the current end of the log.
    sessions.onLeadershipsMoved(broker, nextOffset - 1, nowMs);
  }
  const offset = sessions.controlledShutdownOffset(broker) ?? Number.POSITIVE_INFINITY;
  if (offset > sessions.lowestActiveOffset(view.brokers())) return waiting;
  return shutDown(broker, context);
}

function shutDown(broker: BrokerState, context: DepartureContext): Transition {
  const cause = departureCause(broker.brokerId, { purpose: "fence", cause: "shut-down" });
  return { next: "shutdown-now", records: [fencing(broker, context, "shut-down")], cause };
}

function recordsForDirectories(
  { offlineLogDirs, cordonedLogDirs }: Request,
  view: MetadataView,
  broker: BrokerState,
  context: DepartureContext,
): readonly NewRecord[] {
  let records: readonly NewRecord[] = [];
  const level = view.metadataVersion();
  const { departures } = context.sessions;
  const offline = new Set(offlineLogDirs);
  const failed = broker.logDirs.filter((dir) => {
    return offline.has(dir) && !departures.isDirectoryDeparting(dir);
  });
  if (level >= MetadataVersion.DIRECTORY_ASSIGNMENT && failed.length > 0) {
    const removal = { kind: "offline-dirs", dirs: failed } as const;
    const begun = beginDeparture(view, broker, context, { purpose: "lose-dirs", removal });
    records = begun.isComplete ? [...begun.records, losingDirs(broker, failed)] : begun.records;
  }
  if (level >= MetadataVersion.CORDONED_LOG_DIRS && cordonedLogDirs !== null) {
    const isPossible = cordonedLogDirs.length <= MAX_LOG_DIRS;
    if (isPossible && !haveSameDirs(cordonedLogDirs, broker.cordonedLogDirs)) {
      return [...records, registrationChange(broker, 3, { cordonedLogDirs })];
    }
  }
  return records;
}

function haveSameDirs(a: readonly Uuid[], b: readonly Uuid[] | null): boolean {
  return b !== null && a.every((dir) => b.includes(dir)) && b.every((dir) => a.includes(dir));
}
