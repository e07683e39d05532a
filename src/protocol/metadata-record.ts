/**
 * The records of the metadata log: the 27 types of Kafka and the extension records. Encodes and
 * decodes them with their frame: frame version, type, version of the type, body.
 */

import { ByteReader } from "../base/byte-reader.ts";
import { encodeBytes } from "../base/byte-writer.ts";
import { MalformedError, NewerFormatError } from "../base/malformed-error.ts";
import { type BatchCause, type CauseRecord, causeCarrier } from "./batch-cause.ts";
import { decodeFrom, encodeInto } from "./codec.ts";
import {
  carrierRecord,
  decodeExtensionRecord,
  EXTENSION_RECORDS,
  type ExtensionRecord,
  type ExtensionRecordName,
  encodeExtensionRecord,
  isExtensionRecord,
  type NewExtensionRecord,
} from "./extension-record.ts";
import {
  brokerRegistrationChangeRecord,
  fenceBrokerRecord,
  producerIdsRecord,
  registerBrokerRecord,
  registerControllerRecord,
  unfenceBrokerRecord,
  unregisterBrokerRecord,
  unregisterControllerRecord,
} from "./records/brokers.ts";
import { clientQuotaRecord, configRecord, featureLevelRecord } from "./records/configs.ts";
import {
  accessControlEntryRecord,
  delegationTokenRecord,
  removeAccessControlEntryRecord,
  removeDelegationTokenRecord,
  removeUserScramCredentialRecord,
  userScramCredentialRecord,
} from "./records/security.ts";
import {
  clearElrRecord,
  partitionChangeRecord,
  partitionRecord,
  removeTopicRecord,
  topicRecord,
} from "./records/topics.ts";
import {
  abortTransactionRecord,
  beginTransactionRecord,
  endTransactionRecord,
  noOpRecord,
  zkMigrationStateRecord,
} from "./records/transactions.ts";
import type { Decoded, Init, Schema } from "./schema/schema.ts";

export const RECORDS = {
  registerBroker: { key: 0, schema: registerBrokerRecord },
  unregisterBroker: { key: 1, schema: unregisterBrokerRecord },
  topic: { key: 2, schema: topicRecord },
  partition: { key: 3, schema: partitionRecord },
  config: { key: 4, schema: configRecord },
  partitionChange: { key: 5, schema: partitionChangeRecord },
  fenceBroker: { key: 7, schema: fenceBrokerRecord },
  unfenceBroker: { key: 8, schema: unfenceBrokerRecord },
  removeTopic: { key: 9, schema: removeTopicRecord },
  delegationToken: { key: 10, schema: delegationTokenRecord },
  userScramCredential: { key: 11, schema: userScramCredentialRecord },
  featureLevel: { key: 12, schema: featureLevelRecord },
  clientQuota: { key: 14, schema: clientQuotaRecord },
  producerIds: { key: 15, schema: producerIdsRecord },
  brokerRegistrationChange: { key: 17, schema: brokerRegistrationChangeRecord },
  accessControlEntry: { key: 18, schema: accessControlEntryRecord },
  removeAccessControlEntry: { key: 19, schema: removeAccessControlEntryRecord },
  noOp: { key: 20, schema: noOpRecord },
  zkMigrationState: { key: 21, schema: zkMigrationStateRecord },
  removeUserScramCredential: { key: 22, schema: removeUserScramCredentialRecord },
  beginTransaction: { key: 23, schema: beginTransactionRecord },
  endTransaction: { key: 24, schema: endTransactionRecord },
  abortTransaction: { key: 25, schema: abortTransactionRecord },
  removeDelegationToken: { key: 26, schema: removeDelegationTokenRecord },
  registerController: { key: 27, schema: registerControllerRecord },
  clearElr: { key: 28, schema: clearElrRecord },
  unregisterController: { key: 29, schema: unregisterControllerRecord },
} as const;

type KafkaRecordName = keyof typeof RECORDS;
export type RecordName = KafkaRecordName | ExtensionRecordName;

type NewKafkaRecord = {
  [N in KafkaRecordName]: {
    readonly type: N;
    readonly version: number;
    readonly data: Init<(typeof RECORDS)[N]["schema"]>;
  };
}[KafkaRecordName];

