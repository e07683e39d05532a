/**
 * Explains the history of a partition, broker or topic, for the CLI and the console. Each change
 * gets the reasons that the log records. If there are none, we infer a reason from the change
 * itself where we can, and mark it as inferred.
 */

import type {
  HistoryEntry,
  KafkaBroker,
  KafkaPartition,
  MetadataChange,
  MetadataItem,
  UntypedLogRecord,
} from "../generated/types.ts";
import {
  type BrokerEvent,
  brokerEventOf,
  brokerIdOf,
  failureReason,
  isUnrecorded,
  requestReason,
} from "./causes.ts";
import { describeChange, fieldsText, itemOf } from "./changes.ts";
import { offlineRemedy, replicaDiskSentences, unregisteredSentences } from "./disks.ts";
import { brokerList, capitalized, idList, type Severity } from "./words.ts";

type Partition = Extract<MetadataItem, { type: "PARTITION" }>;

export interface Reason {
  /** A clause that follows the word "because". */
  readonly text: string;
  /** `recorded`: the log states it. `inferred`: it follows from the change and Kafka's rules. */
  readonly basis: "recorded" | "inferred";
}

export interface HistoryStep {
  readonly offset: number;
  /** The offset before the batch. Like `timestampMs`, it is null if the batch has left the log. */
  readonly beforeOffset: number | null;
  readonly timestampMs: number | null;
  readonly text: string;
  readonly severity: Severity;
  /** The direct cause first. */
  readonly reasons: readonly Reason[];
  /** The broker whose state change caused this step, if any. */
  readonly brokerId: number | null;
  /** The number of other partitions that the same batch changes. */
  readonly otherPartitions: number;
}

const PERIODIC_TASKS: Readonly<Record<string, string>> = {
  "leader-balance": "the periodic leader balance chose the preferred replica",
  "former-replicas": "the ELR named brokers that no longer have a replica",
  "unclean-election": "no replica was in sync and the topic allows unclean elections",
};

const EMPTIED_LEADER =
  "an election chose a replica in a new log directory, so the other replicas discard all records that it lacks";

/** One step for each entry, in the same order. */
export function explainHistory(entries: readonly HistoryEntry[]): HistoryStep[] {
  return entries.map(stepOf);
}

/**
 * Why a partition has its leader, from its history (newest first); `step` is the last change of the
 * leader.
 */
export function explainLeader(entries: readonly HistoryEntry[]): {
  readonly text: string;
  readonly step: HistoryStep | null;
} {
  for (const entry of entries) {
    const [before, after] = partitionsOf(entry);
    if (before?.leader_id === after?.leader_id) continue;
    const step = stepOf(entry);
    if (after === null) return { text: "The partition was deleted with its topic.", step };
    if (before === null)
      return {
        text: `Broker ${after.leader_id} has led this partition since it was created.`,
        step,
      };
    const because = step.reasons[0] === undefined ? "" : `, because ${step.reasons[0].text}`;
    if (after.leader_id < 0) return { text: `The partition has no leader${because}.`, step };
    const change =
      before.leader_id < 0 ? "became the leader" : `took over from broker ${before.leader_id}`;
    return { text: `Broker ${after.leader_id} ${change}${because}.`, step };
  }
  return { text: "The last change of the leader is older than this history.", step: null };
}

/**
 * Why the last election chose this replica and no other, from the history of a partition (newest
 * first). It follows from Kafka's rules, because the log does not state it. Null without a leader,
 * or if the election is older than the history.
 */
export function explainChoice(entries: readonly HistoryEntry[]): string | null {
  const election = entries.find((entry) => {
    const [old, next] = partitionsOf(entry);
    return old?.leader_id !== next?.leader_id;
  });
  const [before, after] = election === undefined ? [] : partitionsOf(election);
  if (!after || after.leader_id < 0) return null;
  const { leader_id: leader, replica_ids: replicas, isr } = after;
  if (election?.batch?.cause?.request?.startsWith("ChooseLeader"))
    return `Broker ${leader} was chosen by an operator.`;
  const chosen = `Broker ${leader} was chosen as`;
  if (replicas.length === 1) return `${chosen} the only replica.`;
  if (electsEmptied(before ?? null, after))
    return `${chosen} a last resort: its replica was probably emptied. Records that only its old disk or other brokers had are lost.`;
  if (before?.elr.includes(leader))
    return `${chosen} an eligible leader replica (ELR): the ISR was empty, and the metadata listed it as complete.`;
  if (before && after.leader_recovery_state === 1 && !before.isr.includes(leader))
    return `${chosen} a last resort: no replica in the ISR was available.`;
  const order = `in the replica order (${idList(replicas)})`;
  if (leader === replicas[0]) return `${chosen} the preferred replica: the first ${order}.`;
  if (isr.length === 1) return `${chosen} the only replica in the ISR.`;
  const isFirstInSync = leader === replicas.find((id) => isr.includes(id));
  return `${chosen} the first ${order} that was ${isFirstInSync ? "active and in sync" : "active, in sync and not in maintenance"}.`;
}

