/**
 * Encodes and decodes messages according to their schema. The codec of each schema and version is
 * created on first use. Decoding throws MalformedError before it allocates more than the input can
 * contain. Fields of the types `bytes` and `records` are views of the input, not copies.
 */

import { AssertionError, assert } from "../base/assert.ts";
import { ByteReader } from "../base/byte-reader.ts";
import { ByteWriter, MessageTooLargeError } from "../base/byte-writer.ts";
import { exactArray } from "../base/exact-array.ts";
import { MalformedError } from "../base/malformed-error.ts";
import type { Steps } from "../base/steps.ts";
import { SIZE } from "../limits/limits.ts";
import { PARTITION_RECORDS, type PartialCodec } from "./partition-records.ts";
import { arrayAhead, ENCODED_ARRAYS, structAhead } from "./schema/encoded-arrays.ts";
import { defaultOf, isDefault } from "./schema/field-default.ts";
import { lateArrayCodec } from "./schema/late-array.ts";
import type { Decoded, Field, Fields, Init, Schema } from "./schema/schema.ts";
import { holds } from "./schema/schema.ts";
import { type Codec, scalarCodec, sizedCodec, writeLength } from "./schema/value-codec.ts";

type Struct = Record<string, unknown>;

/**
 * Caches the bytes of `array` from its first encoding on. The array and its elements must not
 * change any more.
 */
export function cacheEncoded<T extends readonly unknown[]>(array: T): T {
  ENCODED_ARRAYS.set(array, new Map());
  return array;
}

const COMPILED = new WeakMap<Schema, Map<number, Codec>>();

/**
 * Encodes `value` in `version` of the message. Throws AssertionError if a field is set that the
 * version does not have, unless the field is ignorable.
 */
export function encode<F extends Fields>(
  schema: Schema<F>,
  version: number,
  value: Init<F>,
): Uint8Array {
  const writer = new ByteWriter();
  encodeInto(writer, schema, version, value);
  return writer.finish();
}

/** Appends the bytes of `value` in `version` of the message. */
export function encodeInto<F extends Fields>(
  writer: ByteWriter,
  schema: Schema<F>,
  version: number,
  value: Init<F>,
): void {
  if (!supports(schema, version)) {
    throw new AssertionError(`Cannot encode ${schema.name}: there is no version ${version}`);
  }
  codecOf(schema, version).write(writer, value);
}

/**
 * Encodes the long arrays of a message in steps, so that encoding the message only copies their
 * bytes. They must not change any more. Returns false if they exceed `SIZE.responseBytes`.
 */
export function* encodeAhead<F extends Fields>(
  schema: Schema<F>,
  version: number,
  value: Init<F>,
): Steps<boolean> {
  const { ahead } = codecOf(schema, version);
  try {
    if (ahead?.isNeeded(value) === true) yield* ahead.steps(value, SIZE.responseBytes);
    return true;
  } catch (error) {
    if (error instanceof MessageTooLargeError) return false;
    throw error;
  }
}

/** Decodes one message. Throws MalformedError unless the bytes are exactly one message. */
export function decode<F extends Fields>(
  schema: Schema<F>,
  version: number,
  bytes: Uint8Array,
): Decoded<F> {
  const reader = new ByteReader(bytes);
  const value = decodeFrom(reader, schema, version);
  if (reader.remaining > 0) {
    throw new MalformedError(`${reader.remaining} bytes follow ${schema.name} version ${version}`);
  }
  return value;
}

/** Decodes one message and leaves the reader at its end. */
export function decodeFrom<F extends Fields>(
  reader: ByteReader,
  schema: Schema<F>,
  version: number,
): Decoded<F> {
  if (!supports(schema, version)) {
    throw new MalformedError(`${schema.name} has no version ${version}`);
  }
  return codecOf(schema, version).read(reader) as Decoded<F>;
}

/** Whether the message has this version. */
export function supports(schema: Schema, version: number): boolean {
  return Number.isInteger(version) && version >= schema.minVersion && version <= schema.maxVersion;
}

/**
 * Returns `value` as its receiver would decode it: with defaults for omitted fields, and without
 * unknown ones. Throws like `encode`.
 */
