/** When a follower counts as caught up with the committed log, and for how long. */

import { beforeEach, expect, test } from "vitest";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";
import { beginEpoch, dataBatch, fetchResponse, LoneReplica } from "./lone-replica.ts";

const { fetchTimeoutMs } = DEFAULT_TIMING;
const LEADER = { id: 2, epoch: 1 };

let lone: LoneReplica;

beforeEach(() => {
  lone = new LoneReplica(1, 3);
  lone.request("beginQuorumEpoch", 1, beginEpoch(LEADER.id, LEADER.epoch));
});

function isCaughtUp(): boolean {
  return lone.replica.isCaughtUp(lone.nowMs);
}

/** Responds to the fetch in flight, `afterMs` after it was sent. */
function answerFetch(partition: Parameters<typeof fetchResponse>[1], afterMs = 0): void {
  const fetch = lone.takeCalls().findLast(({ api }) => api === "fetch");
  if (fetch === undefined) throw new Error("no fetch is in flight");
  lone.advance(afterMs);
  lone.respond<"fetch">(fetch, fetchResponse(LEADER, partition));
}

test("isCaughtUp is false before the first response of the leader", () => {
  expect(isCaughtUp()).toBe(false);
  answerFetch({ highWatermark: -1n });
  expect(isCaughtUp()).toBe(false);
  answerFetch({ highWatermark: 0n });
  expect(isCaughtUp()).toBe(true);
});

test("isCaughtUp stays true for the fetch timeout after the last successful fetch was sent", () => {
  answerFetch({ highWatermark: 1n, records: dataBatch(0, 1) });
  lone.advance(fetchTimeoutMs);
  expect(lone.replica.role).toBe("prospective");
  expect(isCaughtUp()).toBe(true);
  lone.advance(1);
  expect(isCaughtUp()).toBe(false);
});

test("isCaughtUp counts the time from the request, not from the response", () => {
  answerFetch({ highWatermark: 0n }, 400);
  lone.advance(fetchTimeoutMs - 400);
  expect(isCaughtUp()).toBe(true);
  lone.advance(1);
  expect(isCaughtUp()).toBe(false);
});

test("isCaughtUp is false while the follower lags behind the high watermark", () => {
  for (let offset = 0; offset < 3; offset++) {
    answerFetch({ highWatermark: 4n, records: dataBatch(offset, 1) });
    expect(isCaughtUp()).toBe(false);
  }
  answerFetch({ highWatermark: 4n, records: dataBatch(3, 1) });
  expect(isCaughtUp()).toBe(true);
});
