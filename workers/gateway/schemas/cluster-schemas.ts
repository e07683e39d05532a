/** Response schemas of the cluster, its brokers and its controllers. */

import * as v from "valibot";
import { FAULT_NAMES } from "../../../src/controller/call-data/faults.ts";
import { MAINTENANCE_STATES } from "../../../src/state/model/metadata-view.ts";
import {
  authorizedOperations,
  Cause,
  count,
  ids,
  int,
  item,
  list,
  related,
  VoterSetChange,
} from "./common-schemas.ts";

const minIsrCount = v.pipe(
  v.nullable(count),
  v.description(
    "Offline partitions are not counted. Null only with allow_partial, if more than 1,000 " +
      "partitions are under-replicated or reassigning.",
  ),
);
const levels = v.record(v.string(), int);
const endpoint = v.strictObject({ controller_id: int, host: v.string(), port: int });
const election = v.strictObject({
  leader_id: int,
  leader_epoch: int,
  offset: v.pipe(count, v.description("The first offset of this epoch.")),
  timestamp_ms: int,
});
const leaderChange = v.strictObject({
  leader_id: int,
  leader_epoch: int,
  cause: v.pipe(
    v.string(),
    v.description(
      "Why the controller lost the previous leader: started, leader-unreachable, leader-silent, fetch-timeout, leader-resigned, transfer, no-majority, commit-stalled, record-rejected or higher-epoch.",
    ),
  ),
  timestamp_ms: int,
  since_contact_ms: v.pipe(
    v.nullable(int),
    v.description("How long the previous leader had been silent; null if that is unknown."),
  ),
});
const listener = v.strictObject({
  name: v.string(),
  host: v.string(),
  port: int,
  security_protocol: v.string(),
});
const featureRange = v.strictObject({ name: v.string(), min_version: int, max_version: int });

