/** Packs the batches of the log into rows of the database, and unpacks them. */

import { assert, present } from "../../base/assert.ts";
import { concatBytes } from "../../base/concat-bytes.ts";
import { type Batch, readBatches } from "../../protocol/record-batch.ts";

/** Batches share a row up to this size. */
const ROW_BYTES = 16_384;

/** Groups batches into rows: batches of one epoch share a row. A control batch has its own row, which an index finds. */
export function rowsOf(batches: readonly Batch[]): Omit<Batch, "timestampMs" | "recordCount">[] {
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

/**
 * The batches of a row. Throws if they are damaged: a follower would reject them and fetch them again forever (KAFKA-14104).
 */
export function* batchesIn(row: Uint8Array): Generator<Batch> {
  let end = 0;
  for (const batch of readBatches(row)) {
    yield batch;
    end += batch.bytes.length;
  }
  assert(end === row.length, "a row holds whole batches");
}
