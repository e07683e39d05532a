/**
 * Some of our state is derived from the history of the log, such as the offset at which a broker
 * registered. Kafka's snapshot records have no field for it. A snapshot therefore carries these
 * details in the tagged fields of a NoOpRecord, directly after the record of the broker, config or
 * partition. Kafka skips tags that it does not know (KIP-482).
 */

import { present } from "../../base/assert.ts";
import { concatBytes } from "../../base/concat-bytes.ts";
import { decode, encode } from "../../protocol/codec.ts";
import { encodeRecord, type MetadataRecord } from "../../protocol/metadata-record.ts";
import {
  array,
  bool,
  type Decoded,
  type Init,
  int32,
  int64,
  schema,
  uuid,
} from "../../protocol/schema/schema.ts";
import type { RowEdits } from "../table/row-edits.ts";
import { brokerRow } from "../table/rows/broker-row.ts";
import { RowKeys } from "../table/rows/row-key.ts";
import { configRow } from "../table/rows/small-rows.ts";

const NO_OP_VERSION = 0;
export const DETAILS = schema("NoOpRecord", "0", "0+", {
  /**
   * The offset in the log at which the broker registered or the config was set; 0 for a partition.
   */
  offset: int64("0+", { tag: 1100 }),
  failedLogDirs: array("0+", "uuid", { tag: 1101 }),
  /** See `ReplicaHistory`. */
  history: array(
    "0+",
    {
      brokerId: int32("0+"),
      leftIsrEpoch: int32("0+"),
      dataDirectory: uuid("0+"),
      isEmptied: bool("0+"),
    },
    { tag: 1102 },
  ),
});

export type RecordDetails = Decoded<typeof DETAILS>;

/** The header of a NoOpRecord. We cut off its one-byte body, the count of tagged fields. */
const FRAME = encodeRecord({ type: "noOp", version: NO_OP_VERSION, data: {} }).slice(0, -1);

/** Encodes details as the value of a record. */
export function encodeDetails(details: Init<typeof DETAILS>): Uint8Array {
  return concatBytes([FRAME, encode(DETAILS, NO_OP_VERSION, details)]);
}

/** The details in the value of a NoOpRecord, or null. */
export function decodeDetails(value: Uint8Array): RecordDetails | null {
  const details = decode(DETAILS, NO_OP_VERSION, value.subarray(FRAME.length));
  return details.offset === 0n && details.history.length === 0 ? null : details;
}

/**
 * Adds the replica history to a partition record before it is applied. The history affects the
 * partition's marks, so unlike the other details, it cannot be added afterwards.
 */
export function withHistory(record: MetadataRecord, details: RecordDetails | null): MetadataRecord {
  if (record.type !== "partition" || details === null) return record;
  const data = { ...record.data, history: details.history };
  return { ...record, data };
}

/** Completes the row of a record that was applied from a snapshot. */
export function applyDetails(
  edits: RowEdits,
  { type, data }: MetadataRecord,
  details: RecordDetails | null,
): void {
  if (type === "registerBroker") {
    const key = RowKeys.broker(data.brokerId);
    edits.set(key, brokerRow, {
      ...present(edits.get(key, brokerRow), "the record was applied"),
      registrationOffset: Number(details?.offset ?? data.brokerEpoch),
      failedLogDirs: details?.failedLogDirs ?? [],
    });
  } else if (type === "config" && details !== null && data.value !== null) {
    const { resourceType, resourceName, name, value } = data;
    edits.set(RowKeys.config(resourceType, resourceName, name), configRow, {
      name,
      value,
      offset: Number(details.offset),
    });
  }
}