type KafkaRecord = {
  [N in KafkaRecordName]: {
    readonly type: N;
    readonly version: number;
    readonly data: Decoded<(typeof RECORDS)[N]["schema"]>;
  };
}[KafkaRecordName];

/** A record to write: type, version and fields. */
export type NewRecord = NewKafkaRecord | NewExtensionRecord | CauseRecord;

/** A decoded record, with all fields. */
export type MetadataRecord = KafkaRecord | ExtensionRecord;

/**
 * The data of a new record, with no field left out. A field that a new Kafka release adds would
 * otherwise get its default value unnoticed, and so vanish from the log or from snapshots.
 */
export type EveryField<T extends RecordName> = Extract<NewRecord, { type: T }>["data"] &
  Record<keyof Extract<MetadataRecord, { type: T }>["data"], unknown>;

const BY_KEY: ReadonlyMap<number, KafkaRecordName> = new Map(
  Object.entries(RECORDS).map(([name, { key }]) => [key, name as KafkaRecordName]),
);

const FRAME_VERSION = 1;
const CARRIER_VERSION = 0;

/** The schema of a record type. */
export function recordSchema(type: RecordName): Schema {
  return { ...RECORDS, ...EXTENSION_RECORDS }[type].schema;
}

/** Encodes `record` as the value of a log record. */
export function encodeRecord(record: NewRecord): Uint8Array {
  return encodeBytes((writer) => {
    writer.uvarint(FRAME_VERSION);
    if (isExtensionRecord(record)) {
      writer.uvarint(RECORDS.noOp.key);
      writer.uvarint(CARRIER_VERSION);
      const tag = record.type === "keptProperties" ? "skippable" : "own";
      encodeInto(writer, carrierRecord, CARRIER_VERSION, { [tag]: encodeExtensionRecord(record) });
      return;
    }
    writer.uvarint(RECORDS[record.type].key);
    writer.uvarint(record.version);
    if (record.type === "noOp" && "cause" in record) {
      encodeInto(writer, causeCarrier, record.version, record.cause);
    } else encodeInto(writer, RECORDS[record.type].schema, record.version, record.data);
  });
}

/**
 * Decodes the value of a log record. Throws MalformedError if it is invalid, and NewerFormatError
 * if it is unknown.
 */
export function decodeRecord(value: Uint8Array): MetadataRecord {
  const reader = new ByteReader(value);
  const type = readType(reader);
  const version = reader.uvarint();
  const schema = type === "noOp" ? carrierRecord : RECORDS[type].schema;
  if (version > schema.maxVersion)
    throw new NewerFormatError(`version ${version} of ${schema.name}`);
  const data = decodeFrom(reader, schema, version);
  if (reader.remaining > 0) {
    throw new MalformedError(`${reader.remaining} bytes follow a ${type} record`);
  }
  if (type !== "noOp") return { type, version, data } as MetadataRecord;
  const { own, skippable } = data as Decoded<typeof carrierRecord>;
  const carried = own ?? skippable;
  return carried === null ? { type, version, data: {} } : decodeExtensionRecord(carried);
}

/** The type of an encoded record as Kafka sees it, without decoding its fields. */
export function recordTypeOf(value: Uint8Array): RecordName {
  return readType(new ByteReader(value));
}

/** The cause in an encoded record; undefined unless it is a NoOpRecord with a cause. */
export function decodeCause(value: Uint8Array): BatchCause | undefined {
  const reader = new ByteReader(value);
  if (readType(reader) !== "noOp") return undefined;
  const { reason, ...details } = decodeFrom(reader, causeCarrier, reader.uvarint());
  const given = Object.entries(details).filter(([, field]) => field !== "" && field !== -1);
  return reason === "" ? undefined : { reason, ...Object.fromEntries(given) };
}

function readType(reader: ByteReader): KafkaRecordName {
  const frameVersion = reader.uvarint();
  if (frameVersion > FRAME_VERSION)
    throw new NewerFormatError(`a record with frame version ${frameVersion}`);
  if (frameVersion !== FRAME_VERSION) {
    throw new MalformedError(`record frame version ${frameVersion} is not ${FRAME_VERSION}`);
  }
  const key = reader.uvarint();
  const type = BY_KEY.get(key);
  if (type === undefined) throw new NewerFormatError(`a metadata record of type ${key}`);
  return type;
}
