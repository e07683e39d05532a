import { expect, test } from "vitest";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import type { ReadResult } from "../../../src/controller/requests/gateway-calls/reads/read-table.ts";
import { repliesOfCall } from "../../../workers/bindings/batched-reads.ts";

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