/**
 * What has to happen until a partition is healthy, one line for each step. Without the registered
 * `brokers`, it cannot say which of them are down.
 */
export function nextStepsOf(partition: KafkaPartition, brokers?: readonly KafkaBroker[]): string[] {
  const step = nextStepOf(partition)?.split("\n") ?? [];
  const missing = without(partition.replica_ids, partition.isr);
  const isOffline = partition.leader_id < 0;
  if (brokers === undefined || (missing.length === 0 && !isOffline)) return step;
  const unregistered = unregisteredSentences(partition, brokers);
  // The remedy for an offline partition already says which brokers to start, and in which order.
  if (isOffline) return [...step, ...unregistered];
  const inactive = brokers.filter(({ broker_id: id }) => missing.includes(id)).flatMap(restartStep);
  return [...unregistered, ...inactive, ...step];
}

/** A broker cannot join an ISR while it is fenced or shutting down. */
function restartStep(broker: KafkaBroker): string[] {
  const { broker_id: id, is_fenced, is_in_controlled_shutdown } = broker;
  if (is_fenced)
    return [
      `Broker ${id} is fenced. Start it, or if it is running, run \`quorate broker describe ${id}\`.`,
    ];
  return is_in_controlled_shutdown
    ? [`Broker ${id} is shutting down. Start it again when it has stopped.`]
    : [];
}

function nextStepOf(partition: KafkaPartition): string | null {
  const { leader_id: leader, replica_ids: replicas, isr, adding_replicas: adding } = partition;
  const disks = replicaDiskSentences(partition);
  if (leader < 0) return [...disks, offlineRemedy(partition)].join(" ");
  if (disks.length > 0) return disks.join(" ");
  if (adding.length > 0)
    return `The reassignment ends when the ISR includes ${brokerList(adding)}.`;
  const [preferred = leader] = replicas;
  if (preferred !== leader) {
    const when = isr.includes(preferred)
      ? "with the next preferred election"
      : "once it is in the ISR again";
    return `Leadership can return to the preferred replica, broker ${preferred}, ${when}.`;
  }
  const missing = without(replicas, isr);
  return missing.length === 0
    ? null
    : `The leader adds ${brokerList(missing)} to the ISR once ${missing.length === 1 ? "it is active and has" : "they are active and have"} caught up.`;
}

export const FENCING_FORGOTTEN = "The history does not go back far enough to tell.";

/** Why this entry of a broker's history left the broker fenced, or null if it is another change. */
export function explainFencing(entry: HistoryEntry): string | null {
  const { before, after } = entry.changes.find((one) => itemOf(one).type === "BROKER") ?? {};
  if (after?.type !== "BROKER" || !after.is_fenced) return null;
  if (before?.type !== "BROKER" || before.broker_epoch !== after.broker_epoch)
    return `Broker ${after.broker_id} has registered, but has not become active yet.`;
  if (before.is_fenced) return null;
  if (entry.batch === null) return FENCING_FORGOTTEN;
  const failure = failureReason(entry.batch.cause);
  return `${capitalized(stepOf(entry).text)}${failure === null ? "" : `, because ${failure}`}.`;
}

function partitionsOf({ changes }: HistoryEntry): readonly [Partition | null, Partition | null] {
  const { before, after } = changes.find((change) => itemOf(change).type === "PARTITION") ?? {};
  return [before?.type === "PARTITION" ? before : null, after?.type === "PARTITION" ? after : null];
}

function stepOf(entry: HistoryEntry): HistoryStep {
  const { offset, batch, changes } = entry;
  const broker = brokerEventOf(batch?.cause, brokerRecordsOf(entry));
  const deletion = changes.find(
    (change) => change.after === null && change.before?.type === "TOPIC",
  );
  const changesBroker =
    broker !== null && changes.some((change) => itemOf(change).type === "BROKER");
  const [before, after] = partitionsOf(entry);
  const reasons = writtenReasons(entry, broker).slice(changesBroker ? 1 : 0);
  // Infer a reason only if the batch is still in the log. Without it, a fenced broker looks the
  // same as a slow replica.
  const inferred =
    batch && before && after && reasons.length === 0 ? inferredReason(before, after) : null;
  return {
    offset,
    beforeOffset: batch === null ? null : batch.base_offset - 1,
    timestampMs: batch?.timestamp_ms ?? null,
    text: changesBroker
      ? broker.text
      : (deletion ? [deletion] : changes).map(changeText).join("; "),
    severity: severityOf(before, after) ?? broker?.severity ?? "info",
    reasons: inferred === null ? reasons : [{ text: inferred, basis: "inferred" }],
    brokerId: broker?.brokerId ?? null,
    otherPartitions: Math.max(0, (batch?.partition_changes ?? 0) - (before === null ? 0 : 1)),
  };
}

/**
 * Returns the broker records that may explain this change. An Apache controller can put unrelated
 * decisions into one batch, so for its batches we keep only the brokers that the change involves,
 * starting with the former leader.
 */