const clusterLinks = {
  controller: related,
  acls: related,
  brokers: related,
  broker_configs: related,
  // Confluent's clients require the field.
  consumer_groups: related,
  topics: related,
  partition_reassignments: related,
  quorum: related,
  log: related,
};
const KafkaCluster = item("KafkaCluster", {
  ...clusterLinks,
  controller_id: v.optional(
    v.pipe(int, v.description("The active controller's node ID. Absent in lists.")),
  ),
  features: v.optional(
    v.pipe(levels, v.description("The active controller's node ID. Absent in lists.")),
  ),
  authorized_operations: v.optional(authorizedOperations),
});
const KafkaBroker = item("KafkaBroker", {
  broker_id: int,
  host: v.pipe(v.nullable(v.string()), v.description("The host of the first listener.")),
  port: v.pipe(v.nullable(int), v.description("The port of the first listener.")),
  rack: v.nullable(v.string()),
  broker_epoch: count,
  incarnation_id: v.string(),
  is_fenced: v.boolean(),
  is_in_controlled_shutdown: v.boolean(),
  maintenance: v.optional(
    v.pipe(
      v.strictObject({ state: v.picklist(MAINTENANCE_STATES), holder: v.string() }),
      v.description(
        "Present while the broker is in maintenance. You can stop the broker once the state is " +
          "drained.",
      ),
    ),
  ),
  listeners: v.array(listener),
  features: v.array(featureRange),
  heartbeat_age_ms: v.optional(
    v.pipe(
      v.nullable(count),
      v.description(
        "Only with include_heartbeat_age. The time since the last heartbeat, or since the election of the active controller if that is shorter; null without a session.",
      ),
    ),
  ),
  slow_heartbeat_interval_ms: v.optional(
    v.pipe(
      v.nullable(count),
      v.description(
        "Only with include_heartbeat_age. The time between the last two heartbeats, if it is " +
          "more than half of broker.session.timeout.ms. Null if the heartbeats are frequent " +
          "enough, or have stopped.",
      ),
    ),
  ),
  is_silent: v.optional(
    v.pipe(
      v.boolean(),
      v.description(
        "Only with include_heartbeat_age. Whether the session has expired, but the fencing is on hold because all brokers have fallen silent together.",
      ),
    ),
  ),
  can_check_listeners: v.optional(
    v.pipe(
      v.nullable(v.boolean()),
      v.description(
        "Only with include_heartbeat_age. Whether the active controller can detect a crash " +
          "early by checking the broker's listeners. Null if the broker is fenced or has no " +
          "Kafka connection, or if early fencing is off.",
      ),
    ),
  ),
  metadata_offset: v.optional(
    v.pipe(
      v.nullable(count),
      v.description(
        "Only with include_heartbeat_age. The offset that the last heartbeat has reported; null if there was none since the broker was unfenced or the controller elected.",
      ),
    ),
  ),
  log_dirs: v.array(v.string()),
  failed_log_dirs: v.optional(
    v.pipe(
      v.array(v.string()),
      v.description(
        "The directories that the broker has reported as offline since its registration. Absent if there are none.",
      ),
    ),
  ),
  configs: related,
  partition_replicas: related,
});
const KafkaController = item("KafkaController", {
  controller_id: int,
  incarnation_id: v.string(),
  listeners: v.array(listener),
  features: v.array(featureRange),
});
const KafkaFeature = item("KafkaFeature", {
  feature_name: v.string(),
  finalized_level: v.pipe(count, v.description("0 when the feature is not finalized.")),
  min_supported_level: v.nullable(int),
  max_supported_level: v.nullable(int),
});
const featureWarnings = v.pipe(
  v.array(v.string()),
  v.description(
    "Side effects of the feature levels. With eligible leader replicas, a cluster-wide min.insync.replicas overrides the brokers' properties files.",
  ),
);
const QuorumReplica = v.strictObject({
  replica_id: int,
  directory_id: v.string(),
  is_leader: v.boolean(),
  log_end_offset: v.pipe(
    int,
    v.description("The end of the replica's log, exclusive; -1 if the leader does not know it."),
  ),
  lag: v.pipe(count, v.description("The number of records behind the leader.")),
  last_fetch_timestamp_ms: v.pipe(
    int,
    v.description("When the replica last fetched, in milliseconds since 1970; -1 if it never has."),
  ),
  last_caught_up_timestamp_ms: v.pipe(
    int,
    v.description(
      "When the replica was last caught up, in milliseconds since 1970; -1 if it never was.",
    ),
  ),
});
const voter = v.strictObject({
  ...QuorumReplica.entries,
  region: v.optional(
    v.pipe(
      v.nullable(v.string()),
      v.description(
        "On Cloudflare: the location hint with which the controller was created, or null if it had none. Absent if the controller does not respond.",
      ),
    ),
  ),
});
const memberState = v.strictObject({
  role: v.pipe(
    v.string(),
    v.description(
      "leader, follower, candidate, prospective, unattached, resigned, unformatted or recovering. apache stands for a running Apache controller, whose other fields are unknown.",
    ),
  ),
  leader_id: v.pipe(
    int,
    v.description("The leader's node ID; -1 if the controller does not know a leader."),
  ),
  leader_epoch: int,
  voted_id: v.pipe(
    int,
    v.description(
      "The candidate that the controller voted for in this epoch; -1 if it has not voted.",
    ),
  ),
  high_watermark: v.pipe(
    int,
    v.description("The end of the committed log, exclusive; -1 if unknown."),
  ),
  log_end_offset: count,
  log_end_epoch: int,
  withhold_reason: v.optional(
    v.pipe(
      v.string(),
      v.description(
        "Why the voter is not standing for election or not voting, for example start-wait. " +
          "Normally absent.",
      ),
    ),
  ),
});
const ControllerFault = v.strictObject({
  name: v.picklist(FAULT_NAMES),
  detail: v.pipe(v.string(), v.description("What was observed, for example the damaged row.")),
  since_ms: v.pipe(int, v.description("When the fault was first observed.")),
});
const withoutOffline = v.pipe(count, v.description("Offline partitions are not counted."));