export function withDefaults<F extends Fields>(
  schema: Schema<F>,
  version: number,
  value: Init<F>,
): Decoded<F> {
  return decode(schema, version, encode(schema, version, value));
}

function codecOf(schema: Schema, version: number): Codec {
  let versions = COMPILED.get(schema);
  if (versions === undefined) {
    versions = new Map();
    COMPILED.set(schema, versions);
  }
  let codec = versions.get(version);
  if (codec === undefined) {
    codec = structCodec(schema.name, schema.fields, version, version >= schema.flexibleFrom);
    const partial = PARTITION_RECORDS.find(
      (form) => form.schema === schema && form.version === version,
    );
    if (partial !== undefined) codec = withPartialCodec(codec, partial);
    versions.set(version, codec);
  }
  return codec;
}

/** Tries the hand-written codec first, if the message has one. */
function withPartialCodec(codec: Codec, partial: PartialCodec): Codec {
  return {
    read: (reader) => {
      const start = reader.position;
      const value = partial.read(reader);
      if (value !== null) return value;
      reader.rewind(start);
      return codec.read(reader);
    },
    write: (writer, value) => {
      const start = writer.length;
      if (partial.write(writer, value as object)) return;
      writer.rewind(start);
      codec.write(writer, value);
    },
  };
}

interface Member {
  readonly name: string;
  readonly field: Field;
  readonly codec: Codec;
  /** Written if the value is absent. */
  readonly fallback: unknown;
}

interface TaggedMember extends Member {
  readonly tag: number;
}

interface Layout {
  readonly path: string;
  /** In wire order. */
  readonly plain: readonly Member[];
  /** In ascending order of the tags. */
  readonly tagged: readonly TaggedMember[];
  /** Fields that do not exist in this version. */
  readonly absent: readonly { readonly name: string; readonly field: Field }[];
  readonly flexible: boolean;
}

function structCodec(path: string, fields: Fields, version: number, flexible: boolean): Codec {
  const layout = layoutOf(path, fields, version, flexible);
  const read = structReader(layout, fields);
  const write = structWriter(layout);
  const arrays = [...layout.plain, ...layout.tagged].flatMap(({ name, codec: { ahead } }) =>
    ahead === undefined ? [] : [{ name, ahead }],
  );
  return arrays.length === 0 ? { read, write } : { read, write, ahead: structAhead(arrays) };
}

function layoutOf(path: string, fields: Fields, version: number, flexible: boolean): Layout {
  const plain: Member[] = [];
  const tagged: TaggedMember[] = [];
  const absent: { name: string; field: Field }[] = [];
  for (const [name, field] of Object.entries(fields)) {
    if (!holds(field.versions, version)) {
      absent.push({ name, field });
      continue;
    }
    const codec = fieldCodec(`${path}.${name}`, field, version, flexible);
    const member = { name, field, codec, fallback: defaultOf(field) };
    const { tag } = field;
    if (tag !== null && flexible && holds(field.taggedVersions, version)) {
      tagged.push({ ...member, tag });
    } else {
      plain.push(member);
    }
  }
  tagged.sort((a, b) => a.tag - b.tag);
  return { path, plain, tagged, absent, flexible };
}

function structReader(layout: Layout, fields: Fields): Codec["read"] {
  const { path, plain, tagged, absent, flexible } = layout;
  // Cloning a template is faster than adding field after field, and keeps the order of the schema.
  const template: Struct = {};
  for (const [name, field] of Object.entries(fields)) template[name] = field.default;
  const unread = [...tagged, ...absent];
  const fresh = unread.filter(({ field }) => typeof defaultOf(field) === "object");
  return (reader) => {
    const value: Struct = { ...template };
    for (const member of plain) value[member.name] = member.codec.read(reader);
    for (const member of fresh) value[member.name] = defaultOf(member.field);
    if (flexible) readTags(path, reader, tagged, value);
    return value;
  };
}

function structWriter({ path, plain, tagged, absent, flexible }: Layout): Codec["write"] {
  const unwritable = absent.filter(({ field }) => !field.ignorable);
  return (writer, given) => {
    if (typeof given !== "object") throw new AssertionError(`Cannot encode ${path}: no struct`);
    const value = given as Struct;
    for (const { name, field } of unwritable) {
      if (value[name] !== undefined && !isDefault(field, value[name])) {
        throw new AssertionError(`Cannot encode ${path}.${name}: the version has no such field`);
      }
    }
    for (const member of plain) {
      const own = value[member.name];
      member.codec.write(writer, own === undefined ? member.fallback : own);
    }
    if (flexible) writeTags(writer, tagged, value);
  };
}

