/** The batches with which an export hands a log to other voters. */

import { expect, test } from "vitest";
import { takeoverBatches } from "../../../../src/controller/migration/restore/takeover.ts";
import { decodeRecord } from "../../../../src/protocol/metadata-record.ts";
import { readRecords } from "../../../../src/protocol/record-batch.ts";
import { holdRecord } from "../../../../src/state/partitions/min-isr-hold.ts";
import { uuid } from "../../state/cluster-state.ts";

test("every hold is ended before the new voters, also if they outnumber the padding", () => {
  const releases = Array.from({ length: 1001 }, (_, index) => holdRecord(`topic-${index}`, null));
  const origin = { snapshotId: { endOffset: 50, epoch: 1 }, epoch: 2, timestampMs: 0 };
  const voters = [{ id: 7, directoryId: uuid(7), host: "a", port: 1 }];
  const [first, second] = takeoverBatches(origin, voters, releases);
  expect(readRecords(first!).map(({ value }) => decodeRecord(value))).toEqual(releases);
  expect(second?.baseOffset).toBe(1051);
});
