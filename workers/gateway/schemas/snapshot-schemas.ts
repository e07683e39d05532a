/** Response schemas of snapshots. */

import * as v from "valibot";
import { CREATION_REASONS, DELETION_REASONS } from "../../../src/raft/storage/snapshot-store.ts";
import { count, int, item, list } from "./common-schemas.ts";

const KafkaSnapshot = item("KafkaSnapshot", {
  name: v.pipe(v.string(), v.description("The file name that Kafka's tools expect.")),
  end_offset: v.pipe(count, v.description("The first offset that the snapshot does not contain.")),
  epoch: int,
  size_bytes: count,
  last_timestamp_ms: v.pipe(int, v.description("The time of the last record that it contains.")),
  created_timestamp_ms: int,
  reason: v.picklist(CREATION_REASONS),
  deleted_timestamp_ms: v.nullable(int),
  deletion_reason: v.nullable(v.picklist(DELETION_REASONS)),
});

export const SNAPSHOT_SCHEMAS = {
  KafkaSnapshot,
  KafkaSnapshotList: list("KafkaSnapshotList", KafkaSnapshot, {
    log_start_offset: count,
    log_size_bytes: count,
    oldest_readable_offset: v.pipe(
      count,
      v.description("Reads with a lower at_offset are refused."),
    ),
    brokers_ahead: v.pipe(
      v.array(v.strictObject({ broker_id: int, end_offset: count, epoch: int })),
      v.description(
        "Brokers with metadata that the quorum lacks. They get no further metadata. The epoch of an HTTP broker is -1.",
      ),
    ),
  }),
  SnapshotCreation: v.strictObject({
    end_offset: v.pipe(count, v.description("The snapshot has at least this end offset.")),
    snapshot: v.pipe(v.nullable(KafkaSnapshot), v.description("Null while it is being written.")),
  }),
};
