/** The route that elects partition leaders. */

import * as v from "valibot";
import { requireNoError } from "../http/kafka-error.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { fields, int32, listOf, oneOf, text } from "../routing/input.ts";
import { ALTER_CLUSTER, type Route, route } from "../routing/route.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";
import { resultJson, withoutDuplicatePartitions } from "./reassignments.ts";
import { TIMEOUT_MS } from "./topics.ts";

const ELECTION_TYPES = ["PREFERRED", "UNCLEAN"] as const;

const elect = route({
  method: "POST",
  path: `${CLUSTER}/elections`,
  operationId: "electLeaders",
  client: "elections.elect",
  tag: "Partitions",
  summary: "Elect leaders",
  description:
    "PREFERRED elects the preferred leader. UNCLEAN elects any active replica of a partition without a leader and may lose records. Without partitions, the election covers every partition that needs one.",
  body: fields({
    election_type: oneOf(ELECTION_TYPES),
    partitions: v.optional(
      v.nullable(
        v.pipe(
          listOf(fields({ topic_name: text(249), partition_id: int32 })),
          withoutDuplicatePartitions(),
        ),
      ),
      null,
    ),
  }),
  responses: {
    200: {
      description: "The result for each partition.",
      schema: TOPIC_SCHEMAS.KafkaElectionResultList,
    },
  },
  errors: {
    40002: "The request has too many partitions. Errors of single partitions are in the response.",
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const { election_type: type, partitions } = call.body;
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
    const data = response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map(({ partitionId, errorCode, errorMessage }) => ({
        topic_name: topic,
        partition_id: partitionId,
        ...resultJson(errorCode, errorMessage),
      })),
    );
    return call.ok(call.links.list("KafkaElectionResultList", [], "elections", data));
  },
});

export const electionRoutes: readonly Route[] = [elect];
