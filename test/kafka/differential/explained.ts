/** Intended differences, each with its reason and its row in the documentation. */

import { newestLevel } from "../../support/kafka-fixtures.ts";
import { type Difference, errorCodesOf } from "./compare.ts";
import { FOREIGN_DIR_PREFIX } from "./generate/context.ts";
import { partitionKey } from "./lost-disks.ts";
import type { ClusterModel, TopicState } from "./model.ts";
import type { Json, NormalRecord } from "./normalize.ts";
import type { Outcome } from "./side.ts";

export interface Explained {
  readonly name: string;
  /** The beginning of its row in docs/reference/kafka-differences.md. */
  readonly row: string;
  readonly reason: string;
  /** A few thousand requests may not trigger it. */
  readonly isRare?: boolean;
  /**
   * The same cause may change the response or the records. `lostDisks` is the result of
   * `LostDisks.observe`, and `model` is Apache's state after the step.
   */
  readonly matches: (
    difference: Difference,
    lostDisks: ReadonlySet<string>,
    model: ClusterModel,
  ) => boolean;
}

const UNKNOWN_SERVER_ERROR = -1;
const STALE_BROKER_EPOCH = 77;
/** Requests that end the incarnation of a broker or of its directories. */
export const SHUTDOWNS: ReadonlySet<string> = new Set([
  "brokerHeartbeat",
  "brokerRegistration",
  "unregisterBroker",
]);
const ELECTION_FIELDS = /\.(leader|isr|eligibleLeaderReplicas|lastKnownElr)(\[\d+\])?$/;

