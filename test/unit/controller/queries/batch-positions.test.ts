/** The cache of the positions of large batches. */

import { expect, test, vi } from "vitest";
import { positionAt } from "../../../../src/controller/requests/reads/queries/batch-positions.ts";

test("a large batch is loaded once for all its offsets, and is not found after the log is cleaned", () => {
  const range = { baseOffset: 10, lastOffset: 19, timestampMs: 5 };
  const batch = {
    ...range,
    leaderEpoch: 2,
    control: false,
    recordCount: 10,
    bytes: new Uint8Array(100_000),
  };
  const log = { startOffset: 10, batchAt: vi.fn((offset: number) => (offset < 20 ? batch : null)) };
  const position = { ...range, epoch: 2 };
  expect([15, 10, 19, 20].map((offset) => positionAt(log, offset))).toEqual([
    position,
    position,
    position,
    null,
  ]);
  expect(log.batchAt.mock.calls).toEqual([[15], [20]]);
  log.startOffset = 20;
  expect(positionAt(log, 19)).toBe(null);
});
