/**
 * Fences a broker that has failed. Heartbeats and registrations can remove a broker from its
 * partitions too, and use the same functions. `broker-removal.ts` collects the records.
 */

import type { Uuid } from "../../base/uuid.ts";
import type { WorkBudget } from "../../base/work-budget.ts";
import { type BatchCause, causeRecord, sinceContact } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { BrokerState, MetadataView } from "../model/metadata-view.ts";
import { type Removal, type Removing, removingBroker } from "../partitions/broker-removal.ts";
import { countLeaderChanges } from "./broker-events.ts";
import type { ReadonlyBrokerSessions } from "./broker-sessions.ts";
import { FENCE } from "./broker-writer.ts";
import {
  type BrokerDecision,
  type EarlyCause,
  type ExpiryCause,
  type FencingCause,
  isEarlyCause,
  type LeaderChanges,
  type SessionChange,
} from "./session-change.ts";

export interface RemovalContext {
  readonly sessions: ReadonlyBrokerSessions;
  /** The newest state. It changes when a very large removal appends some of its records early. */
  readonly currentView: () => MetadataView;
  /** The end offset of the log, which changes in the same way. */
  readonly nextOffset: () => number;
  /** When the decision began. */
  readonly nowMs: number;
  /** Limits the elections of an unfencing. */
  readonly budget: WorkBudget;
}

/** The context of a decision in progress, with the session changes that it will return. */
export interface Draft extends RemovalContext {
  readonly sessionChanges: SessionChange[];
}

export function newDraft(context: RemovalContext): Draft {
  return { ...context, sessionChanges: [] };
}

type RegistrationChange = Extract<NewRecord, { type: "brokerRegistrationChange" }>["data"];

/** The version of BrokerRegistrationChangeRecord that introduced each field. */
const FIRST_VERSION_WITH = { fenced: 0, inControlledShutdown: 1, logDirs: 2, cordonedLogDirs: 3 };

interface RemovalOptions {
  readonly removal: Removal;
  /** Recorded with each early batch, which has no record about the broker to explain it. */
  readonly cause: BatchCause;
  /** Records that must not come later than the first change of a partition. */
  readonly first?: readonly NewRecord[];
}

/** Like `removingBroker`, but also records the cause, and counts the leaders that change. */
export function* removingFromPartitions(
  brokerId: number,
  { currentView, sessionChanges }: Draft,
  { removal, cause, first = [] }: RemovalOptions,
): Removing<NewRecord[]> {
  const steps = removingBroker(currentView, brokerId, removal);
  let changes: LeaderChanges | undefined;
  for (let before = first; ;) {
    const { done, value } = steps.next();
    if (done !== true && value.length === 0) {
      yield value;
      continue;
    }
    changes = countLeaderChanges(brokerId, value, changes);
    if (done === true) {
      if (removal.kind === "inactive") sessionChanges.push({ kind: "removed", brokerId, changes });
      return before.concat(value);
    }
    yield before.concat(value, causeRecord(cause));
    before = [];
  }
}

/** Removes a broker from its partitions, and fences it. */
export function* decideFenceBroker(
  broker: BrokerState,
  context: RemovalContext,
  reason: ExpiryCause | EarlyCause,
): Removing<BrokerDecision<null>> {
  const { brokerId } = broker;
  const draft = newDraft(context);
  const sinceContactMs = context.sessions.sinceContactMs(broker, context.nowMs);
  const cause = {
    reason,
    brokerId,
    ...sinceContact(isEarlyCause(reason) ? null : sinceContactMs),
  };
  const records = yield* removingFromPartitions(brokerId, draft, {
    removal: { kind: "inactive" },
    cause,
  });
  records.push(fencing(broker, draft, reason));
  return { records, sessionChanges: draft.sessionChanges, atomic: false, response: null, cause };
}

/**
 * Fences the broker whose session expired first, or returns null if none has expired. It skips the
 * brokers for which `causeOf` returns null, such as held ones (`FailureDetector.expiryCause`).
 */
export function decideFenceExpiredBroker(
  view: MetadataView,
  context: RemovalContext,
  causeOf: (broker: BrokerState) => ExpiryCause | null = () => "session-expired",
): Removing<BrokerDecision<null>> | null {
  const unfenced = view.brokers().filter((one) => !one.fenced && causeOf(one) !== null);
  const [broker] = context.sessions.expiredBrokers(unfenced, context.nowMs);
  const cause = broker && causeOf(broker);
  return broker && cause ? decideFenceBroker(broker, context, cause) : null;
}

/** The record that fences a broker. It must follow those that remove it from its partitions. */
export function fencing(
  broker: BrokerState,
  { sessionChanges, nowMs }: Draft,
  cause: FencingCause,
): NewRecord {
  sessionChanges.push({ kind: "fenced", broker, cause, nowMs });
  return registrationChange(broker, "fenced", FENCE);
}

/** The record that removes failed log directories from the registration. */
export function losingDirs(broker: BrokerState, failed: readonly Uuid[]): NewRecord {
  const offline = new Set(failed);
  const logDirs = broker.logDirs.filter((dir) => !offline.has(dir));
  return registrationChange(broker, "logDirs", logDirs);
}

/**
 * The record that changes one field of a registration. As in Kafka, it has the oldest version with
 * that field.
 */
export function registrationChange<F extends keyof typeof FIRST_VERSION_WITH>(
  { brokerId, epoch }: BrokerState,
  field: F,
  value: RegistrationChange[F],
): NewRecord {
  return {
    type: "brokerRegistrationChange",
    version: FIRST_VERSION_WITH[field],
    data: { brokerId, brokerEpoch: BigInt(epoch), [field]: value },
  };
}
