/** Offsets and epochs that contradict time or each other must be detected. */

import { expect, test } from "vitest";
import type { Request } from "./exchanges.ts";
import { offsetViolations } from "./offset-violations.ts";

/** Checks responses that were received one after another. */
function check(...responses: readonly [Request, offset: number, epoch: number][]): string[] {
  return offsetViolations(
    responses.map(([request, offset, epoch], index) => ({
      client: 0,
      patienceMs: 1,
      request,
      attempts: [],
      answer: { status: 200, etag: null, offsetAndEpoch: { offset, epoch } },
      invokedAt: 10 * index,
      endedAt: 10 * index + 1,
    })),
  );
}

const read = (path: string): Request => ({ method: "GET", path, key: null });
const reset = (key: string | null): Request => ({ method: "DELETE", path: "/configs/a", key });

test("offsets and epochs that do not decrease are no violation", () => {
  expect(check([read("/a"), 5, 1], [read("/b"), 5, 1], [read("/c"), 7, 2])).toEqual([]);
});

test("a response with a lower offset than an earlier response is a violation", () => {
  expect(check([read("/a"), 9, 1], [read("/b"), 8, 1])).toEqual([
    expect.stringContaining("GET /b (200) of client 0 (10 to 11) at offset 8 was invoked after"),
  ]);
});

test("responses with two epochs at one offset, or with decreasing epochs, are violations", () => {
  expect(check([read("/a"), 8, 1], [read("/b"), 8, 2], [read("/c"), 9, 1])).toEqual([
    "GET /b (200) has offset 8 in epoch 2, another response has offset 8 in epoch 1",
    "GET /c (200) has offset 9 in epoch 1, another response has offset 8 in epoch 2",
  ]);
});

test("only a reset without a key may have the offset of another write", () => {
  expect(check([reset("k1"), 8, 1], [reset(null), 8, 1])).toEqual([]);
  expect(check([reset("k1"), 8, 1], [reset("k2"), 8, 1])).toEqual([
    expect.stringContaining("Two writes are at 8"),
  ]);
});
