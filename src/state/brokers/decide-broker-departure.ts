/** Fences brokers whose session has expired, and continues removals that one event has not finished. */

import type { Uuid } from "../../base/uuid.ts";
import type { WorkBudget } from "../../base/work-budget.ts";
import { sinceContact } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { Decision } from "../model/decision.ts";
import type { BrokerState, MetadataView } from "../model/metadata-view.ts";
import { REMOVAL_START, removalStep } from "../partitions/broker-removal.ts";
import { type Departure, departureCause } from "./broker-departures.ts";
import type { BrokerSessions } from "./broker-sessions.ts";
import { FENCE } from "./broker-writer.ts";

export interface DepartureContext {
  readonly sessions: BrokerSessions;
  /** End offset of the log. */
  readonly nextOffset: number;
  readonly nowMs: number;
  /** Limits the partitions that change in this event. */
  readonly budget: WorkBudget;
}

interface Begun {
  readonly records: readonly NewRecord[];
  readonly isComplete: boolean;
}

/** Begins to remove a broker from its partitions. What does not fit into the budget follows in later events. */
export function beginDeparture(
  view: MetadataView,
  { brokerId, epoch }: Pick<BrokerState, "brokerId" | "epoch">,
  { sessions, budget }: Pick<DepartureContext, "sessions" | "budget">,
  departure: Pick<Departure, "purpose" | "removal" | "cause">,
): Begun {
  const { removal } = departure;
  const step = removalStep(view, brokerId, removal, { position: REMOVAL_START, budget });
  const { records, next } = step;
  if (removal.kind === "inactive") sessions.events.onRemovalStep(brokerId, records);
  if (next !== null) sessions.departures.add({ ...departure, brokerId, epoch, next });
  return { records, isComplete: next === null };
}

/** Fences the broker with the oldest expired session; null when no session has expired. */
export function decideFenceStaleBroker(
  view: MetadataView,
  context: DepartureContext,
): Decision<null> | null {
  const { sessions, nowMs } = context;
  const { departures } = sessions;
  const unfenced = view.brokers().filter(({ fenced }) => !fenced);
  const broker = sessions.staleBrokers(unfenced, nowMs).find(({ brokerId }) => {
    const isReplaced = (departures.find(brokerId, "register")?.next ?? null) !== null;
    return !isReplaced && departures.find(brokerId, "fence") === null;
  });
  if (broker === undefined) return null;
  const cause = "session-expired";
  const removal = { kind: "inactive" } as const;
  const replaced = departures.find(broker.brokerId, "register");
  if (replaced !== null) departures.remove(replaced);
  const begun =
    replaced !== null
      ? { records: [], isComplete: true }
      : beginDeparture(view, broker, context, { purpose: "fence", removal, cause });
  const silence = sinceContact(sessions.sinceContactMs(broker, nowMs));
  const last = begun.isComplete ? [fencing(broker, context, cause)] : [];
  return {
    records: [...begun.records, ...last],
    atomic: false,
    response: null,
    cause: { reason: cause, brokerId: broker.brokerId, ...silence },
  };
}

/** Continues the removal of a broker from its partitions; null when none is unfinished. */
export function decideNextDeparture(
  view: MetadataView,
  context: DepartureContext,
): Decision<null> | null {
  const { sessions, budget } = context;
  const departure = sessions.departures.takeTurn();
  if (departure === null) return null;
  const { brokerId, epoch, removal, next: position } = departure;
  const broker = view.broker(brokerId);
  const isRegistered = broker?.epoch === epoch;
  // A previous incarnation can have been unregistered.
  const isCurrent = isRegistered || (broker === null && departure.purpose === "register");
  if (!isCurrent || position === null) {
    sessions.departures.remove(departure);
    return { records: [], atomic: false, response: null };
  }
  const { records, next } = removalStep(view, brokerId, removal, { position, budget });
  departure.next = next;
  if (removal.kind === "inactive") sessions.events.onRemovalStep(brokerId, records);
  const isComplete = next === null && broker !== null;
  const last = isComplete ? completed(departure, broker, records.length, context) : [];
  const cause = departureCause(brokerId, departure);
  return { records: [...records, ...last], atomic: false, response: null, cause };
}

/** The record that fences a broker whose removal is complete. */
export function fencing(
  broker: BrokerState,
  { sessions, nowMs }: DepartureContext,
  cause: NonNullable<Departure["cause"]>,
): NewRecord {
  sessions.onFenced(broker, cause, nowMs);
  return registrationChange(broker, 0, { fenced: FENCE });
}

/** The record that removes failed log directories from the registration. */
export function losingDirs(broker: BrokerState, failed: readonly Uuid[]): NewRecord {
  const logDirs = broker.logDirs.filter((dir) => !failed.includes(dir));
  return registrationChange(broker, 2, { logDirs });
}

export function registrationChange(
  { brokerId, epoch }: BrokerState,
  version: number,
  change: Extract<NewRecord, { type: "brokerRegistrationChange" }>["data"],
): NewRecord {
  return {
    type: "brokerRegistrationChange",
    version,
    data: { brokerId, brokerEpoch: BigInt(epoch), ...change },
  };
}

/** The records that follow a complete removal, after `count` records of its last step. */
function completed(
  departure: Departure,
  broker: BrokerState,
  count: number,
  context: DepartureContext,
): readonly NewRecord[] {
  const { sessions, nextOffset, nowMs } = context;
  const { purpose, removal, cause = "requested" } = departure;
  // The next incarnation ends this departure with its registration.
  if (purpose === "register") return [];
  sessions.departures.remove(departure);
  if (purpose === "fence") return [fencing(broker, context, cause)];
  if (removal.kind === "offline-dirs") {
    sessions.resetMetadataOffset(broker.brokerId, broker.epoch);
    return [losingDirs(broker, removal.dirs)];
  }
  sessions.onLeadershipsMoved(broker, nextOffset + count - 1, nowMs);
  return [];
}