const initialRegions = v.optional(
  v.pipe(
    v.array(v.string()),
    v.description(
      "The region of each controller, or an empty list if they have none. Absent when self-hosted.",
    ),
  ),
);

export const CLUSTER_SCHEMAS = {
  KafkaCluster,
  KafkaClusterList: list("KafkaClusterList", KafkaCluster),
  KafkaClusterCreated: item("KafkaCluster", {
    name: v.optional(
      v.pipe(v.string(), v.description("The cluster's name. Absent when self-hosted.")),
    ),
    url: v.optional(v.pipe(v.string(), v.description("The base URL of the cluster's API."))),
    regions: initialRegions,
    bridge_command: v.optional(v.string()),
    voters: v.array(
      v.strictObject({ controller_id: int, directory_id: v.string(), host: v.string(), port: int }),
    ),
    features: levels,
    warnings: featureWarnings,
    access_token: v.optional(
      v.pipe(
        v.string(),
        v.description(
          "The first access token. Repeating the request returns it again while it is valid.",
        ),
      ),
    ),
  }),
  RestoreProgress: v.strictObject({
    controller_ids: v.array(int),
    has_authorizer: v.boolean(),
    is_authentication_required: v.boolean(),
    properties: v.optional(
      v.pipe(
        v.record(v.string(), v.string()),
        v.description(
          "The values that the new cluster has for the kept properties. Absent if the deployment cannot keep those of the source.",
        ),
      ),
    ),
    empty_controller_ids: v.pipe(
      v.array(int),
      v.description("The controllers that have not been restored yet."),
    ),
    first_epoch: v.pipe(
      v.nullable(int),
      v.description(
        "The first epoch of the controllers that are already restored; null if all are empty.",
      ),
    ),
  }),
  RestoredCluster: v.strictObject({
    cluster_id: v.string(),
    epoch: v.pipe(int, v.description("The epoch of the records that follow the snapshot.")),
    regions: initialRegions,
    access_token: v.pipe(
      v.nullable(v.string()),
      v.description(
        "A new token of the administrator; null without authentication, and once it is revoked.",
      ),
    ),
  }),
  MetadataId: v.strictObject({
    id: v.string(),
    scope: v.strictObject({
      path: v.array(v.string()),
      clusters: v.strictObject({ "kafka-cluster": v.string() }),
    }),
  }),
  Health: v.strictObject({
    status: v.literal("ok"),
    controller_id: v.optional(
      v.pipe(int, v.description("The active controller; only in the response of /readyz.")),
    ),
  }),
  KafkaBroker,
  KafkaBrokerList: list("KafkaBrokerList", KafkaBroker),
  KafkaBrokerUnregistration: v.strictObject({ cluster_id: v.string(), broker_id: int }),
  KafkaController,
  KafkaControllerList: list("KafkaControllerList", KafkaController),
  KafkaFeature,
  KafkaFeatureList: list("KafkaFeatureList", KafkaFeature),
  FeatureUpdateResult: v.strictObject({
    warnings: featureWarnings,
    below_default: v.optional(
      v.pipe(
        v.array(
          v.strictObject({
            feature_name: v.string(),
            default_level: v.pipe(int, v.description("The level that a new cluster would have.")),
          }),
        ),
        v.description(
          "The features that stay below their defaults, because raising metadata.version does not raise them. Present if the request names metadata.version.",
        ),
      ),
    ),
  }),
  QuorumReplica,
  ControllerFault,
  KafkaQuorum: item("KafkaQuorum", {
    leader_id: int,
    leader_epoch: int,
    high_watermark: count,
    election_count: v.pipe(count, v.description("The number of elections in the log.")),
    elections: v.pipe(v.array(election), v.description("The last ten elections, newest first.")),
    last_leader_change: v.pipe(
      v.nullable(leaderChange),
      v.description("The last change of the leader as the responding controller has seen it."),
    ),
    preferred_leader_id: v.optional(
      v.pipe(
        int,
        v.description(
          "The voter that should lead, by the order of the regions or by " +
            "`quorate.preferred.leaders`. Absent if no voter is preferred.",
        ),
      ),
    ),
    is_leader_chosen: v.optional(
      v.pipe(
        v.boolean(),
        v.description(
          "True if an operator has chosen this leader instead of the preferred voter. It then " +
            "stays until the next election. Absent if no voter is preferred.",
        ),
      ),
    ),
    voters: v.array(QuorumReplica),
    observers: v.array(QuorumReplica),
    endpoints: v.array(endpoint),
    bootstrap_endpoints: v.pipe(
      v.array(endpoint),
      v.description(
        "The original voters' addresses, which still reach the quorum after those voters are " +
          "removed. Set on Cloudflare and under `quorate start`, and empty under `quorate " +
          "controller`.",
      ),
    ),
  }),
  KafkaQuorumElectionList: list(
    "KafkaQuorumElectionList",
    v.strictObject({
      ...election.entries,
      voter_ids: ids,
      granting_voter_ids: ids,
      cause: v.optional(Cause),
    }),
  ),
  KafkaQuorumVoterSetList: list(
    "KafkaQuorumVoterSetList",
    v.strictObject({
      offset: v.pipe(
        count,
        v.description(
          "The offset of this voter set. It is below log_start_offset if the voters come from " +
            "the snapshot at the start of the log.",
        ),
      ),
      timestamp_ms: int,
      voter_ids: ids,
      change: v.optional(VoterSetChange),
      cause: v.optional(Cause),
    }),
    { log_start_offset: count },
  ),
  KafkaQuorumMemberList: list(
    "KafkaQuorumMemberList",
    v.strictObject({
      controller_id: int,
      state: v.pipe(
        v.nullable(memberState),
        v.description("Null when the controller does not respond."),
      ),
      faults: v.pipe(v.array(ControllerFault), v.description("The current faults.")),
    }),
    {
      majority: v.pipe(count, v.description("The number of voters that an election needs.")),
      last_backup_timestamp_ms: v.optional(
        v.pipe(
          int,
          v.description(
            "When a scheduled backup was last stored or found up to date, or else when the cluster was created. 0 if the bucket cannot be listed. Absent without scheduled backups.",
          ),
        ),
      ),
      follower: v.optional(
        v.pipe(
          v.strictObject({
            staleness_ms: v.pipe(
              v.nullable(count),
              v.description(
                "How far the copy may lag behind the cluster, in milliseconds. Null until there is a copy.",
              ),
            ),
            is_current: v.pipe(
              v.boolean(),
              v.description("False if the copy may be more than 10 s behind."),
            ),
          }),
          v.description("Only from `quorate follow`, which lists itself as the only member."),
        ),
      ),
    },
  ),
  KafkaClusterCounts: item("KafkaClusterCounts", {
    topics: count,
    partitions: count,
    is_partial: v.pipe(
      v.boolean(),
      v.description(
        "True if the topic and partition counts are only lower bounds. This happens only with " +
          "allow_partial. The other counts are always exact.",
      ),
    ),
    offline_partitions: count,
    under_replicated_partitions: withoutOffline,
    at_min_isr_partitions: minIsrCount,
    under_min_isr_partitions: minIsrCount,
    non_preferred_leader_partitions: withoutOffline,
    reassigning_partitions: count,
    active_brokers: count,
    fenced_brokers: count,
    shutting_down_brokers: count,
  }),
  KafkaQuorumLeader: item("KafkaQuorumLeader", { leader_id: int, leader_epoch: int }),
  KafkaQuorumVoterList: list("KafkaQuorumVoterList", voter),
};
