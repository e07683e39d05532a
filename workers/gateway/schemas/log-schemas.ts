/** Response schemas of the metadata log and the metadata image. */

import * as v from "valibot";
import { CLUSTER_SCHEMAS } from "./cluster-schemas.ts";
import { Cause, count, ids, int, item, list, VoterSetChange } from "./common-schemas.ts";
import { SECURITY_SCHEMAS } from "./security-schemas.ts";

const aclFields = v.omit(SECURITY_SCHEMAS.KafkaAcl, ["kind", "metadata", "cluster_id"]).entries;

const LogRecord = v.strictObject({
  offset: count,
  batch_base_offset: count,
  batch_last_offset: v.pipe(
    count,
    v.description("The value of at_offset for the state after this record."),
  ),
  epoch: int,
  timestamp_ms: int,
  control: v.boolean(),
  type: v.string(),
  version: int,
  topic_name: v.optional(
    v.pipe(v.string(), v.description("The name that belongs to data.topicId.")),
  ),
  affected_principal: v.optional(
    v.pipe(
      v.string(),
      v.description(
        "The owner of the token, or the principal of the ACL, that the record changes. A removal " +
          "has it only while the state before its batch is retained.",
      ),
    ),
  ),
  acl: v.optional(
    v.pipe(
      v.strictObject(aclFields),
      v.description(
        "The ACL that the record creates or deletes. A deletion has it only while the state " +
          "before its batch is retained.",
      ),
    ),
  ),
  cause: v.optional(Cause),
  voter_change: v.optional(VoterSetChange),
  empties_last_replica: v.optional(
    v.pipe(
      v.boolean(),
      v.description(
        "True for the change after which every replica of a partition is on a new disk.",
      ),
    ),
  ),
  data: v.pipe(
    v.looseObject({}),
    v.description(
      "The fields of the record as Kafka's tools print them. Bytes are base64; secrets are [hidden].",
    ),
  ),
});

/** One line of the image. */
function line<const T extends string, const E extends v.ObjectEntries>(type: T, entries: E) {
  return v.strictObject({ type: v.literal(type), ...entries });
}

const { KafkaBroker, KafkaController } = CLUSTER_SCHEMAS;
const { KafkaScramCredential, QuotaEntity } = SECURITY_SCHEMAS;
const MetadataItem = v.variant("type", [
  line("FEATURE", { feature_name: v.string(), level: int }),
  line("CONTROLLER", v.omit(KafkaController, ["kind", "metadata", "cluster_id"]).entries),
  line(
    "BROKER",
    v.omit(KafkaBroker, [
      "kind",
      "metadata",
      "cluster_id",
      "configs",
      "partition_replicas",
      "heartbeat_age_ms",
      "slow_heartbeat_interval_ms",
      "is_silent",
      "metadata_offset",
      "can_check_listeners",
    ]).entries,
  ),
  line("TOPIC", { topic_name: v.string(), topic_id: v.string(), partitions_count: int }),
  line("PARTITION", {
    topic_name: v.string(),
    topic_id: v.string(),
    partition_id: int,
    replica_ids: ids,
    directory_ids: v.array(v.string()),
    isr: ids,
    elr: ids,
    last_known_elr: ids,
    emptied_replicas: v.optional(
      v.pipe(
        ids,
        v.description("The replicas that have lost their disks. Absent if there are none."),
      ),
    ),
    adding_replicas: ids,
    removing_replicas: ids,
    leader_id: int,
    leader_recovery_state: int,
    leader_epoch: int,
    partition_epoch: int,
  }),
  line("CONFIG", {
    resource_type: v.string(),
    resource_name: v.string(),
    name: v.string(),
    value: v.nullable(v.string()),
  }),
  line("CLIENT_QUOTA", { entity: QuotaEntity, quota_name: v.string(), value: v.number() }),
  line(
    "SCRAM_CREDENTIAL",
    v.omit(KafkaScramCredential, ["kind", "metadata", "cluster_id"]).entries,
  ),
  line("DELEGATION_TOKEN", {
    token_id: v.string(),
    owner: v.string(),
    requester: v.string(),
    renewers: v.array(v.string()),
    issue_timestamp_ms: int,
    max_timestamp_ms: int,
    expiration_timestamp_ms: int,
  }),
  line("ACL", aclFields),
  line("PRODUCER_IDS", { next_producer_id: v.string() }),
]);
const imageStart = line("IMAGE", { cluster_id: v.string(), offset: count, epoch: int });
const position = v.pipe(v.string(), v.description("Where a read continues after this event."));
const WatchEvent = v.variant("type", [
  v.strictObject({ ...imageStart.entries, position }),
  MetadataItem,
  line("DELETED", { item: MetadataItem }),
  line("COMMIT", {
    offset: v.pipe(count, v.description("The copy is complete up to this offset, inclusive.")),
    position,
  }),
]);
const ImageLine = v.variant("type", [
  imageStart,
  MetadataItem,
  line("END", {
    items: v.pipe(count, v.description("The number of lines between IMAGE and END.")),
  }),
]);

