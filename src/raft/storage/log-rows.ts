/** Packs the batches of the log into rows of the database, and verifies and unpacks them. */

import { present } from "../../base/assert.ts";
import { concatBytes } from "../../base/concat-bytes.ts";
import { DamageError } from "../../base/damage-error.ts";
import { attempt, MalformedError } from "../../base/malformed-error.ts";
import type { Row } from "../../base/sql.ts";
import { checksumOf } from "../../base/verified-table.ts";
import { type Batch, readBatches } from "../../protocol/record-batch.ts";

/** Batches share a row up to this size. */
const ROW_BYTES = 16_384;

/** Consecutive batches of one epoch. */
export type BatchGroup = Omit<Batch, "timestampMs" | "recordCount">;

export interface LogRow extends BatchGroup {
  /** The position in bytes after the row. */
  readonly endPosition: number;
  /** A lower bound of the high watermark when the row was written; -1 if unknown. */
  readonly committedEndOffset: number;
}

/**
 * Groups batches into rows: batches of one epoch share a row. A control batch has its own row,
 * which an index finds.
 */
export function rowsOf(batches: readonly Batch[]): BatchGroup[] {
  const rows: Batch[][] = [];
  let row: Batch[] = [];
  let size = 0;
  for (const batch of batches) {
    const [first] = row;
    const fits =
      first?.control === false &&
      !batch.control &&
      batch.leaderEpoch === first.leaderEpoch &&
      size + batch.bytes.length <= ROW_BYTES;
    if (!fits) {
      row = [];
      rows.push(row);
      size = 0;
    }
    row.push(batch);
    size += batch.bytes.length;
  }
  return rows.map((group) => {
    const first = present(group[0], "a row has a batch");
    const { baseOffset, leaderEpoch, control } = first;
    const { lastOffset } = group.at(-1) ?? first;
    const bytes = concatBytes(group.map((batch) => batch.bytes));
    return { baseOffset, lastOffset, leaderEpoch, control, bytes };
  });
}

/** Covers the columns and the number of bytes. The batches have checksums of their own. */
export function rowChecksum(row: LogRow): number {
  return checksumOf([
    row.baseOffset,
    row.lastOffset,
    row.leaderEpoch,
    row.control ? 1 : 0,
    row.bytes.length,
    row.endPosition,
    row.committedEndOffset,
  ]);
}

/**
 * Verifies the columns of a row by their checksum; `batchesIn` verifies its bytes. Throws
 * DamageError.
 */
export function decodeRow(columns: Row): LogRow {
  const { bytes, control, checksum } = columns;
  const integer = (name: string): number => {
    if (Number.isSafeInteger(columns[name])) return columns[name] as number;
    throw new DamageError("log", `a row has an invalid ${name}`);
  };
  const baseOffset = integer("base_offset");
  const lastOffset = integer("last_offset");
  if (!(bytes instanceof Uint8Array) || (control !== 0 && control !== 1))
    throw rowDamage(baseOffset, "has a value of the wrong type");
  const row: LogRow = {
    baseOffset,
    lastOffset,
    leaderEpoch: integer("epoch"),
    control: control === 1,
    bytes,
    endPosition: integer("end_position"),
    committedEndOffset: integer("committed_end_offset"),
  };
  if (checksum !== rowChecksum(row)) throw rowDamage(baseOffset, "fails its checksum");
  return row;
}

/**
 * The batches of a row. Throws DamageError if they are damaged: a follower would reject them and
 * fetch them again forever (KAFKA-14104). Kafka's checksum does not cover the offset, length and
 * epoch of a batch, so they are compared with the row.
 */
export function batchesIn(row: LogRow): readonly Batch[] {
  const batches = attempt(() => [...readBatches(row.bytes)]);
  if (batches instanceof MalformedError) throw rowDamage(row.baseOffset, "has a damaged batch");
  let offset = row.baseOffset;
  let size = 0;
  for (const { baseOffset, lastOffset, leaderEpoch, control, bytes } of batches) {
    if (baseOffset !== offset || leaderEpoch !== row.leaderEpoch || control !== row.control) break;
    offset = lastOffset + 1;
    size += bytes.length;
  }
  if (size === 0 || size !== row.bytes.length || offset !== row.lastOffset + 1)
    throw rowDamage(row.baseOffset, "does not match its batches");
  return batches;
}

export function rowDamage(baseOffset: number, problem: string): DamageError {
  return new DamageError("log", `the row at offset ${baseOffset} ${problem}`);
}
