/** The share of the thread that large responses get. */

import { expect, test } from "vitest";
import type { LimitName } from "../../../../src/limits/limit-counts.ts";
import { RequestState } from "../../../../workers/gateway/quorum/request-state.ts";
import {
  MAX_READING,
  MAX_WAITING,
  ResponsePace,
} from "../../../../workers/gateway/quorum/response-pace.ts";

const PAGE = { topics: Array(20).fill({ configs: Array(20).fill(0) }) };

/** A pace after a response to "large" that has taken `costMs`. Its timers are noted in `delaysMs`, and never expire. */
function paceAfter(costMs: number, result: object = PAGE) {
  const clock = { nowMs: 1000 + costMs };
  const counts = { "request-rate": 0 } as Record<LimitName, number>;
  const delaysMs: number[] = [];
  const after = (delayMs: number) => {
    delaysMs.push(delayMs);
    return () => {};
  };
  const pace = new ResponsePace({ nowMs: () => clock.nowMs, after }, counts);
  pace.onResponse("large", result, 1000);
  return { pace, clock, counts, delaysMs };
}

test("after a large response its client waits for as long as it has taken, and other clients do not", async () => {
  const { pace, delaysMs } = paceAfter(30);
  await pace.awaitTurn("other");
  void pace.awaitTurn("large");
  expect(delaysMs).toEqual([30]);
});

test("a fast response, a pause during a small one, and a clock that is set back delay no client", () => {
  const setBack = paceAfter(30);
  setBack.clock.nowMs -= 900;
  for (const { pace, delaysMs } of [paceAfter(2), paceAfter(30, { topics: [1] }), setBack]) {
    void pace.awaitTurn("large");
    expect(delaysMs).toEqual([]);
  }
});

test("too many waiting results are refused", async () => {
  const { pace, counts } = paceAfter(30);
  for (let i = 0; i < MAX_WAITING; i++) void pace.awaitTurn("large");
  await expect(pace.awaitTurn("large")).rejects.toMatchObject({ status: 429 });
  expect(counts["request-rate"]).toBe(1);
});

test("a client reads a few pages at a time, and the reads of requests that were dropped expire", () => {
  const { pace, clock } = paceAfter(0);
  let readCount = 0;
  const read = (client: string) => void pace.readPage(client, () => new Promise(() => readCount++));
  for (let i = 0; i < 2 * MAX_READING; i++) read("a");
  read("b");
  expect(readCount).toBe(MAX_READING + 1);
  clock.nowMs += 6000;
  read("a");
  expect(readCount).toBe(MAX_READING + 2);
});

test("a response with few items and long texts is large", () => {
  const { pace, delaysMs } = paceAfter(30, { records: [{ value: "\x01".repeat(32_000) }] });
  void pace.awaitTurn("large");
  expect(delaysMs).toEqual([30]);
});

test("a token id in one cluster does not take the turns of the same id in another", () => {
  const clients = ["/clusters/a", "/clusters/b"].map((basePath) => {
    const identity = { credentials: { tokenId: "same" } };
    return Object.assign(new RequestState(), { basePath, identity }).client;
  });
  expect(clients).toEqual(["/clusters/a/same", "/clusters/b/same"]);
});
