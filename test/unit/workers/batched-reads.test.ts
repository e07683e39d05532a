import { expect, test } from "vitest";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import type { ReadResult } from "../../../src/controller/requests/reads/read-table.ts";
import {
  type CoalescedRead,
  repliesOfCall,
  sharedQueryOf,
} from "../../../workers/bindings/batched-reads.ts";

const CHARACTERS = 100;

function newResult(): ReadResult {
  return { what: "brokers", brokers: [] };
}

function replyWith(result: ReadResult, offset = 5, epoch = 1): ApiReply {
  return { kind: "result", result, json: "x".repeat(CHARACTERS), offset, epoch };
}

test("replies with the same result, offset and epoch are transferred as one object", () => {
  const result = newResult();
  const replies = [
    replyWith(result),
    replyWith(result, 6),
    replyWith(result, 5, 2),
    replyWith(newResult()),
    replyWith(result),
  ];
  const received = structuredClone(repliesOfCall(replies));
  expect(received).toEqual(replies);
  expect(received.map((reply) => received.indexOf(reply))).toEqual([0, 1, 2, 3, 0]);
});

test("replies beyond the size of a call are omitted, except for the first", () => {
  const result = newResult();
  const replies = [result, result, newResult(), newResult()].map((one) => replyWith(one));
  const limits = [0, 2 * CHARACTERS - 1, 2 * CHARACTERS, 3 * CHARACTERS];
  expect(limits.map((limit) => repliesOfCall(replies, limit).length)).toEqual([2, 2, 3, 4]);
});

test("in a shared call, each watch and feed keeps its own events or refusal", () => {
  const watched = (position: string, ...bytes: number[]) =>
    ({ kind: "watched", position, events: Uint8Array.from(bytes), offset: 5, epoch: 1 }) as const;
  const replies: ApiReply[] = [
    watched("5", 1),
    watched("5.1", 2),
    watched("5"),
    { kind: "refused", error: "CLUSTER_AUTHORIZATION_FAILED", message: "Denied." },
    { kind: "refused", error: "THROTTLING_QUOTA_EXCEEDED", message: "Too fast." },
  ];
  expect(repliesOfCall(replies)).toEqual(replies);
});

test("watches share a call only if they have the same token, topics and position", () => {
  const senderOf = (tokenId: string, requestId: string) => ({
    requestId,
    host: "127.0.0.1",
    credentials: { tokenId, secretHash: Uint8Array.of(1) },
  });
  const first = {
    kind: "watch",
    sender: senderOf("alice", "1"),
    filter: { brokerId: null, topics: ["a"] },
    position: "5",
    maxWaitMs: 1000,
  } satisfies CoalescedRead;
  const isShared = (change: Partial<typeof first>) =>
    sharedQueryOf({ ...first, ...change }) === sharedQueryOf(first);
  expect([
    isShared({ sender: senderOf("alice", "2") }),
    isShared({ sender: senderOf("bob", "2") }),
    isShared({ filter: { brokerId: null, topics: ["b"] } }),
    isShared({ position: "4" }),
  ]).toEqual([true, false, false, false]);
});
