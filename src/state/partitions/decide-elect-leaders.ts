/**
 * ElectLeaders (KIP-460): elects preferred leaders, or any active replica in an unclean election.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { isPause, mapSteps, type Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { partitionOrder, stringHashCode, timelineOrderInSteps } from "../java/hash-order.ts";
import {
  BATCH_TOO_LARGE,
  type Decision,
  errorFields,
  MAX_RECORDS_PER_USER_OP,
  responseOnly,
} from "../model/decision.ts";
import {
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionState,
  type TopicState,
} from "../model/metadata-view.ts";
import { quotedTopicName } from "../model/topic-name.ts";
import { awaitedReplica } from "./leader-election.ts";
import { partitionChange } from "./partition-change.ts";
import { TopicRuleCache } from "./topic-rules.ts";

type Request = RequestOf<"electLeaders">;
type Response = ResponseInit<"electLeaders">;

const FIRST_VERSION_WITH_REQUEST_ERROR = 1;
/** ElectLeadersRequest.ElectionType */
const ELECTION_MODES = ["preferred", "unclean"] as const;
type ElectionType = (typeof ELECTION_MODES)[number];

interface ElectLeadersContext {
  readonly version: number;
}

/**
 * Error codes for the whole request: INVALID_REQUEST, POLICY_VIOLATION (more than 10,000
 * elections). For a partition: UNKNOWN_TOPIC_OR_PARTITION, ELECTION_NOT_NEEDED (omitted when the
 * request is for all partitions), PREFERRED_LEADER_NOT_AVAILABLE, ELIGIBLE_LEADERS_NOT_AVAILABLE.
 */
export function* decideElectLeaders(
  request: Request,
  view: MetadataView,
  { version }: ElectLeadersContext,
): Steps<Decision<Response>> {
  const { topicPartitions: requested } = request;
  if (requested?.length === 0) return responseOnly({});
  const type = ELECTION_MODES[request.electionType];
  if (type === undefined) {
    const message = `Unknown election type ${request.electionType}`;
    return responseOnly(refuseRequest(request, version, ErrorCode.INVALID_REQUEST, message));
  }
  const run: ElectionRun = { view, elections: new Elections(view, type), records: [] };
  const replicaElectionResults =
    requested === null ? yield* electEverywhere(run, type) : yield* electRequested(run, requested);
  if (run.records.length > MAX_RECORDS_PER_USER_OP) {
    return responseOnly(
      refuseRequest(request, version, ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE),
    );
  }
  return { records: run.records, atomic: false, response: { replicaElectionResults } };
}

interface ElectionRun {
  readonly view: MetadataView;
  readonly elections: Elections;
  readonly records: NewRecord[];
}

export const NOT_NEEDED = new Refusal(
  ErrorCode.ELECTION_NOT_NEEDED,
  "Leader election not needed for topic partition.",
);
const NOT_AVAILABLE: Readonly<Record<ElectionType, Refusal>> = {
  preferred: new Refusal(
    ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
    "The preferred leader was not available.",
  ),
  unclean: new Refusal(
    ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
    "Eligible topic partition leaders are not available.",
  ),
};

/** Refuses an election while the partition waits for a broker that was fenced early. */
export function waitRefusal(view: MetadataView, partition: PartitionState): Refusal | null {
  const id = awaitedReplica(view, partition);
  if (id === null) return null;
  const message = `Broker ${id} was the last in-sync replica. It seems to have crashed, but no other replica is elected until its session has expired. Retry in a few seconds.`;
  return new Refusal(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, message);
}

/** Elections of one type. */
export class Elections {
  readonly #view: MetadataView;
  readonly #type: ElectionType;
  readonly #rules: TopicRuleCache;

  constructor(view: MetadataView, type: ElectionType) {
    this.#view = view;
    this.#type = type;
    this.#rules = new TopicRuleCache(view);
  }