const batch = { base_offset: count, last_offset: count, epoch: int, timestamp_ms: int };
const logStartOffset = v.pipe(count, v.description("The offset of the first record in the log."));
const retained = {
  oldest_offset: v.pipe(count, v.description("The lowest value of at_offset.")),
  newest_offset: v.pipe(count, v.description("The highest value of at_offset.")),
  log_start_offset: logStartOffset,
};
const MetadataChange = v.strictObject({
  change: v.picklist(["ADDED", "REMOVED", "CHANGED"]),
  offset: v.pipe(
    count,
    v.description(
      "The last offset of the batch that changed the item. In a diff, a partition may show " +
        "the offset of a later change to its topic.",
    ),
  ),
  before: v.nullable(MetadataItem),
  after: v.nullable(MetadataItem),
});
const HistoryEntry = v.strictObject({
  offset: count,
  changes: v.array(MetadataChange),
  batch: v.pipe(
    v.nullable(
      v.strictObject({
        ...batch,
        cause: v.optional(Cause),
        partition_changes: v.pipe(
          count,
          v.description("The number of PartitionChangeRecords in the batch."),
        ),
        broker_records: v.pipe(
          v.array(LogRecord),
          v.description("The first ten records that change a broker's registration."),
        ),
      }),
    ),
    v.description("Null when the batch is no longer in the log."),
  ),
});

export const LOG_SCHEMAS = {
  Cause,
  VoterSetChange,
  LogRecord,
  KafkaMetadataRecordList: list("KafkaMetadataRecordList", LogRecord, {
    next_offset: v.pipe(count, v.description("The offset from which to continue reading.")),
    high_watermark: count,
    log_start_offset: logStartOffset,
  }),
  MetadataItem,
  ImageLine,
  WatchEvent,
  MetadataUpdates: v.strictObject({
    position: v.pipe(
      v.string(),
      v.description("The position for the next read. It needs no escaping in a URL."),
    ),
    has_more: v.pipe(
      v.boolean(),
      v.description("False if these events bring your copy up to date."),
    ),
    events: v.pipe(v.array(WatchEvent), v.description("The next events, in order.")),
  }),
  KafkaLogBatch: item("KafkaLogBatch", {
    ...batch,
    at_offset: v.pipe(
      count,
      v.description(
        "The last readable offset up to the given offset or time; at least oldest_offset.",
      ),
    ),
    ...retained,
    log_start_timestamp_ms: v.pipe(
      v.nullable(int),
      v.description(
        "The log contains every change after this time. Null if it goes back to the cluster's creation.",
      ),
    ),
    history_start_timestamp_ms: v.pipe(
      v.nullable(int),
      v.description(
        "The earliest time for which both the state and all later records are retained. Null if " +
          "they go back to the cluster's creation.",
      ),
    ),
  }),
  KafkaLogTimeline: list("KafkaLogTimeline", v.strictObject(batch), retained),
  MetadataChange,
  HistoryEntry,
  KafkaHistory: list("KafkaHistory", HistoryEntry, {
    oldest_offset: v.pipe(count, v.description("Changes up to this offset are not retained.")),
  }),
  KafkaMetadataDiff: list("KafkaMetadataDiff", MetadataChange, {
    examined_records: v.pipe(
      count,
      v.description("The records that this and the earlier pages cover."),
    ),
    total_records: v.pipe(count, v.description("The records between the two offsets.")),
  }),
};
