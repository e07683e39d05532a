import { expect, test } from "vitest";
import type { ApiReply, ApiRequest } from "../../../src/controller/api/api.ts";
import { jsonOfLog, jsonOfResult } from "../../../src/controller/api/result-json.ts";
import {
  encodeLogRead,
  encodeRead,
  encodeReplies,
  isTextLogRead,
  isTextRead,
  joinReads,
  ReadDecoder,
  ReplyDecoder,
  splitReplies,
} from "../../../workers/bindings/text-codec.ts";

type Read = Extract<ApiRequest, { readonly kind: "read" }>;

const READ: Read = {
  kind: "read",
  sender: { requestId: "r1", host: "192.0.2.1", credentials: null },
  read: { what: "topic", name: "caf\u00e9 \n\ud800", partitions: { from: 0, limit: 0 } },
  consistency: { kind: "committed" },
};

test.each<[string, Read]>([
  ["without credentials", READ],
  ["of the gateway itself", { ...READ, sender: null }],
  [
    "with an access token",
    {
      ...READ,
      sender: {
        requestId: "r2",
        host: "::1",
        credentials: { tokenId: "abcdefghijkl", secretHash: Uint8Array.of(0, 7, 128, 255) },
      },
    },
  ],
  [
    "at an offset",
    { ...READ, consistency: { kind: "min-offset", offset: 2 ** 40, anywhere: true } },
  ],
])(
  "A read %s is decoded as it was encoded, except that it does not wait for an offset",
  (_, read) => {
    expect(new ReadDecoder().decode(encodeRead(read))).toEqual([{ ...read, waits: false }]);
  },
);

test("Reads of one call are decoded in their order", () => {
  const reads = [READ, { ...READ, sender: null }, READ].map((read) => ({ ...read, waits: false }));
  expect(new ReadDecoder().decode(joinReads(reads.map(encodeRead)))).toEqual(reads);
});

test("Equal reads of different callers are parsed once", () => {
  const texts = new ReadDecoder();
  const other: Read = { ...READ, sender: { requestId: "r9", host: "::1", credentials: null } };
  const [first, second, own] = texts.decode(
    joinReads([READ, other, { ...READ, sender: null }].map(encodeRead)),
  ) as readonly Read[];
  expect([first?.sender, second?.sender, own?.sender]).toEqual([READ.sender, other.sender, null]);
  expect(second?.read).toBe(first?.read);
  expect(own?.read).toBe(first?.read);
});

test("The cache of parsed reads is cleared after a million characters", () => {
  const texts = new ReadDecoder();
  const readNamed = (name: string) =>
    readAgain(texts, { ...READ, read: { ...READ.read, name } as Read["read"] }).read;
  const first = readNamed("first");
  expect(readNamed("first")).toBe(first);
  for (const letter of ["a", "b"]) readNamed(letter.repeat(600_000));
  const again = readNamed("first");
  expect(again).toEqual(first);
  expect(again).not.toBe(first);
});

function readAgain(texts: ReadDecoder, read: Read): Read {
  return texts.decode(encodeRead(read))[0] as Read;
}

/** A decoded reply has the cache key of its content. */
function withKey(reply: ApiReply): ApiReply {
  if (reply.kind === "log") return { ...reply, json: jsonOfLog(reply) };
  return reply.kind === "result" ? { ...reply, json: jsonOfResult(reply) } : reply;
}

/** Encodes and decodes a reply. */
function roundTrip(replies: ReplyDecoder, reply: ApiReply): ApiReply {
  return replies.decode(encodeReplies([reply]));
}

const RESULT: Extract<ApiReply, { kind: "result" }> = {
  kind: "result",
  offset: 2 ** 40,
  epoch: 12,
  result: {
    what: "topic",
    topic: { topicId: "id" as never, name: "a b", partitionCount: 3 },
    partitions: [],
    more: true,
    replicationFactor: 3,
    etag: "e t",
    authorizedOperations: -1,
  },
};

test.each<ApiReply>([
  RESULT,
  { ...RESULT, offset: -1, epoch: 0 },
  { kind: "not-controller", leaderId: -1, epoch: 3 },
  { kind: "not-formatted" },
  { kind: "throttled", retryAfterMs: 12.5 },
  { kind: "refused", error: "REQUEST_TIMED_OUT", message: "{ 1 2" },
])("The reply $kind is decoded as it was encoded", (reply) => {
  expect(roundTrip(new ReplyDecoder(), reply)).toEqual(withKey(reply));
});

test("Equal results at different offsets are parsed once, and another result is not mistaken for them", () => {
  const replies = new ReplyDecoder();
  const resultOf = (reply: ApiReply): unknown => {
    const read = roundTrip(replies, reply);
    return read.kind === "result" ? read.result : null;
  };
  const first = resultOf(RESULT);
  expect(resultOf({ ...RESULT, offset: 9 })).toBe(first);
  const other = { ...RESULT, result: { ...RESULT.result, etag: "other" } } as ApiReply;
  expect(resultOf(other)).toMatchObject({ etag: "other" });
});

