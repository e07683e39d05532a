/** An unclean election whose leader an operator has chosen. Kafka has no request for it. */

import * as v from "valibot";
import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import { int32, listOf, shortText } from "../../limits/call-input.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { type Decision, errorFields } from "../model/decision.ts";
import { type MetadataView, NO_LEADER, type PartitionAt } from "../model/metadata-view.ts";
import { isEmptied, ranked } from "../model/survivors.ts";
import { findPartition, NOT_NEEDED } from "./decide-elect-leaders.ts";
import { isActive, isDirectoryOnline } from "./leader-election.ts";
import { type PartitionTarget, partitionChange } from "./partition-change.ts";
import { assignmentRefusal, defaultDirectory } from "./replica-assignment.ts";
import { TopicRuleCache } from "./topic-rules.ts";

export const LEADER_CHOICE = v.object({
  leaderId: int32,
  /** Allows a leader without data: an emptied replica, or a broker that has no replica. */
  acceptsDataLoss: v.boolean(),
  partitions: v.pipe(
    listOf(v.object({ topic: shortText, partitionIndex: int32 })),
    // Two records that are based on the same state would not fit each other.
    v.check((all) => new Set(all.map((one) => JSON.stringify(one))).size === all.length),
  ),
});
type LeaderChoice = v.InferOutput<typeof LEADER_CHOICE>;

type Result = LeaderChoice["partitions"][number] & ReturnType<typeof errorFields>;

/**
 * Error codes for a partition: UNKNOWN_TOPIC_OR_PARTITION, ELECTION_NOT_NEEDED (it has a leader), ELIGIBLE_LEADERS_NOT_AVAILABLE
 * (the broker or its directory is offline), POLICY_VIOLATION (the broker has no data), INVALID_REPLICA_ASSIGNMENT.
 */
export function* decideChosenLeader(
  choice: LeaderChoice,
  view: MetadataView,
): Steps<Decision<{ results: Result[] }>> {
  const rules = new TopicRuleCache(view);
  const records: NewRecord[] = [];
  const elect = (at: PartitionAt | Refusal): Refusal | null => {
    if (at instanceof Refusal) return at;
    const target = targetOf(view, at, choice);
    if (target instanceof Refusal) return target;
    const changeRules = { ...rules.changeRules(at.topicId, at.partition), chosen: choice.leaderId };
    const record = partitionChange(at.partition, target, changeRules);
    if (record !== null) records.push(record);
    return null;
  };
  const results = yield* mapSteps(choice.partitions, ({ topic, partitionIndex }) => {
    const at = findPartition(view, view.topicByName(topic), topic, partitionIndex);
    return { topic, partitionIndex, ...errorFields(elect(at)) };
  });
  return { records, atomic: false, response: { results } };
}

function targetOf(
  view: MetadataView,
  { topicId, partitionIndex, partition }: PartitionAt,
  { leaderId, acceptsDataLoss }: LeaderChoice,
): PartitionTarget | Refusal {
  const { replicas, removingReplicas } = partition;
  if (partition.leader !== NO_LEADER) return NOT_NEEDED;
  if (!isActive(view, leaderId)) return unavailable(`Broker ${leaderId} is not active.`);
  const target = { topicId, partitionIndex };
  if (replicas.includes(leaderId)) {
    if (!isDirectoryOnline(view, partition, leaderId))
      return unavailable(`The replica on broker ${leaderId} is in a failed or missing directory.`);
    return acceptsDataLoss || !isEmptied(partition, leaderId)
      ? target
      : losesData(`The replica on broker ${leaderId} was emptied`);
  }
  const survivor = ranked(partition).find(
    (id) =>
      isActive(view, id) && isDirectoryOnline(view, partition, id) && !isEmptied(partition, id),
  );
  if (survivor !== undefined) {
    const message = `Broker ${leaderId} has no replica. Elect broker ${survivor}, which is active and has one.`;
    return new Refusal(ErrorCode.POLICY_VIOLATION, message);
  }
  if (!acceptsDataLoss) return losesData(`Broker ${leaderId} has no replica`);
  // The leader replaces the least complete replica. A reassignment ends, because there is nothing left to copy.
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

function losesData(reason: string): Refusal {
  const message = `${reason}, so the partition would restart empty. To allow that, add --accept data-loss (accept_data_loss over HTTP).`;
  return new Refusal(ErrorCode.POLICY_VIOLATION, message);
}
