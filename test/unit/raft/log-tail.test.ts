/** Compares the cached tail of a log with the whole log. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { concatBytes } from "../../../src/base/concat-bytes.ts";
import { type Batch, readBatch } from "../../../src/protocol/record-batch.ts";
import { LogTail } from "../../../src/raft/storage/log-tail.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import { dataBatch } from "./lone-replica.ts";

const BATCH_BYTES = dataBatch(0, 1).length;

function batchAt(offset: number): Batch {
  return readBatch(dataBatch(offset, 1))!;
}

test("LogTail.read returns the same batches as the log, or null before its first batch", async () => {
  const count = fc.integer({ min: 1, max: 20 });
  const read = fc.record({ from: count, maxBatches: count, end: count });
  await fc.assert(
    fc.property(count, count, read, (batches, kept, { from, maxBatches, end }) => {
      const tail = new LogTail(kept * BATCH_BYTES);
      const log = new MemoryLog();
      for (let offset = 0; offset < batches; offset++) {
        tail.append(batchAt(offset));
        log.append(batchAt(offset));
      }
      const fromOffset = from % batches;
      const maxBytes = maxBatches * BATCH_BYTES;
      const found = tail.read(fromOffset, maxBytes, end);
      if (fromOffset < batches - kept) expect(found).toBeNull();
      else expect(concatBytes(found!)).toEqual(log.read(fromOffset, maxBytes, end));
    }),
  );
});

test("LogTail.read returns null after clear", () => {
  const tail = new LogTail();
  tail.append(batchAt(0));
  tail.clear();
  expect(tail.read(0, 1000, 1)).toBeNull();
});
