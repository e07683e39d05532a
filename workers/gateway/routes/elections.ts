/** The route that elects partition leaders. */

import * as v from "valibot";
import { MAX_CALL_ITEMS } from "../../../src/limits/call-input.ts";
import { MAX_LOG_ENDS } from "../../../src/state/partitions/decide-chosen-leader.ts";
import { kafkaError, requireNoError } from "../http/kafka-error.ts";
import { IF_ALL_FAIL, resultsJson } from "../routing/batches.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { boolean, fields, int32, listOf, offset, oneOf, text } from "../routing/input.ts";
import { ALTER_CLUSTER, type Route, route } from "../routing/route.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";
import { withoutDuplicatePartitions } from "./reassignments.ts";
import { TIMEOUT_MS } from "./topics.ts";

const ELECTION_TYPES = ["PREFERRED", "UNCLEAN"] as const;
const INCOMPLETE_CHOICE = `leader_id needs the election_type UNCLEAN and a list of at most ${MAX_CALL_ITEMS} partitions, and accept_data_loss and log_end_offsets need leader_id.`;

const LOG_END = fields({
  broker_id: int32,
  end_offset: v.pipe(
    offset,
    v.description("The offset after the last record of the replica on that broker."),
  ),
});
const PARTITION = fields({
  topic_name: text(249),
  partition_id: int32,
  log_end_offsets: v.optional(
    v.pipe(
      listOf(LOG_END, MAX_LOG_ENDS),
      v.description(
        "The replicas' current log end offsets, which help the controller to check leader_id. " +
          "For example, they can show that a replica marked as emptied still has its data. Kafka " +
          "brokers report them in ListOffsets with the replica ID -2. If you omit them, the " +
          "controller ranks the replicas by when they left the ISR.",
      ),
    ),
  ),
});

const elect = route({
  method: "POST",
  path: `${CLUSTER}/elections`,
  operationId: "electLeaders",
  client: "elections.elect",
  tag: "Partitions",
  summary: "Elect leaders",
  description:
    "A PREFERRED election moves leadership back to a partition's first replica. An UNCLEAN " +
    "election gives an offline partition a leader from its active replicas, as Kafka's " +
    "ElectLeaders does, and can lose acknowledged messages. If you choose the broker with " +
    "leader_id, and another replica may have more messages, you must also set " +
    "accept_data_loss. Omit partitions to cover every partition that needs an election. " +
    `Each partition succeeds or fails on its own. ${IF_ALL_FAIL} ELECTION_NOT_NEEDED is no failure.`,
  body: fields({
    election_type: oneOf(ELECTION_TYPES),
    partitions: v.optional(
      v.nullable(v.pipe(listOf(PARTITION), withoutDuplicatePartitions())),
      null,
    ),
    leader_id: v.optional(
      v.pipe(int32, v.description("The broker to elect. Needs UNCLEAN and partitions.")),
    ),
    accept_data_loss: v.optional(
      v.pipe(
        boolean,
        v.description(
          "Elect leader_id even if a replica on another registered broker may have more " +
            "messages. The other replicas then discard the messages that the leader lacks. If no " +
            "replica is available, this also allows a broker without a replica. A protected topic " +
            "must be exempted first.",
        ),
      ),
      false,
    ),
  }),
  responses: {
    200: {
      description: "The result for each partition.",
      schema: TOPIC_SCHEMAS.KafkaElectionResultList,
    },
  },
  errors: {
    409: "All elections have failed, and the first partition has no replica that can be elected.",
    40002:
      "The request has too many partitions. Or all elections were refused, the first because it could lose messages.",
    40403: "All elections have failed, and the first partition does not exist.",
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { election_type: type, partitions, leader_id: leaderId } = call.body;
    const { accept_data_loss: acceptsDataLoss } = call.body;
    const hasLogEnds = partitions?.some((one) => one.log_end_offsets !== undefined);
    if (leaderId !== undefined || acceptsDataLoss || hasLogEnds) {
      if (
        leaderId === undefined ||
        type !== "UNCLEAN" ||
        !partitions ||
        partitions.length > MAX_CALL_ITEMS
      )
        throw kafkaError("INVALID_REQUEST", INCOMPLETE_CHOICE);
      const named = partitions.map((one) => ({
        topic: one.topic_name,
        partitionIndex: one.partition_id,
        logEnds: (one.log_end_offsets ?? []).map(
          ({ broker_id: brokerId, end_offset: endOffset }) => ({
            brokerId,
            endOffset,
          }),
        ),
      }));
      const choice = { leaderId, acceptsDataLoss, partitions: named };
      const { results } = await call.quorumClient.call("choose-leader", { choice });
      const data = resultsJson(
        results.map((result) => ({
          ...result,
          place: { topic_name: result.topic, partition_id: result.partitionIndex },
        })),
      );
      return call.ok(call.links.list("KafkaElectionResultList", [], "elections", data));
    }
    const byTopic =
      partitions === null ? null : Map.groupBy(partitions, (entries) => entries.topic_name);
    const topicPartitions =
      byTopic === null
        ? null
        : [...byTopic].map(([topic, entries]) => ({
            topic,
            partitions: entries.map((one) => one.partition_id),
          }));
    const response = await call.quorumClient.write(
      "electLeaders",
      { electionType: ELECTION_TYPES.indexOf(type), topicPartitions, timeoutMs: TIMEOUT_MS },
      { idempotent: false },
    );
    requireNoError(response.errorCode, null);
    const results = response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map((result) => ({
        ...result,
        place: { topic_name: topic, partition_id: result.partitionId },
      })),
    );
    return call.ok(
      call.links.list("KafkaElectionResultList", [], "elections", resultsJson(results)),
    );
  },
});

export const electionRoutes: readonly Route[] = [elect];
