/**
 * Must report a key that is applied twice, removed too early or answered with different responses.
 */

import { beforeEach, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { APIS } from "../../../../src/protocol/apis.ts";
import { decode, encode } from "../../../../src/protocol/codec.ts";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { broken, committed, record, TOPIC_A, TOPIC_B } from "../histories.ts";
import { Idempotency } from "./idempotency.ts";

const { response, key: apiKey } = APIS.deleteTopics;
const apiVersion = response.maxVersion;
const FINGERPRINT = new Uint8Array(32).fill(1);
const OTHER_FINGERPRINT = new Uint8Array(32).fill(2);

let invariant: Idempotency;

function bodyOf(topicId: string, errorCode = 0): unknown {
  const body = { responses: [{ name: "orders", topicId, errorCode }] };
  return decode(response, apiVersion, encode(response, apiVersion, body));
}

function answer(
  key: string,
  dueMs: number,
  { principal = "User:a", fingerprint = FINGERPRINT, errorCode = 0 } = {},
): NewRecord {
  return record("rememberedAnswer", {
    principal,
    key,
    fingerprint,
    apiKey,
    apiVersion,
    answer: encode(response, apiVersion, bodyOf(TOPIC_A, errorCode) as never),
    expirationTimestamp: BigInt(dueMs),
  });
}

const change = record("removeTopic", { topicId: TOPIC_A });

function forget(throughMs: number, maxAnswers = 1000): NewRecord {
  return record("forgetAnswers", { throughTimestamp: BigInt(throughMs), maxAnswers });
}

function commit(timestampMs: number, ...records: readonly NewRecord[]): void {
  invariant.onCommitted(committed(records, { timestampMs }));
}

/** The change and its stored response are two records at offsets 0 and 1. */
function respond(
  topicId: string,
  replayed: boolean,
  { fingerprint = FINGERPRINT, offset = 1, epoch = 1, errorCode = 0 } = {},
): void {
  const body = bodyOf(topicId, errorCode);
  invariant.onIdempotentResponse({
    key: "k",
    fingerprint,
    body,
    offset,
    epoch,
    replayed,
    isSuccess: errorCode === 0,
  });
}

/** A change with key "k" was made at 1000 ms, and its stored response expires at 2000 ms. */
beforeEach(() => {
  invariant = new Idempotency();
  commit(1000, change, answer("k", 2000));
});

test("an idempotency key may be reused after its response expires, and by other principals before that", () => {
  commit(1500, change, answer("l", 2000));
  commit(1500, change, answer("k", 2000, { principal: "User:b" }));
  commit(2000, change, forget(2000), answer("k", 3000));
  commit(2500, forget(2500));
  commit(3000, change, answer("k", 4000));
});

test("the stored response may be returned any number of times, and other responses to requests that changed nothing", () => {
  respond(TOPIC_A, false);
  respond(TOPIC_A, true);
  respond(TOPIC_B, false, { fingerprint: OTHER_FINGERPRINT });
});

test("a second change with the same idempotency key before the response expires is reported", () => {
  expect(broken(() => commit(1999, change, answer("k", 5000)))).toEqual([
    "idempotency",
    "a second change with key k at 1999 ms, before 2000 ms",
  ]);
});

test("a response may be stored again with another expiration, but only with its origin", () => {
  const again = (offset: bigint) => {
    const { type, data } = answer("k", 1800);
    return { type, version: 1, data: { ...data, offset, epoch: 1 } } as NewRecord;
  };
  commit(1500, again(1n));
  expect(broken(() => commit(1500, again(2n)))[1]).toBe(
    "another response is stored again for key k",
  );
});

test("a stored success of DeleteTopics in a batch without a change is reported", () => {
  expect(broken(() => commit(1500, forget(1500), answer("l", 2000)))).toEqual([
    "idempotency",
    "the response for key l at offset 0 has no change",
  ]);
});

test("the response to CreateAcls may be stored without a change", () => {
  const { key, response: schema } = APIS.createAcls;
  const stored = record("rememberedAnswer", {
    principal: "User:a",
    key: "l",
    fingerprint: FINGERPRINT,
    apiKey: key,
    apiVersion: schema.maxVersion,
    answer: encode(schema, schema.maxVersion, { results: [{}] }),
    expirationTimestamp: 2000n,
  });
  expect(() => commit(1500, stored)).not.toThrow();
});

test("a request that is executed again after a success without a change is reported", () => {
  const other = { fingerprint: OTHER_FINGERPRINT };
  respond(TOPIC_A, false, { ...other, offset: 0 });
  expect(broken(() => commit(2000, change, answer("k", 3000, other)))).toEqual([
    "idempotency",
    "key k succeeded at offset 0 and is executed again at 1",
  ]);
});

test("a final refusal that is not stored is reported", () => {
  const refused = { fingerprint: OTHER_FINGERPRINT, errorCode: ErrorCode.UNKNOWN_TOPIC_ID };
  expect(broken(() => respond(TOPIC_A, false, refused))[1]).toBe(
    "the refusal for key k is not stored",
  );
});

test("only another request may replace a stored refusal", () => {
  commit(1000, answer("l", 2000, { errorCode: ErrorCode.UNKNOWN_TOPIC_ID }));
  const again = () => commit(1500, change, answer("l", 3000));
  expect(broken(again)[1]).toContain("a second change with key l");
  commit(1500, change, answer("l", 3000, { fingerprint: OTHER_FINGERPRINT }));
  expect(broken(again)[1]).toContain("a second change with key l");
});

test("a request may be executed again after a temporary refusal", () => {
  const other = { fingerprint: OTHER_FINGERPRINT };
  respond(TOPIC_A, false, { ...other, errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED });
  expect(() => commit(2000, change, answer("k", 3000, other))).not.toThrow();
});

test("the removal of stored responses before they expire is reported", () => {
  expect(broken(() => commit(1500, forget(1501)))).toEqual([
    "idempotency",
    "responses that expire up to 1501 are removed at 1500",
  ]);
});

test("a stored response stays valid when ForgetAnswers is limited to fewer responses", () => {
  commit(1000, change, answer("first", 1500));
  commit(2000, change, forget(2000, 1));
  commit(1600, change, answer("first", 3000));
  expect(broken(() => commit(1999, change, answer("k", 5000)))[1]).toBe(
    "a second change with key k at 1999 ms, before 2000 ms",
  );
});

test("a response that differs from the stored one is reported, whether marked as replayed or not", () => {
  for (const replayed of [true, false]) {
    const [name, fact] = broken(() => respond(TOPIC_B, replayed));
    expect(name).toBe("idempotency");
    expect(fact).toContain(TOPIC_B);
    expect(fact).toContain(
      `stored is {"throttleTimeMs":0,"responses":[{"name":"orders","topicId":"${TOPIC_A}"`,
    );
  }
});

test.each([
  ["offset", { offset: 2 }, "at 2 in epoch 1"],
  ["epoch", { epoch: 2 }, "at 1 in epoch 2"],
])("a replayed response with another %s than that of the change is reported", (_, place, text) => {
  const [name, fact] = broken(() => respond(TOPIC_A, true, place));
  expect(name).toBe("idempotency");
  expect(fact).toContain(`${text}, stored is`);
  expect(fact).toMatch(/at 1 in epoch 1$/);
});

test("a replayed response that is not committed, or that belongs to another request, is reported", () => {
  expect(broken(() => respond(TOPIC_A, true, { fingerprint: OTHER_FINGERPRINT }))).toEqual([
    "idempotency",
    "key k gets a response that is not in the log",
  ]);
});
