/**
 * Lets a read prove that a row is really absent, and not just hidden by a damaged key.
 * docs/internals/storage.md#proving-that-a-row-is-absent has an example.
 *
 * All versions in a table form a chain, sorted by key and offset. Each version's `link` column
 * names the next version, so an intact link proves that nothing lies between the two. DNSSEC proves
 * absence in the same way (RFC 4034, NSEC). A link contains:
 * 1. a checksum of the rest of the link, the key and the offset;
 * 2. a checksum of the value;
 * 3. the value's length plus 1, or 0 for a tombstone;
 * 4. the key's length;
 * 5. the next version's offset;
 * 6. the next version's key, without the prefix that both keys share.
 */

import { assert } from "../../base/assert.ts";
import { ByteReader } from "../../base/byte-reader.ts";
import { copyOf } from "../../base/byte-slab.ts";
import { ByteWriter } from "../../base/byte-writer.ts";
import { crc32c } from "../../base/crc32c.ts";
import { DamageError } from "../../base/damage-error.ts";
import { MalformedError } from "../../base/malformed-error.ts";
import { readUint48, UINT48_BYTES } from "../../base/uint48.ts";
import { KEYS_END, type RowKey } from "./rows/row-key.ts";

export interface Position {
  readonly key: RowKey;
  readonly offset: number;
}

/** What a link says about its own version. */
export interface VersionSummary extends Position {
  /** -1 for a tombstone. */
  readonly valueLength: number;
  readonly valueChecksum: number;
}

/** A verified version of the table. */
export interface LinkedVersion extends VersionSummary {
  readonly next: Position;
  /** The encoded link, exactly as it is stored. */
  readonly link: Uint8Array;
  /** Null for a tombstone; undefined when it was not read. */
  readonly value: Uint8Array | null | undefined;
}

/** The position of a tombstone that begins the chain. It is never deleted. */
export const CHAIN_START: Position = { key: "", offset: -1 };
/** The last version links to this position. */
export const CHAIN_END: Position = { key: KEYS_END, offset: 0 };

const CHECKSUM_BYTES = 4;
const WITH_VALUE = ":".charCodeAt(0);
const WITHOUT_VALUE = ";".charCodeAt(0);

export function comparePositions(a: Position, b: Position): number {
  if (a.key === b.key) return a.offset - b.offset;
  return a.key < b.key ? -1 : 1;
}

/** True when `version` is the last one at or before `position`. */
export function covers(version: LinkedVersion, position: Position): boolean {
  return comparePositions(version, position) <= 0 && comparePositions(position, version.next) < 0;
}

export function summaryOf({ key, offset }: Position, value: Uint8Array | null): VersionSummary {
  if (value === null) return { key, offset, valueLength: -1, valueChecksum: 0 };
  return { key, offset, valueLength: value.length, valueChecksum: crc32c(value) };
}

/**
 * Describes a position for an error message. It gives only the kind of row, because the rest of the
 * key may be a name that the reader is not allowed to see.
 */
export function describePosition({ key }: Position): string {
  return key === "" ? "the first row" : `a row of kind ${key.split("/", 1)[0]}`;
}

const writer = new ByteWriter();

export function encodeLink(version: VersionSummary, next: Position): Uint8Array {
  const { key } = version;
  let shared = 0;
  while (shared < key.length && key.charCodeAt(shared) === next.key.charCodeAt(shared)) shared++;
  writer.rewind(0);
  writer.uint32(0);
  writer.uint32(version.valueChecksum);
  writer.uvarint(version.valueLength + 1);
  writer.uvarint(key.length);
  writer.uint48(next.offset);
  writer.uvarint(shared);
  writer.uvarint(next.key.length - shared);
  writer.utf8(next.key.slice(shared));
  const linkLength = writer.length;
  assert(writer.utf8(key) === key.length, "Cannot store a row: its key is not ASCII");
  writer.utf8(String(version.offset));
  const head = writer.finish();
  writer.patchUint32(0, crc32c(head, CHECKSUM_BYTES));
  return copyOf(head.subarray(0, linkLength));
}

/**
 * The SQL expression that packs a version for `unpackVersions`, with its value if `hasValue` holds.
 */
export function packedVersion(hasValue: string): string {
  return `link || key || offset || iif(${hasValue}, ':' || ifnull(value, ''), ';')`;
}

/** Completes a large value, of which the row holds only the first `bytes`. */
type Complete = (position: Position, bytes: Uint8Array) => Uint8Array;

/** Decodes a concatenation of packed versions. Throws DamageError unless all of them are intact. */
export function unpackVersions(packed: Uint8Array, complete?: Complete): LinkedVersion[] {
  const reader = new ByteReader(packed);
  const versions: LinkedVersion[] = [];
  try {
    while (reader.remaining > 0) versions.push(unpackVersion(reader, complete));
  } catch (error) {
    if (error instanceof MalformedError) throw new DamageError("state", "a row is malformed");
    throw error;
  }
  return versions;
}

function unpackVersion(reader: ByteReader, complete?: Complete): LinkedVersion {
  const { bytes, position: start } = reader;
  const checksum = reader.uint32();
  const valueChecksum = reader.uint32();
  const valueLength = reader.uvarint() - 1;
  const keyLength = reader.uvarint();
  const nextOffset = readUint48(bytes, reader.skip(UINT48_BYTES));
  const shared = reader.uvarint();
  const suffix = reader.utf8(reader.uvarint());
  const link = bytes.subarray(start, reader.position);
  const key = reader.utf8(keyLength);
  const offset = Number(reader.utf8(lengthBeforeMarker(reader)));
  if (crc32c(bytes, start + CHECKSUM_BYTES, reader.position) !== checksum) {
    throw new DamageError("state", "the key, offset or link of a row fails its checksum");
  }
  const next = { key: key.slice(0, shared) + suffix, offset: nextOffset };
  const hasValue = reader.int8() === WITH_VALUE;
  let value: Uint8Array | null | undefined = valueLength < 0 ? null : undefined;
  if (hasValue && valueLength >= 0) {
    // Copy the value, or a cached row would keep the whole query result in memory.
    value = copyOf(reader.take(Math.min(valueLength, reader.remaining)));
    if (value.length < valueLength && complete) value = complete({ key, offset }, value);
    if (value.length !== valueLength || crc32c(value) !== valueChecksum) {
      const what = `${describePosition({ key, offset })} at offset ${offset}`;
      throw new DamageError("state", `the value of ${what} fails its checksum`);
    }
  }
  return { key, offset, valueLength, valueChecksum, next, link, value };
}

function lengthBeforeMarker({ bytes, position }: ByteReader): number {
  let end = position;
  while (end < bytes.length && bytes[end] !== WITH_VALUE && bytes[end] !== WITHOUT_VALUE) end++;
  return end - position;
}