export const EXPLAINED: readonly Explained[] = [
  {
    name: "two topics of one request whose names differ in . and _ only",
    row: "names in one CreateTopics that differ only in `.` and `_`",
    reason:
      "They would collide in metrics as any two such names; Kafka only looks at topics that exist.",
    matches: ({ api, step, ours }) => {
      if (api !== "createTopics" || step.kind !== "request") return false;
      const names = (step.body.topics as readonly { name: string }[]).map(({ name }) => name);
      return (
        names.some((name) => name.includes(".") && names.includes(name.replaceAll(".", "_"))) &&
        JSON.stringify(ours.answer).includes("collides with existing topic")
      );
    },
  },
  {
    name: "the oldest metadata.version",
    row: "oldest metadata.version",
    reason:
      "Brokers before 3.9 cannot join a quorum of KIP-853 voters, so nothing older is supported.",
    matches: ({ deviations }) =>
      deviations.every(({ path, apache, ours }) => {
        const isRange =
          /supportedFeatures.*\.minVersion$/.test(path) && apache === 7 && ours === 21;
        return isRange || String(ours).endsWith(`only supports versions 21-${newestLevel().level}`);
      }),
  },
  {
    name: "describing credentials and tokens at a controller",
    row: "DescribeUserScramCredentials and DescribeDelegationToken at a controller",
    reason:
      "An Apache controller offers them in ApiVersions and then fails with UNKNOWN_SERVER_ERROR.",
    matches: ({ api, apache }) =>
      (api === "describeUserScramCredentials" || api === "describeDelegationToken") &&
      errorCodesOf(apache.answer)[0] === UNKNOWN_SERVER_ERROR,
  },
  {
    name: "brokers that left an ELR with its topic, or when it was cleared",
    isRare: true,
    row: "a broker that was in an ELR when its topic was deleted, or when the ELR was cleared",
    reason:
      "An Apache controller keeps it on its index: it resigns over the missing topic, and looks at a partition for no reason.",
    matches: ({ api, apache, ours }) =>
      SHUTDOWNS.has(api) && (apache.isResigned || hasMorePartitionChanges(apache, ours)),
  },
  {
    name: "a removed replica in the ELR",
    isRare: true,
    row: "a replica that a reassignment removes while the ISR is below the minimum",
    reason: "An Apache controller keeps it in the ELR, although the broker deletes its log.",
    matches: (difference, _, model) =>
      differsOnlyInElrs(difference, model, (topic, index) => {
        const partition = topic.partitions.get(index);
        return partition?.elr.some((id) => !partition.replicas.includes(id)) === true;
      }),
  },
  {
    name: "the ELRs of a topic whose partitions have different numbers of replicas",
    isRare: true,
    row: "the ELRs of a topic whose partitions have different numbers of replicas",
    reason: "An Apache controller caps the minimum at the replicas of partition 0 (KAFKA-21266).",
    matches: (difference, _, model) => differsOnlyInElrs(difference, model, isUneven),
  },
  {
    name: "a hold of min.insync.replicas",
    isRare: true,
    row: "a reassignment that copies a partition with fewer replicas than `min.insync.replicas`",
    reason: "An Apache controller lets the copy stop the partition's producers.",
    // After a change of the config, the hold arrives during one of the next requests.
    matches: ({ api, kind, apache, ours }) => {
      const differing = [...recordsOnlyOf(apache, ours), ...recordsOnlyOf(ours, apache)];
      const isHold = ({ type, data }: NormalRecord) =>
        type === "config" && data.name === "min.insync.replicas" && /^0\d/.test(`${data.value}`);
      const isAffected = kind === "records" || api === "describeConfigs";
      return isAffected && differing.length > 0 && differing.every(isHold);
    },
  },
  {
    name: "changes of partitions with an emptied replica",
    isRare: true,
    row: "the last replica in the ISR or ELR returns with a new disk",
    reason: "An Apache controller ignores the loss of a disk.",
    matches: ({ api, kind, apache, ours }, lostDisks) => {
      const differing = [...recordsOnlyOf(apache, ours), ...recordsOnlyOf(ours, apache)];
      return (
        (kind === "records" || api === "electLeaders") &&
        differing.length > 0 &&
        differing.every((one) => one.type === "partitionChange" && lostDisks.has(partitionKey(one)))
      );
    },
  },
  {
    name: "assignments to directories that the broker has never registered",
    isRare: true,
    row: "a replica that is assigned to a directory that the broker has never registered",
    reason:
      "An Apache controller takes the replica offline, although another process may have sent the request.",
    matches: ({ step, kind, apache, ours }) =>
      step.kind === "request" &&
      step.api === "assignReplicasToDirs" &&
      JSON.stringify(step.body.directories).includes(FOREIGN_DIR_PREFIX) &&
      errorCodesOf(ours.answer).includes(STALE_BROKER_EPOCH) &&
      (kind === "answer" || hasMorePartitionChanges(apache, ours)),
  },
  {
    name: "moves between directories before the first heartbeat",
    isRare: true,
    row: "a broker that moves a replica to another of its directories",
    reason: "The request may come from a new process that has lost the old directory.",
    matches: ({ api, kind, apache, ours, deviations }) =>
      api === "assignReplicasToDirs" &&
      errorCodesOf(ours.answer).includes(STALE_BROKER_EPOCH) &&
      hasMorePartitionChanges(apache, ours) &&
      (kind === "records" || deviations.every(({ path }) => path.includes(".partitions["))),
  },
  {
    name: "elections when a replica returns from a failed directory",
    isRare: true,
    row: "a partition without a leader whose replica returns from a failed directory",
    reason: "An Apache controller judges the replica by its previous directory.",
    matches: ({ api, kind, deviations }) =>
      api === "assignReplicasToDirs" &&
      kind === "records" &&
      deviations.every(({ path }) => ELECTION_FIELDS.test(path)),
  },
  {
    name: "configs that a controller does not apply",
    isRare: true,
    row: "dynamic configs of a controller",
    reason: "An Apache controller stores any config for the id of a controller.",
    matches: ({ ours }) =>
      JSON.stringify(ours.answer)?.includes("does not apply the dynamic config") === true,
  },
  {
    name: "setting a config to null",
    row: "IncrementalAlterConfigs that sets a config to null",
    reason: "An Apache controller deletes the config (KAFKA-21785).",
    matches: ({ step, ours }) =>
      step.kind === "request" &&
      step.api === "incrementalAlterConfigs" &&
      JSON.stringify(step.body).includes('"value":null,"configOperation":0') &&
      JSON.stringify(ours.answer).includes("Null value not supported for"),
  },
  {
    name: "salted passwords of the wrong length",
    row: "a salted SCRAM password that is not as long as the mechanism's hash",
    reason: "An Apache controller stores it, or fails with UNKNOWN_SERVER_ERROR if it is empty.",
    matches: ({ step, ours }) =>
      step.kind === "request" &&
      step.api === "alterUserScramCredentials" &&
      (step.body.upsertions as readonly { saltedPassword: Uint8Array }[]).some(
        ({ saltedPassword }) => saltedPassword.length === 0,
      ) &&
      JSON.stringify(ours.answer).includes("Invalid salted password length"),
  },
  {
    name: "new partitions of a topic whose partitions have different numbers of replicas",
    isRare: true,
    row: "the number of replicas of added partitions",
    reason:
      "An Apache controller follows any partition (KAFKA-21252), and counts the replicas that it is losing.",
    matches: ({ step }, _, model) =>
      step.kind === "request" &&
      step.api === "createPartitions" &&
      (step.body.topics as readonly { name: string }[]).some(({ name }) =>
        isUneven(model.topics.get(name)),
      ),
  },
  {
    name: "the documentation of configs",
    row: "documentation of configs",
    reason: "Quorate does not include the documentation of Kafka's configs.",
    matches: ({ api, deviations }) =>
      api === "describeConfigs" &&
      deviations.every(
        ({ path, apache, ours }) =>
          path.endsWith(".documentation") && apache !== null && ours === null,
      ),
  },
  {
    name: "segment.bytes below 1 MiB",
    isRare: true,
    row: "`segment.bytes` below 1 MiB",
    reason: "The metadata.version decides, not the build.",
    matches: ({ step }) =>
      step.kind === "request" &&
      /"segment\.bytes","(configOperation":\d,")?value":"/.test(
        JSON.stringify(withoutBigints(step.body)),
      ),
  },
];

