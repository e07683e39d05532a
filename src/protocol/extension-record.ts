/**
 * Extension records: record types that Kafka does not have. Each is stored in a tagged field of a
 * NoOpRecord. Readers skip unknown tagged fields (KIP-482), and a NoOpRecord changes nothing
 * (KIP-835), so brokers can read a log with extension records. They are replicated and truncated
 * with the other records of their batch.
 */

import { ByteReader } from "../base/byte-reader.ts";
import { ByteWriter } from "../base/byte-writer.ts";
import { MalformedError, NewerFormatError } from "../base/malformed-error.ts";
import { decodeFrom, encodeInto } from "./codec.ts";
import { brokerMaintenanceRecord } from "./records/brokers.ts";
import { forgetAnswersRecord, rememberedAnswerRecord } from "./records/idempotency.ts";
import { keptPropertiesRecord } from "./records/kept-properties.ts";
import { logGapRecord } from "./records/log-gap.ts";
import { operationRecord, operationTargetsRecord } from "./records/operations.ts";
import {
  removeTopicPolicyRecord,
  topicExemptionRecord,
  topicPolicyRecord,
} from "./records/policies.ts";
import { accessTokenRecord, removeAccessTokenRecord } from "./records/security.ts";
import { bytes, type Decoded, type Init, type Schema, schema } from "./schema/schema.ts";

/** Keys and schemas are frozen: see "Change a stored format" in CONTRIBUTING.md. */
export const EXTENSION_RECORDS = {
  accessToken: { key: 1, schema: accessTokenRecord },
  removeAccessToken: { key: 2, schema: removeAccessTokenRecord },
  rememberedAnswer: { key: 3, schema: rememberedAnswerRecord },
  forgetAnswers: { key: 4, schema: forgetAnswersRecord },
  operation: { key: 5, schema: operationRecord },
  operationTargets: { key: 6, schema: operationTargetsRecord },
  brokerMaintenance: { key: 10, schema: brokerMaintenanceRecord },
  topicPolicy: { key: 11, schema: topicPolicyRecord },
  removeTopicPolicy: { key: 12, schema: removeTopicPolicyRecord },
  topicExemption: { key: 13, schema: topicExemptionRecord },
  logGap: { key: 14, schema: logGapRecord },
  keptProperties: { key: 15, schema: keptPropertiesRecord },
} as const;

interface ExtensionType {
  readonly key: number;
  readonly schema: Schema;
}

export type ExtensionRecordName = keyof typeof EXTENSION_RECORDS;

export type NewExtensionRecord = {
  [N in ExtensionRecordName]: {
    readonly type: N;
    readonly version: number;
    readonly data: Init<(typeof EXTENSION_RECORDS)[N]["schema"]>;
  };
}[ExtensionRecordName];

export type ExtensionRecord = {
  [N in ExtensionRecordName]: {
    readonly type: N;
    readonly version: number;
    readonly data: Decoded<(typeof EXTENSION_RECORDS)[N]["schema"]>;
  };
}[ExtensionRecordName];

/** NoOpRecord with the field for an extension record. Its tag is far above those of Kafka. */
export const carrierRecord = schema("NoOpRecord", "0", "0+", {
  own: bytes("0+", { nullable: "0+", tag: 1000, default: null }),
  /** Builds without this tag skip the record, whereas an unknown key in `own` stops them. */
  skippable: bytes("0+", { nullable: "0+", tag: 1200, default: null }),
});

const BY_KEY: ReadonlyMap<number, ExtensionRecordName> = new Map(
  Object.entries(EXTENSION_RECORDS).map(([name, { key }]) => [key, name as ExtensionRecordName]),
);

export function isExtensionRecord(record: { readonly type: string }): record is NewExtensionRecord {
  return Object.hasOwn(EXTENSION_RECORDS, record.type);
}

/** Encodes the content of the tagged field: key, version, body. */
export function encodeExtensionRecord({ type, version, data }: NewExtensionRecord): Uint8Array {
  const writer = new ByteWriter(128);
  const { key, schema }: ExtensionType = EXTENSION_RECORDS[type];
  writer.uvarint(key);
  writer.uvarint(version);
  encodeInto(writer, schema, version, data as never);
  return writer.finish();
}

/**
 * Decodes the content of the tagged field. Throws MalformedError if it is invalid, and
 * NewerFormatError if it is unknown.
 */
export function decodeExtensionRecord(value: Uint8Array): ExtensionRecord {
  const reader = new ByteReader(value);
  const key = reader.uvarint();
  const type = BY_KEY.get(key);
  if (type === undefined) throw new NewerFormatError(`an extension record with key ${key}`);
  const version = reader.uvarint();
  const { schema }: ExtensionType = EXTENSION_RECORDS[type];
  if (version > schema.maxVersion)
    throw new NewerFormatError(`version ${version} of ${schema.name}`);
  const data = decodeFrom(reader, schema, version);
  if (reader.remaining > 0) {
    throw new MalformedError(`${reader.remaining} bytes follow a ${type} record`);
  }
  return { type, version, data } as ExtensionRecord;
}
