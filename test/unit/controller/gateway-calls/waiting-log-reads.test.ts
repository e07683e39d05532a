import { expect, test } from "vitest";
import type { Caller } from "../../../../src/controller/requests/authorization/caller.ts";
import { WaitingLogReads } from "../../../../src/controller/requests/reads/waiting-log-reads.ts";
import { WaitingRoom } from "../../../../src/controller/requests/reads/waiting-room.ts";
import { requestMemoryBytes } from "../../../../src/limits/memory-budget.ts";
import { MemoryPool } from "../../../../src/limits/memory-pool.ts";

const REQUEST = {
  kind: "log",
  sender: null,
  form: "raw",
  fromOffset: 0,
  maxRecords: 1,
  maxWaitMs: 1,
} as const;

/**
 * With memory for 16 reads. `add` returns how many of its reads wait; their deadlines are 0,
 * 1, 2 and so on.
 */
function waitingReads() {
  const reads = new WaitingLogReads(
    new WaitingRoom(1000, new MemoryPool({ maxBytes: 16 * requestMemoryBytes(REQUEST) })),
  );
  const add = (principal: string, length: number, fromOffset = 0): number => {
    const read = {
      request: { ...REQUEST, fromOffset },
      caller: { principal } as Caller,
      reply() {},
    };
    return Array.from({ length }).filter((_, deadlineMs) => reads.add({ ...read, deadlineMs }))
      .length;
  };
  return { reads, add };
}

test("The waiting log reads of a principal can use three quarters of the memory that others leave free", () => {
  const { add } = waitingReads();
  expect(["a", "b", "c", "d"].map((principal) => add(principal, 20))).toEqual([12, 3, 1, 0]);
});

test("Waiting log reads past their deadline are taken in order of arrival and free their memory", () => {
  const { reads, add } = waitingReads();
  add("a", 12);
  expect(reads.nextDeadlineMs()).toBe(0);
  expect(reads.take(0, 1).map(({ deadlineMs }) => deadlineMs)).toEqual([0, 1]);
  expect([reads.take(0, 1), reads.nextDeadlineMs(), add("a", 20)]).toEqual([[], 2, 2]);
});

test("Waiting log reads of a later offset keep waiting", () => {
  const { reads, add } = waitingReads();
  add("a", 3);
  add("a", 1, 5);
  expect(reads.take(5, -1)).toHaveLength(3);
  expect(reads.take(6, -1).map(({ request }) => request.fromOffset)).toEqual([5]);
});

test("All waiting log reads can be taken at once", () => {
  const { reads, add } = waitingReads();
  add("a", 12);
  expect(reads.takeAll()).toHaveLength(12);
  expect([reads.takeAll(), reads.nextDeadlineMs()]).toEqual([[], Number.POSITIVE_INFINITY]);
  expect(add("a", 20)).toBe(12);
});
