/** Which log reads share a call, and when their replies are delivered. */

import { beforeEach, expect, test } from "vitest";
import { LogReadCoalescer } from "../../../workers/gateway/transport/log-read-coalescer.ts";

interface Wait {
  readonly ms: number;
  readonly end: () => void;
}

let nowMs: number;
let waits: Wait[];
let background: Promise<unknown>[];
let calls: {
  readonly lines: readonly string[];
  readonly call: PromiseWithResolvers<readonly string[]>;
}[];
let coalescer: LogReadCoalescer<string, string>;

beforeEach(() => {
  nowMs = 1000;
  waits = [];
  background = [];
  calls = [];
  coalescer = new LogReadCoalescer({
    nowMs: () => nowMs,
    waitUntil: (work) => background.push(work),
    wait: (ms) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      waits.push({ ms, end: resolve });
      return promise;
    },
    send: (lines) => {
      const call = Promise.withResolvers<readonly string[]>();
      calls.push({ lines, call });
      return call.promise;
    },
  });
});

/** Runs all work that waits for no timer and no call. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

async function endWaits(): Promise<void> {
  for (const wait of waits.splice(0)) wait.end();
  await settled();
}

function read(query: string, sender: string): Promise<string> {
  return coalescer.read(query, `${sender} ${query}`);
}

async function answer(index: number): Promise<void> {
  const { lines = [], call } = calls[index] ?? {};
  call?.resolve(lines.map((line) => `${line}!`));
  await settled();
}

/** The indexes of the reads that have got their replies. */
async function answeredOf(reads: readonly Promise<string>[]): Promise<readonly number[]> {
  const answered: number[] = [];
  reads.forEach((one, index) => void one.then(() => answered.push(index)));
  await settled();
  return answered;
}

test("Log reads with the same query within a millisecond share a call, and each gets its own reply", async () => {
  const reads = [read("x", "a"), read("y", "b"), read("x", "c")];
  await settled();
  expect([calls, waits.map(({ ms }) => ms), background.length]).toEqual([[], [1, 1], 2]);
  await endWaits();
  expect(calls.map(({ lines }) => lines)).toEqual([["a x", "c x"], ["b y"]]);
  // A later read is not part of the calls in flight.
  const late = read("x", "d");
  await answer(0);
  expect(await answeredOf(reads)).toEqual([0, 2]);
  expect([await reads[0], await reads[2]]).toEqual(["a x!", "c x!"]);
  await endWaits();
  expect(calls[2]?.lines).toEqual(["d x"]);
  await answer(2);
  await answer(1);
  expect([await late, await reads[1]]).toEqual(["d x!", "b y!"]);
});

test("A call carries at most 64 log reads", async () => {
  const reads = Array.from({ length: 130 }, (_, index) => read("x", `r${index}`));
  await endWaits();
  expect(calls.map(({ lines }) => lines.length)).toEqual([64, 64, 2]);
  expect(background).toHaveLength(3);
  for (const index of [0, 1, 2]) await answer(index);
  await endWaits();
  expect(await Promise.all(reads)).toEqual(reads.map((_, index) => `r${index} x!`));
});

test("A failed call rejects its own log reads only", async () => {
  const reads = Promise.allSettled([read("x", "a"), read("y", "b")]);
  await endWaits();
  calls[0]?.call.reject(new Error("lost"));
  await answer(1);
  expect(await reads).toEqual([
    { status: "rejected", reason: new Error("lost") },
    { status: "fulfilled", value: "b y!" },
  ]);
  await Promise.all(background);
});

test("Log reads whose replies exceeded the size of a response are sent again", async () => {
  const reads = [read("x", "a"), read("x", "b")];
  await endWaits();
  calls[0]?.call.resolve(["a x!"]);
  await settled();
  expect(calls[1]?.lines).toEqual(["b x"]);
  await answer(1);
  await endWaits();
  expect(await Promise.all(reads)).toEqual(["a x!", "b x!"]);
});
