/**
 * Decides an unclean election in which the operator names the leader (`quorate election unclean`).
 * Kafka has no request for this. A choice that may lose messages is refused, unless the operator
 * has accepted the loss.
 */

import * as v from "valibot";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import type { Steps } from "../../base/steps.ts";
import { int32, listOf, natural, shortText } from "../../limits/call-input.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { type Decision, errorFields } from "../model/decision.ts";
import {
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionState,
} from "../model/metadata-view.ts";
import { OPTIONS } from "../model/operator-commands.ts";
import { isEmptied, ranked } from "../model/survivors.ts";
import type { PolicyGuard } from "../model/topic-policy.ts";
import { findPartition, NOT_NEEDED, waitRefusal } from "./decide-elect-leaders.ts";
import { isActive, isDirectoryOnline } from "./leader-election.ts";
import { brokersText } from "./obstacles.ts";
import { type PartitionTarget, partitionChange } from "./partition-change.ts";
import { assignmentRefusal, defaultDirectory } from "./replica-assignment.ts";
import { syncOrderOf, truncatedBy } from "./replica-evidence.ts";
import { leaderCandidates } from "./replica-problems.ts";
import { TopicRuleCache } from "./topic-rules.ts";

/** The most log ends per partition. They are searched for each replica without a pause. */
export const MAX_LOG_ENDS = 100;

const CHOSEN_PARTITION = v.object({
  topic: shortText,
  partitionIndex: int32,
  /** Where the replicas' logs end, as measured by the caller. The controller cannot see that. */
  logEnds: v.optional(
    v.pipe(listOf(v.object({ brokerId: int32, endOffset: natural })), v.maxLength(MAX_LOG_ENDS)),
  ),
});
type ChosenPartition = v.InferOutput<typeof CHOSEN_PARTITION>;

export const LEADER_CHOICE = v.object({
  leaderId: int32,
  /**
   * Allows a leader that has no replica, or may have fewer messages than a replica on another
   * registered broker.
   */
  acceptsDataLoss: v.boolean(),
  partitions: v.pipe(
    listOf(CHOSEN_PARTITION),
    // A partition may appear only once, or its two records would conflict.
    v.check(
      (all) => new Set(all.map((one) => `${one.partitionIndex}/${one.topic}`)).size === all.length,
    ),
  ),
});
type LeaderChoice = v.InferOutput<typeof LEADER_CHOICE>;

type Result = Omit<ChosenPartition, "logEnds"> & ReturnType<typeof errorFields>;

/**
 * Error codes for a partition: UNKNOWN_TOPIC_OR_PARTITION, ELECTION_NOT_NEEDED (it has a leader),
 * ELIGIBLE_LEADERS_NOT_AVAILABLE (the broker or its directory is offline, or the last in-sync
 * replica is still awaited), POLICY_VIOLATION (the choice discards messages, and that is not
 * accepted or the topic is protected), INVALID_REPLICA_ASSIGNMENT.
 */
export function* decideChosenLeader(
  { leaderId, acceptsDataLoss, partitions }: LeaderChoice,
  view: MetadataView,
  policies?: PolicyGuard,
): Steps<Decision<{ results: Result[] }>> {
  const rules = new TopicRuleCache(view);
  const records: NewRecord[] = [];
  function* electing({ topic, partitionIndex, logEnds }: ChosenPartition): Steps<Refusal | null> {
    const at = findPartition(view, view.topicByName(topic), topic, partitionIndex);
    if (at instanceof Refusal) return at;
    const target = targetOf(view, at, leaderId);
    if (target instanceof Refusal) return target;
    const loss = lossOf(view, at.partition, leaderId, logEnds);
    if (loss !== null && !acceptsDataLoss) return notAccepted(loss);
    if (loss !== null && policies !== undefined) {
      const refusal = yield* policies.checkingDiscard(topic, at.topicId, loss);
      if (refusal !== null) return refusal;
    }
    const changeRules = { ...rules.changeRules(at.topicId, at.partition), chosen: leaderId };
    const record = partitionChange(at.partition, target, changeRules);
    if (record !== null) records.push(record);
    return null;
  }
  const results: Result[] = [];
  for (const chosen of partitions) {
    if (results.length > 0) yield;
    const { topic, partitionIndex } = chosen;
    results.push({ topic, partitionIndex, ...errorFields(yield* electing(chosen)) });
  }
  return { records, atomic: false, response: { results } };
}

/** Says which messages the leader would discard; null if no replica is known to have more. */
function lossOf(
  view: MetadataView,
  partition: PartitionState,
  leaderId: number,
  logEnds: ChosenPartition["logEnds"] = [],
): string | null {
  if (!partition.replicas.includes(leaderId))
    return `broker ${leaderId} has no replica, so the partition would restart empty`;
  const replicas = (leaderCandidates(view, partition) ?? [])
    .filter(({ brokerId }) => view.broker(brokerId) !== null)
    .map((one) => ({
      ...one,
      isEmptied: isEmptied(partition, one.brokerId),
      isAvailable: one.isActive && isDirectoryOnline(view, partition, one.brokerId),
      syncOrder: syncOrderOf(partition, one),
      endOffset: logEnds.find(({ brokerId }) => brokerId === one.brokerId)?.endOffset,
    }));
  const truncated = truncatedBy(leaderId, replicas)
    .map(({ brokerId }) => brokerId)
    .sort((a, b) => a - b);
  if (truncated.length === 0) return null;
  return `${brokersText(truncated)} may have messages that broker ${leaderId} lacks, and would discard them`;
}

function targetOf(
  view: MetadataView,
  { topicId, partitionIndex, partition }: PartitionAt,
  leaderId: number,
): PartitionTarget | Refusal {
  const { replicas, removingReplicas } = partition;
  if (partition.leader !== NO_LEADER) return NOT_NEEDED;
  const refusal = waitRefusal(view, partition);
  if (refusal !== null) return refusal;
  if (!isActive(view, leaderId)) return unavailable(`Broker ${leaderId} is not active.`);
  const target = { topicId, partitionIndex };
  if (replicas.includes(leaderId)) {
    return isDirectoryOnline(view, partition, leaderId)
      ? target
      : unavailable(`The replica on broker ${leaderId} is in a failed or missing directory.`);
  }
  const survivor = ranked(partition).find(
    (id) =>
      isActive(view, id) && isDirectoryOnline(view, partition, id) && !isEmptied(partition, id),
  );
  if (survivor !== undefined) {
    const message = `Broker ${leaderId} has no replica. Elect broker ${survivor}, which is active and has one.`;
    return new Refusal(ErrorCode.POLICY_VIOLATION, message);
  }
  // The leader replaces the least complete replica. A reassignment ends, because there is nothing
  // left to copy.
  const wanted = replicas.filter((id) => !removingReplicas.includes(id));
  const replaced = ranked(partition, wanted).at(-1);
  return (
    assignmentRefusal(view, [leaderId], null) ?? {
      ...target,
      replicas: [leaderId, ...wanted.filter((id) => id !== replaced)],
      directoryOf: (id) => defaultDirectory(view, id),
      addingReplicas: [],
      removingReplicas: [],
    }
  );
}

function unavailable(message: string): Refusal {
  return new Refusal(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, message);
}

function notAccepted(loss: string): Refusal {
  const message = `This choice can lose messages: ${loss}. To allow that, add ${OPTIONS.acceptDataLoss} (accept_data_loss over HTTP).`;
  return new Refusal(ErrorCode.POLICY_VIOLATION, message);
}
