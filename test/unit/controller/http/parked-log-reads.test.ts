import { expect, test } from "vitest";
import type { Caller } from "../../../../src/controller/authorization/caller.ts";
import { ParkedLogReads } from "../../../../src/controller/http/parked-log-reads.ts";

function callerOf(principal: string, tokenId: string | null): Caller {
  return { kind: tokenId === null ? "anonymous-http" : "token", principal } as Caller;
}

const ALICE = callerOf("User:alice", "a");
const BOB = callerOf("User:bob", "b");
const ANONYMOUS = callerOf("User:ANONYMOUS", null);

function parkedReadsOf(...callers: readonly { readonly caller: Caller; readonly count: number }[]) {
  const reads = new ParkedLogReads();
  const request = {
    kind: "log",
    sender: null,
    form: "raw",
    fromOffset: 0,
    maxRecords: 1,
    maxWaitMs: 1,
  } as const;
  for (const { caller, count } of callers) {
    for (let i = 0; i < count; i++) reads.add({ request, caller, deadlineMs: i, reply: () => {} });
  }
  return reads;
}

test("One principal can park at most half of the log reads", () => {
  const reads = parkedReadsOf({ caller: BOB, count: 1 }, { caller: ALICE, count: 499 });
  expect(reads.limitReached(ALICE)).toBeNull();
  expect(reads.limitReached(BOB)).toBeNull();
  const full = parkedReadsOf({ caller: BOB, count: 1 }, { caller: ALICE, count: 500 });
  expect(full.limitReached(ALICE)).toBe(
    "The limit of 500 waiting log reads of User:alice is reached. Retry later, or read without waiting.",
  );
  expect(full.limitReached(BOB)).toBeNull();
});

test("Callers without an access token can park log reads up to the total limit", () => {
  expect(parkedReadsOf({ caller: ANONYMOUS, count: 999 }).limitReached(ANONYMOUS)).toBeNull();
  const full = parkedReadsOf({ caller: ANONYMOUS, count: 1000 });
  const message =
    "The limit of 1000 waiting log reads is reached. Retry later, or read without waiting.";
  expect(full.limitReached(ANONYMOUS)).toBe(message);
  expect(full.limitReached(ALICE)).toBe(message);
});

test("Parked log reads past their deadline are taken in order of arrival and free their places", () => {
  const reads = parkedReadsOf({ caller: ALICE, count: 500 });
  expect(reads.nextDeadlineMs()).toBe(0);
  const due = reads.take(0, 1);
  expect(due.map(({ deadlineMs }) => deadlineMs)).toEqual([0, 1]);
  expect(reads.limitReached(ALICE)).toBeNull();
  expect(reads.nextDeadlineMs()).toBe(2);
  expect(reads.take(0, 1)).toEqual([]);
  expect(reads.take(1, 0)).toHaveLength(498);
  expect(reads.nextDeadlineMs()).toBe(Number.POSITIVE_INFINITY);
});

test("Parked log reads of a later offset stay parked, and a read that is parked again counts once", () => {
  const reads = parkedReadsOf({ caller: ALICE, count: 499 });
  const [one] = reads.take(0, 0);
  if (one === undefined) throw new Error("no read is due");
  reads.add({ ...one, request: { ...one.request, fromOffset: 5 }, deadlineMs: 1000 });
  expect(reads.take(5, -1)).toHaveLength(498);
  expect(reads.limitReached(ALICE)).toBeNull();
  expect([reads.take(5, 999), reads.nextDeadlineMs()]).toEqual([[], 1000]);
  expect(reads.take(6, 0).map(({ request }) => request.fromOffset)).toEqual([5]);
});

test("All parked log reads can be taken at once", () => {
  const reads = parkedReadsOf({ caller: BOB, count: 1 }, { caller: ALICE, count: 500 });
  expect(reads.takeAll()).toHaveLength(501);
  expect(reads.takeAll()).toEqual([]);
  expect(reads.limitReached(ALICE)).toBeNull();
  expect(reads.nextDeadlineMs()).toBe(Number.POSITIVE_INFINITY);
});