/** Skips the tagged fields of a struct whose schema has none. */
export function skipTags(path: string, reader: ByteReader): void {
  readTags(path, reader, [], {});
}

function readTags(
  path: string,
  reader: ByteReader,
  members: readonly TaggedMember[],
  value: Struct,
): void {
  const count = reader.uvarint();
  let previous = -1;
  for (let i = 0; i < count; i++) {
    const tag = reader.uvarint();
    if (tag <= previous) throw new MalformedError(`${path}: tag ${tag} follows tag ${previous}`);
    previous = tag;
    const end = reader.narrow(reader.uvarint());
    const member = members.find((known) => known.tag === tag);
    if (member === undefined) {
      reader.countElements(1);
      reader.skip(reader.remaining);
    } else {
      value[member.name] = member.codec.read(reader);
      if (reader.remaining > 0) {
        throw new MalformedError(`${path}.${member.name}: ${reader.remaining} extra bytes`);
      }
    }
    reader.widen(end);
  }
}

function writeTags(writer: ByteWriter, members: readonly TaggedMember[], value: Struct): void {
  const countPosition = writer.length;
  let count = 0;
  writer.uvarint(0);
  for (const { name, field, codec, tag } of members) {
    const own = value[name];
    if (own === undefined || isDefault(field, own)) continue;
    count += 1;
    writer.uvarint(tag);
    const start = writer.length;
    codec.write(writer, own);
    writer.insertSize(start);
  }
  // The count takes one byte, since no struct has 128 tagged fields.
  if (count > 0) writer.patchUint8(countPosition, count);
}

function fieldCodec(path: string, field: Field, version: number, flexible: boolean): Codec {
  const nullable = holds(field.nullable, version);
  if (field.type === "array") {
    const codec = arrayCodec(path, field, version, flexible);
    return field.isLate ? lateArrayCodec(codec, field.element as Fields, version, flexible) : codec;
  }
  if (field.type === "struct") {
    assert(field.fields !== null, `${path} has no fields`);
    const inner = structCodec(path, field.fields, version, flexible);
    return nullable ? nullableStruct(inner) : inner;
  }
  return scalarCodec(field.type, { path, nullable, compact: flexible && !field.neverFlexible });
}

function arrayCodec(path: string, field: Field, version: number, flexible: boolean): Codec {
  const { element } = field;
  assert(element !== null, `${path} has no element`);
  const codec =
    typeof element === "string"
      ? scalarCodec(element, { path, nullable: false, compact: flexible })
      : structCodec(path, element, version, flexible);
  const array = sizedCodec(
    { path, nullable: holds(field.nullable, version), compact: flexible },
    4,
    (reader, length) => {
      // Every element takes at least one byte, so a larger count is invalid. Do not allocate for
      // it.
      if (length > reader.remaining) {
        throw new MalformedError(`${path}: ${length} elements in ${reader.remaining} bytes`);
      }
      reader.countElements(length);
      return exactArray(length, reader, codec.read);
    },
    (writer, value) => {
      if (!Array.isArray(value)) throw new AssertionError(`Cannot encode ${path}: no array`);
      const kept = ENCODED_ARRAYS.get(value);
      const bytes = kept?.get(codec);
      if (bytes !== undefined) {
        writer.raw(bytes);
        return;
      }
      const start = writer.length;
      writeLength(writer, value.length, flexible, 4);
      for (const item of value) codec.write(writer, item);
      kept?.set(codec, writer.finish().slice(start));
    },
  );
  return { ...array, ahead: arrayAhead(codec, flexible) };
}

/** A nullable struct is preceded by one byte: 1 if present, -1 if null. */
function nullableStruct(inner: Codec): Codec {
  return {
    read: (reader) => (reader.int8() < 0 ? null : inner.read(reader)),
    write: (writer, value) => {
      writer.int8(value === null ? -1 : 1);
      if (value !== null) inner.write(writer, value);
    },
  };
}