/** True when the records differ only in the ELRs of partitions for which `isAffected` holds. */
function differsOnlyInElrs(
  { kind, apache, ours }: Difference,
  model: ClusterModel,
  isAffected: (topic: TopicState, partitionIndex: number) => boolean,
): boolean {
  const sides = [recordsOnlyOf(apache, ours), recordsOnlyOf(ours, apache)];
  const [theirs, own] = sides.map((records) =>
    records.map(({ data: { eligibleLeaderReplicas: _, ...rest } }) => JSON.stringify(rest)).sort(),
  );
  const isExplained = ({ type, data }: NormalRecord) => {
    const topic = type === "partitionChange" ? model.topicById(String(data.topicId)) : null;
    return topic !== null && isAffected(topic, Number(data.partitionId));
  };
  const all = sides.flat();
  return kind === "records" && all.length > 0 && `${theirs}` === `${own}` && all.every(isExplained);
}

/** True when some partition does not have as many replicas as partition 0 will keep. */
function isUneven(topic: TopicState | undefined): boolean {
  const first = topic?.partitions.get(0);
  if (topic === undefined || first === undefined) return false;
  const count = first.replicas.length - first.removing.length;
  return topic.partitions.values().some(({ replicas }) => replicas.length !== count);
}

/** True when Apache wrote the same records as Quorate, and changes of more partitions. */
function hasMorePartitionChanges(apache: Outcome, ours: Outcome): boolean {
  const further = recordsOnlyOf(apache, ours);
  return (
    recordsOnlyOf(ours, apache).length === 0 &&
    further.length > 0 &&
    further.every(({ type }) => type === "partitionChange")
  );
}

/**
 * Whether Quorate gives a leader that stays a new epoch, and Apache does not. Nothing excuses that,
 * because it can stop a share group. `model` is the state before the step.
 */
export function raisesEpochAlone(apache: Outcome, ours: Outcome, model: ClusterModel): boolean {
  const renewedBy = ({ records }: Outcome) =>
    records.filter(({ type, data }) => {
      const topic = type === "partitionChange" ? model.topicById(String(data.topicId)) : null;
      return (
        topic != null && topic.partitions.get(Number(data.partitionId))?.leader === data.leader
      );
    });
  const allowed = new Set(renewedBy(apache).map(partitionKey));
  return renewedBy(ours).some((record) => !allowed.has(partitionKey(record)));
}

function recordsOnlyOf(side: Outcome, other: Outcome): Outcome["records"] {
  const others = new Set(other.records.map((record) => JSON.stringify(record)));
  return side.records.filter((record) => !others.delete(JSON.stringify(record)));
}

function withoutBigints(value: unknown): Json {
  return JSON.parse(
    JSON.stringify(value, (_, inner: unknown) =>
      typeof inner === "bigint" ? Number(inner) : inner,
    ),
  ) as Json;
}

export function explanationOf(
  difference: Difference,
  model: ClusterModel,
  lostDisks: ReadonlySet<string> = new Set(),
): Explained | null {
  return EXPLAINED.find(({ matches }) => matches(difference, lostDisks, model)) ?? null;
}
