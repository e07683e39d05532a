/** Response schemas of topics, partitions, replicas, reassignments and configs. */

import * as v from "valibot";
import { DISK_PROBLEMS } from "../../../src/state/partitions/replica-problems.ts";
import {
  authorizedOperations,
  count,
  ids,
  int,
  item,
  kafkaErrorName,
  list,
  related,
} from "./common-schemas.ts";

const KafkaTopic = item("KafkaTopic", {
  topic_name: v.string(),
  topic_id: v.pipe(v.nullable(v.string()), v.description("A Kafka UUID; null with validate_only.")),
  is_internal: v.boolean(),
  replication_factor: v.pipe(
    int,
    v.description("The number of replicas of partition 0, as in Kafka's tools."),
  ),
  replication_factors: v.optional(
    v.pipe(
      ids,
      v.description(
        "The distinct factors of all partitions, ascending, without replicas that a reassignment is adding. Only with include_replication_factors.",
      ),
    ),
  ),
  partitions_count: int,
  partitions: related,
  configs: related,
  partition_reassignments: related,
  authorized_operations: v.optional(authorizedOperations),
});
const Candidate = v.strictObject({
  broker_id: int,
  is_active: v.pipe(
    v.boolean(),
    v.description("Whether its broker is neither fenced nor shutting down."),
  ),
  is_awaited: v.pipe(
    v.boolean(),
    v.description("Whether the controller elects this replica by itself once it is available."),
  ),
  left_isr_epoch: v.pipe(
    v.nullable(int),
    v.description(
      "The partition epoch at which the replica left the ISR. Null if it is in the ISR, never was, or that is unknown.",
    ),
  ),
  is_restored: v.pipe(
    v.boolean(),
    v.description(
      "True if the replica counts as in sync only according to restored or recovered " +
        "metadata, and the ISR has only shrunk since. In that case, you cannot tell from the " +
        "ISR, the ELR or the order of the candidates which replica has the most messages.",
    ),
  ),
});
const KafkaPartition = item("KafkaPartition", {
  topic_name: v.string(),
  partition_id: int,
  leader: v.optional(related),
  replicas: related,
  reassignment: related,
  leader_id: v.pipe(int, v.description("-1 when the partition has no leader.")),
  leader_epoch: int,
  partition_epoch: int,
  replica_ids: ids,
  isr: ids,
  min_isr_state: v.optional(
    v.pipe(
      v.picklist(["at_min_isr", "under_min_isr"]),
      v.description(
        "Present if the partition has a leader, and its ISR is incomplete and not above min.insync.replicas.",
      ),
    ),
  ),
  elr: ids,
  adding_replicas: ids,
  removing_replicas: ids,
  disk_problems: v.optional(
    v.pipe(
      v.array(
        v.strictObject({
          broker_id: int,
          problem: v.pipe(
            v.picklist(DISK_PROBLEMS),
            v.description("What has happened to the disk of the replica."),
          ),
        }),
      ),
      v.description(
        "The replicas with a disk problem; absent if there are none. failed: the broker " +
          "reported the replica's directory as offline. missing: the broker registered without " +
          "that directory. emptied: the broker recreated the replica in another directory, and " +
          "it has not caught up yet.",
      ),
    ),
  ),
  candidates: v.optional(
    v.pipe(
      v.array(Candidate),
      v.description(
        "The replicas of an offline partition, beginning with the replica that probably has " +
          "the most messages. Absent if the partition has a leader.",
      ),
    ),
  ),
});
const KafkaReplica = item("KafkaReplica", {
  topic_name: v.string(),
  partition_id: int,
  broker_id: int,
  is_leader: v.boolean(),
  is_in_sync: v.boolean(),
  directory_id: v.nullable(v.string()),
  broker: related,
});
const KafkaReassignment = item("KafkaReassignment", {
  topic_name: v.string(),
  partition_id: int,
  adding_replicas: ids,
  removing_replicas: ids,
  replicas: related,
});

const source = v.picklist([
  "DYNAMIC_TOPIC_CONFIG",
  "DYNAMIC_BROKER_CONFIG",
  "DYNAMIC_DEFAULT_BROKER_CONFIG",
  "STATIC_BROKER_CONFIG",
  "DEFAULT_CONFIG",
  "DYNAMIC_BROKER_LOGGER_CONFIG",
  "CLIENT_METRICS_CONFIG",
  "GROUP_CONFIG",
  "UNKNOWN",
]);
export const configEntries = {
  name: v.string(),
  value: v.pipe(v.nullable(v.string()), v.description("Null for a sensitive config.")),
  is_default: v.boolean(),
  is_read_only: v.boolean(),
  is_sensitive: v.boolean(),
  source,
  synonyms: v.pipe(
    v.array(v.strictObject({ name: v.string(), value: v.nullable(v.string()), source })),
    v.description("The configured values and the default, in order of precedence."),
  ),
};
const KafkaTopicConfig = item("KafkaTopicConfig", { topic_name: v.string(), ...configEntries });
const KafkaBrokerConfig = item("KafkaBrokerConfig", { broker_id: int, ...configEntries });
const KafkaClusterConfig = item("KafkaClusterConfig", {
  config_type: v.literal("BROKER"),
  ...configEntries,
});

export const TOPIC_SCHEMAS = {
  KafkaTopic,
  KafkaTopicList: list("KafkaTopicList", KafkaTopic),
  KafkaPartition,
  KafkaPartitionList: list("KafkaPartitionList", KafkaPartition),
  KafkaReplica,
  KafkaReplicaList: list("KafkaReplicaList", KafkaReplica),
  KafkaReassignment,
  KafkaReassignmentList: list("KafkaReassignmentList", KafkaReassignment),
  KafkaTopicConfig,
  KafkaTopicConfigList: list("KafkaTopicConfigList", KafkaTopicConfig),
  KafkaBrokerConfig,
  KafkaBrokerConfigList: list("KafkaBrokerConfigList", KafkaBrokerConfig),
  KafkaClusterConfig,
  KafkaClusterConfigList: list("KafkaClusterConfigList", KafkaClusterConfig),
  TopicConfigFailures: v.strictObject({
    failures: v.array(
      v.strictObject({
        topic_name: v.string(),
        error: kafkaErrorName,
        error_code: int,
        message: v.string(),
      }),
    ),
  }),
  KafkaElectionResultList: list(
    "KafkaElectionResultList",
    v.strictObject({
      topic_name: v.string(),
      partition_id: int,
      error: v.nullable(v.pipe(v.string(), v.description("The Kafka name of the error."))),
      error_code: v.nullable(int),
      message: v.nullable(v.string()),
    }),
  ),
  KafkaReassignmentResultList: list(
    "KafkaReassignmentResultList",
    v.strictObject({
      topic_name: v.string(),
      partition_id: int,
      error: v.nullable(v.string()),
      error_code: v.nullable(count),
      message: v.nullable(v.string()),
    }),
  ),
};