function brokerRecordsOf({ batch, changes }: HistoryEntry): readonly UntypedLogRecord[] {
  const records = batch?.broker_records ?? [];
  if (!isUnrecorded(batch?.cause)) return records;
  const involved = changes.flatMap(({ before, after }) => {
    const item = after ?? before;
    if (item?.type === "BROKER") return [item.broker_id];
    if (before?.type !== "PARTITION" || after?.type !== "PARTITION") return [];
    const leaders = before.leader_id === after.leader_id ? [] : [before.leader_id, after.leader_id];
    return [...leaders, ...without(before.isr, after.isr), ...without(before.elr, after.elr)];
  });
  return involved.flatMap((id) => records.filter((record) => brokerIdOf(record) === id));
}

function changeText(change: MetadataChange): string {
  const { type, sign, name, fields } = describeChange(change);
  if (sign === "~") return fieldsText(fields) || `${name} changed`;
  if (type === "CONFIG")
    return `${fields[0]?.name} was ${sign === "+" ? `set to ${fields[0]?.after}` : "reset"}`;
  return sign === "+" ? `${name} was created: ${fieldsText(fields)}` : `${name} was deleted`;
}

function severityOf(before: Partition | null, after: Partition | null): Severity | null {
  if (before === null || after === null) return null;
  if (after.leader_id < 0 || after.leader_recovery_state > before.leader_recovery_state)
    return "critical";
  if (electsEmptied(before, after)) return "critical";
  return after.isr.length < Math.min(before.isr.length, after.replica_ids.length)
    ? "warning"
    : "info";
}

function writtenReasons(entry: HistoryEntry, broker: BrokerEvent | null): Reason[] {
  const cause = entry.batch?.cause;
  const [before, after] = partitionsOf(entry);
  const isUnclean = before?.leader_recovery_state === 0 && after?.leader_recovery_state === 1;
  const basis = isUnrecorded(cause) ? "inferred" : "recorded";
  return [
    isUnclean ? uncleanReason(before, after) : null,
    !isUnclean && electsEmptied(before, after) ? EMPTIED_LEADER : null,
    broker?.text,
    failureReason(cause),
    PERIODIC_TASKS[cause?.reason ?? ""],
    operationReason(entry),
    requestReason(cause),
  ].flatMap((text) => (text ? { text, basis } : []));
}

/**
 * Whether an offline partition has elected a replica that lost its disk. If that replica was still
 * in the ISR, the election is not marked as unclean, so it needs its own check.
 */
function electsEmptied(before: Partition | null, after: Partition | null): boolean {
  if (before === null || after === null || before.leader_id >= 0) return false;
  return before.emptied_replicas?.includes(after.leader_id) ?? false;
}

function uncleanReason(before: Partition, after: Partition): string {
  const { leader_id: leader, emptied_replicas: emptied = [] } = after;
  if (before.emptied_replicas?.includes(leader))
    return "an unclean election chose a replica in a new log directory, which can lack records";
  const eligible = [...before.isr, ...before.elr, ...before.last_known_elr];
  const lost = emptied.filter((id) => eligible.includes(id));
  return lost.length === 0
    ? "an unclean election chose a replica outside the ISR, which can lose records"
    : `the replica on ${brokerList(lost)} lost its disk, and an unclean election chose one with data, which can lack the newest records`;
}

function operationReason(entry: HistoryEntry): string | null {
  const { reason, operation } = entry.batch?.cause ?? {};
  if (operation === undefined) return null;
  const [before, after] = partitionsOf(entry);
  if (before === null || after === null) return `${operation} throttles its moves while they last`;
  const isEnd = before.adding_replicas.length > 0 && after.adding_replicas.length === 0;
  // The request of a broker that completes a move can also change the ISRs of other partitions.
  if (reason === "move-completed") return isEnd ? `a move of ${operation} completed` : null;
  if (isEnd) return `${operation} was cancelled`;
  const isElection = before.replica_ids.join() === after.replica_ids.join();
  return `${operation} ${isElection ? "elected the preferred replica" : "reassigned the partition"}`;
}

function inferredReason(before: Partition, after: Partition): string | null {
  const isMoving = (side: Partition): boolean =>
    side.adding_replicas.length + side.removing_replicas.length > 0;
  if (isMoving(before) && !isMoving(after)) {
    const isCancelled = without(before.adding_replicas, after.replica_ids).length > 0;
    return `the reassignment ${isCancelled ? "was cancelled" : "completed"}`;
  }
  if (before.replica_ids.join() !== after.replica_ids.join())
    return "a client requested a reassignment";
  const left = without(before.isr, after.isr);
  if (left.includes(before.leader_id)) return `broker ${before.leader_id} became unavailable`;
  if (before.leader_id !== after.leader_id) {
    return after.leader_id === after.replica_ids[0]
      ? "an election chose the preferred replica"
      : "an eligible replica became available";
  }
  if (left.length > 0) return `${brokerList(left)} fell behind the leader`;
  const joined = without(after.isr, before.isr);
  return joined.length > 0 ? `${brokerList(joined)} caught up with the leader` : null;
}

function without(ids: readonly number[], removed: readonly number[]): number[] {
  return ids.filter((id) => !removed.includes(id));
}
