/** A backup is one line of JSON, the header, followed by a checkpoint file in Kafka's format. */

import * as v from "valibot";
import { isUuid } from "../../../src/base/uuid.ts";
import { count } from "../schemas/common-schemas.ts";

/** Topic ids begin with an offset below this one. */
export const MAX_END_OFFSET = 2 ** 47;
/** The last time that a Date can represent. */
const MAX_TIMESTAMP_MS = 8.64e15;

export const BACKUP_HEADER = v.object({
  format: v.literal("quorate-backup"),
  version: v.literal(1),
  cluster_id: v.pipe(v.string(), v.check<string>(isUuid)),
  /** With `epoch`, the id of the snapshot. */
  end_offset: v.pipe(count, v.maxValue(MAX_END_OFFSET)),
  epoch: count,
  /** The size of the checkpoint file. */
  size_bytes: count,
  timestamp_ms: v.pipe(count, v.maxValue(MAX_TIMESTAMP_MS)),
  is_authentication_required: v.boolean(),
});

export type BackupHeader = v.InferOutput<typeof BACKUP_HEADER>;

export function encodeBackupHeader(fields: Omit<BackupHeader, "format" | "version">): Uint8Array {
  const header: BackupHeader = { format: "quorate-backup", version: 1, ...fields };
  return new TextEncoder().encode(`${JSON.stringify(header)}\n`);
}
