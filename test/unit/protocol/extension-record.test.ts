/** Extension records: their encoding, and how Kafka reads them. */

import { describe, expect, test } from "vitest";
import { ByteReader } from "../../../src/base/byte-reader.ts";
import { MalformedError, NewerFormatError } from "../../../src/base/malformed-error.ts";
import { decode, encode } from "../../../src/protocol/codec.ts";
import {
  carrierRecord,
  decodeExtensionRecord,
  encodeExtensionRecord,
} from "../../../src/protocol/extension-record.ts";
import { decodeRecord, encodeRecord } from "../../../src/protocol/metadata-record.ts";
import { noOpRecord } from "../../../src/protocol/records/transactions.ts";
import { OWN_RECORDS_OF_EACH_TYPE as EACH } from "../../support/own-records.ts";

const BY_NAME = EACH.map((record) => [record.type, record] as const);

describe.each(BY_NAME)("%s", (type, record) => {
  test("decodes to the encoded extension record", () => {
    expect(decodeRecord(encodeRecord(record))).toEqual(record);
  });

  test("is a NoOpRecord with an unknown tagged field for Kafka", () => {
    const reader = new ByteReader(encodeRecord(record));
    const head = [reader.uvarint(), reader.uvarint(), reader.uvarint()];
    // The version of the frame, the type of a NoOpRecord, and its version (KIP-835).
    expect(head).toEqual([1, 20, 0]);
    const body = reader.take(reader.remaining);
    expect(decode(noOpRecord, 0, body)).toEqual({});
    // One tagged field: the tag of extension records, and the size.
    const tag = type === "keptProperties" ? 1200 : 1000;
    const fields = new ByteReader(body);
    const value = encodeExtensionRecord(record);
    expect([fields.uvarint(), fields.uvarint()]).toEqual([1, tag]);
    expect(fields.uvarint()).toBe(fields.remaining);
    expect(body.subarray(body.length - value.length)).toEqual(value);
  });

  test("is malformed as an extension record with missing or extra bytes", () => {
    const value = encodeExtensionRecord(record);
    expect(() => decodeExtensionRecord(Uint8Array.from([...value, 0]))).toThrow(
      new MalformedError(`1 bytes follow a ${type} record`),
    );
    expect(() => decodeExtensionRecord(value.subarray(0, -1))).toThrow(MalformedError);
  });
});

test("a NoOpRecord without an extension record decodes as a NoOpRecord", () => {
  const plain = encode(carrierRecord, 0, { own: null });
  expect(plain).toEqual(encode(noOpRecord, 0, {}));
  expect(decodeRecord(Uint8Array.from([1, 20, 0, ...plain]))).toEqual({
    type: "noOp",
    version: 0,
    data: {},
  });
});

const carried = (...own: number[]) => [
  1,
  20,
  0,
  ...encode(carrierRecord, 0, { own: Uint8Array.from(own) }),
];

test.each([
  ["an extension record with key 99", carried(99, 0)],
  ["version 9 of TopicPolicyRecord", carried(11, 9)],
  ["a metadata record of type 99", [1, 99, 0]],
  ["version 9 of TopicRecord", [1, 2, 9]],
  ["a record with frame version 2", [2, 2, 0]],
])("%s is reported as written by a newer build", (subject, bytes) => {
  expect(() => decodeRecord(Uint8Array.from(bytes))).toThrow(new NewerFormatError(subject));
});