test("Replies of one call are decoded in their order, and equal results at the same offset are sent once", () => {
  const other: ApiReply = { ...RESULT, result: { ...RESULT.result } };
  const refused: ApiReply = { kind: "refused", error: "REQUEST_TIMED_OUT", message: "no\nanswer" };
  const later = { ...RESULT, offset: RESULT.offset + 1 };
  const sent = [RESULT, refused, RESULT, other, later, RESULT];
  const text = encodeReplies(sent);
  expect(text.split('"what":"topic"')).toHaveLength(1 + 3);
  const replies = new ReplyDecoder();
  expect(splitReplies(text).map((each) => replies.decode(each))).toEqual(sent.map(withKey));
});

test("Replies that exceed the maximum size are omitted, except for the first", () => {
  const other: ApiReply = { ...RESULT, result: { ...RESULT.result } };
  const sent = [RESULT, RESULT, other];
  const whole = encodeReplies(sent);
  expect(encodeReplies(sent, whole.length + 1)).toBe(whole);
  const replies = new ReplyDecoder();
  const cut = splitReplies(encodeReplies(sent, whole.length));
  expect(cut.map((each) => replies.decode(each))).toEqual([RESULT, RESULT].map(withKey));
  expect(splitReplies(encodeReplies(sent, 1)).map((each) => replies.decode(each))).toEqual([
    withKey(RESULT),
  ]);
});

test("The cache of parsed results is cleared after a million characters", () => {
  const replies = new ReplyDecoder();
  const topicNamed = (name: string): ApiReply =>
    ({ ...RESULT, result: { ...RESULT.result, topic: { name } } }) as ApiReply;
  const first = roundTrip(replies, RESULT);
  for (const letter of ["a", "b"]) roundTrip(replies, topicNamed(letter.repeat(600_000)));
  const again = roundTrip(replies, RESULT);
  expect(again).toEqual(first);
  expect("result" in again && "result" in first && again.result === first.result).toBe(false);
});

test("Changes, and reads whose results contain bytes, are not sent as text", () => {
  expect(isTextRead(READ)).toBe(true);
  const page = { after: null, limit: 1 };
  expect(isTextRead({ ...READ, read: { what: "delegation-tokens", owner: null, page } })).toBe(
    false,
  );
  expect(isTextRead({ kind: "status" })).toBe(false);
});

type Log = Extract<ApiRequest, { readonly kind: "log" }>;

const LOG: Log = {
  kind: "log",
  sender: { requestId: "r1", host: "192.0.2.1", credentials: null },
  form: "records",
  fromOffset: 2 ** 40,
  maxRecords: 500,
  maxWaitMs: 10_000,
  together: true,
  filter: { types: ["TOPIC_RECORD"], topic: "caf\u00e9 \n", brokerId: null },
};
const { filter: _, ...ALL_OF_LOG } = LOG;
const PART: Extract<ApiReply, { kind: "log" }> = {
  kind: "log",
  records: [
    {
      offset: 7,
      epoch: 1,
      timestampMs: 5,
      batchBaseOffset: 7,
      batchLastOffset: 8,
      control: false,
      type: "TOPIC_RECORD",
      version: 0,
      data: { name: "a\nb" },
    },
  ],
  raw: new Uint8Array(0),
  nextOffset: 9,
  logStartOffset: 0,
  highWatermark: 9,
  epoch: 1,
};

test("A log read is decoded as it was encoded, and equal log reads of different callers have the same query", () => {
  const credentials = { tokenId: "abcdefghijkl", secretHash: Uint8Array.of(0, 7, 128, 255) };
  const other: Log = { ...LOG, sender: { requestId: "r2", host: "::1", credentials } };
  const asked = [LOG, other, { ...LOG, sender: null }, { ...ALL_OF_LOG, fromOffset: 0 }];
  const texts = asked.map(encodeLogRead);
  expect(new ReadDecoder().decode(joinReads(texts.map(({ line }) => line)))).toEqual(asked);
  expect(new Set(texts.map((text) => text.query)).size).toBe(2);
  const twice = new ReadDecoder().decode(
    joinReads([other, other].map((log) => encodeLogRead(log).line)),
  );
  expect(twice[1]?.sender?.credentials).toBe(twice[0]?.sender?.credentials);
});

test("Only a log read of decoded records with `together` is sent as text", () => {
  expect(isTextLogRead(LOG)).toBe(true);
  expect(isTextLogRead({ ...LOG, together: false })).toBe(false);
  expect(isTextLogRead({ ...LOG, form: "raw" })).toBe(false);
  expect(isTextLogRead(READ)).toBe(false);
});

test("Equal replies to log reads are sent once per call and parsed once", () => {
  const refused: ApiReply = { kind: "refused", error: "THROTTLING_QUOTA_EXCEEDED", message: "no" };
  const other = { ...PART, nextOffset: 8 };
  const sent = [PART, refused, PART, other, PART];
  const text = encodeReplies(sent);
  expect(text.split("TOPIC_RECORD")).toHaveLength(1 + 2);
  const replies = new ReplyDecoder();
  const got = splitReplies(text).map((each) => replies.decode(each));
  expect(got).toEqual(sent.map(withKey));
  expect(got[2]).toBe(got[0]);
  expect(got[4]).toBe(got[0]);
  // Also in the next call.
  expect(replies.decode(encodeReplies([PART]))).toBe(got[0]);
});