  /**
   * Returns the record that elects a leader. Error codes: ELECTION_NOT_NEEDED,
   * PREFERRED_LEADER_NOT_AVAILABLE, ELIGIBLE_LEADERS_NOT_AVAILABLE.
   */
  elect({ topicId, partitionIndex, partition }: PartitionAt): NewRecord | Refusal {
    if (!this.#isNeeded(partition)) return NOT_NEEDED;
    const refusal = this.#type === "unclean" ? waitRefusal(this.#view, partition) : null;
    if (refusal !== null) return refusal;
    const record = partitionChange(
      partition,
      { topicId, partitionIndex },
      { ...this.#rules.changeRules(topicId, partition), mode: this.#type },
    );
    return record ?? NOT_AVAILABLE[this.#type];
  }

  #isNeeded({ leader, replicas }: PartitionState): boolean {
    return this.#type === "preferred" ? leader !== replicas[0] : leader === NO_LEADER;
  }
}

type Results = NonNullable<Response["replicaElectionResults"]>;
type Result = NonNullable<Results[number]["partitionResult"]>[number];

/** The result contains every topic, with those partitions that needed an election. */
function* electEverywhere(
  { view, elections, records }: ElectionRun,
  type: ElectionType,
): Steps<Results> {
  const byTopic = new Map<Uuid, Map<number, NewRecord | Refusal>>();
  let count = 0;
  for (const at of view.searchMarked(type === "unclean" ? "leaderless" : "imbalanced")) {
    yield;
    if (isPause(at)) continue;
    const elected = elections.elect(at);
    if (elected === NOT_NEEDED) continue;
    const ofTopic = byTopic.get(at.topicId) ?? new Map<number, NewRecord | Refusal>();
    byTopic.set(at.topicId, ofTopic.set(at.partitionIndex, elected));
    if (!(elected instanceof Refusal)) count += 1;
    // Too many elections are refused, so their order does not matter.
    if (count > MAX_RECORDS_PER_USER_OP) break;
  }
  return yield* resultsOf(view, byTopic, records);
}

/** Adds the records of the elections to `records`, in the order of the results. */
function* resultsOf(
  view: MetadataView,
  byTopic: ReadonlyMap<Uuid, ReadonlyMap<number, NewRecord | Refusal>>,
  records: NewRecord[],
): Steps<Results> {
  const results: Results[number][] = [];
  for (const { topicId, name, partitionCount } of yield* allTopics(view)) {
    yield;
    const ofTopic = byTopic.get(topicId);
    const partitionResult: Result[] = [];
    for (const partitionId of partitionOrder(partitionCount, ofTopic?.keys() ?? [])) {
      yield;
      const elected = ofTopic?.get(partitionId);
      if (elected === undefined) continue;
      const refusal = elected instanceof Refusal ? elected : null;
      partitionResult.push({ partitionId, ...errorFields(refusal) });
      if (!(elected instanceof Refusal)) records.push(elected);
    }
    results.push({ topic: name, partitionResult });
  }
  return results;
}

/** All topics, in the order of Kafka's hash table. */
function* allTopics(view: MetadataView): Steps<TopicState[]> {
  const topics: TopicState[] = [];
  for (const topic of view.searchTopics("")) {
    if (!isPause(topic)) topics.push(topic);
    yield;
  }
  return yield* timelineOrderInSteps(topics, ({ name }) => stringHashCode(name));
}

function* electRequested(
  { view, elections, records }: ElectionRun,
  requested: NonNullable<Request["topicPartitions"]>,
): Steps<Results> {
  const electOne = (
    topic: TopicState | null,
    name: string,
    partitionIndex: number,
  ): Refusal | null => {
    const at = findPartition(view, topic, name, partitionIndex);
    const elected = at instanceof Refusal ? at : elections.elect(at);
    if (elected instanceof Refusal) return elected;
    records.push(elected);
    return null;
  };
  const results: Results[number][] = [];
  for (const { topic: name, partitions } of requested) {
    if (results.length > 0) yield;
    const topic = view.topicByName(name);
    const partitionResult = yield* mapSteps(partitions, (partitionId) => ({
      partitionId,
      ...errorFields(electOne(topic, name, partitionId)),
    }));
    results.push({ topic: name, partitionResult });
  }
  return results;
}

/**
 * Looks up a partition of `topic`, which is null if there is no topic called `name`. Error code:
 * UNKNOWN_TOPIC_OR_PARTITION.
 */
export function findPartition(
  view: MetadataView,
  topic: TopicState | null,
  name: string,
  partitionIndex: number,
): PartitionAt | Refusal {
  if (topic === null) return unknown(`No such topic as ${quotedTopicName(name)}`);
  const { topicId } = topic;
  const partition = view.partition(topicId, partitionIndex);
  if (partition === null) return unknown(`No such partition as ${name}-${partitionIndex}`);
  return { topicId, partitionIndex, partition };
}

function unknown(message: string): Refusal {
  return new Refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
}

function refuseRequest(
  { topicPartitions }: Request,
  version: number,
  errorCode: number,
  errorMessage: string,
): Response {
  return {
    ...(version >= FIRST_VERSION_WITH_REQUEST_ERROR && { errorCode }),
    replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
    })),
  };
}
