/** Control records of the metadata log, which Raft writes for itself. Always version 0. */

import { ByteReader } from "../base/byte-reader.ts";
import { ByteWriter } from "../base/byte-writer.ts";
import { MalformedError, NewerFormatError } from "../base/malformed-error.ts";
import { decode, encode } from "./codec.ts";
import type { BatchRecord } from "./record-batch.ts";
import {
  kRaftVersionRecord,
  leaderChangeMessage,
  snapshotFooterRecord,
  snapshotHeaderRecord,
  votersRecord,
} from "./records/control.ts";
import type { Decoded, Init } from "./schema/schema.ts";

export const CONTROL_RECORDS = {
  leaderChange: { key: 2, schema: leaderChangeMessage },
  snapshotHeader: { key: 3, schema: snapshotHeaderRecord },
  snapshotFooter: { key: 4, schema: snapshotFooterRecord },
  kraftVersion: { key: 5, schema: kRaftVersionRecord },
  kraftVoters: { key: 6, schema: votersRecord },
} as const;

type ControlName = keyof typeof CONTROL_RECORDS;

export type NewControlRecord = {
  [N in ControlName]: {
    readonly type: N;
    readonly data: Init<(typeof CONTROL_RECORDS)[N]["schema"]>;
  };
}[ControlName];

type ControlRecord = {
  [N in ControlName]: {
    readonly type: N;
    readonly data: Decoded<(typeof CONTROL_RECORDS)[N]["schema"]>;
  };
}[ControlName];

const KEY_VERSION = 0;
const VALUE_VERSION = 0;

const BY_KEY: ReadonlyMap<number, ControlName> = new Map(
  Object.entries(CONTROL_RECORDS).map(([name, { key }]) => [key, name as ControlName]),
);
const LAST_KEY = Math.max(...BY_KEY.keys());

/** Encodes a control record as a record of a batch. */
export function encodeControlRecord(control: NewControlRecord): BatchRecord {
  const { key, schema } = CONTROL_RECORDS[control.type];
  const writer = new ByteWriter(4);
  writer.int16(KEY_VERSION);
  writer.int16(key);
  return { key: writer.finish(), value: encode(schema, VALUE_VERSION, control.data) };
}

/**
 * Decodes a record of a control batch. Throws MalformedError for types that do not occur in a
 * metadata log.
 */
export function decodeControlRecord({ key, value }: BatchRecord): ControlRecord {
  if (key === null) throw new MalformedError("control record without a key");
  const reader = new ByteReader(key);
  reader.int16();
  const typeKey = reader.int16();
  if (typeKey > LAST_KEY) throw new NewerFormatError(`a control record of type ${typeKey}`);
  const type = BY_KEY.get(typeKey);
  if (type === undefined) throw new MalformedError("unknown control record type");
  return {
    type,
    data: decode(CONTROL_RECORDS[type].schema, VALUE_VERSION, value),
  } as ControlRecord;
}
