/**
 * Leaves short arrays of a request encoded until they are used. MirrorMaker sends about 27 config
 * operations for each of its topics in one request. As objects, those of 20,000 topics would not
 * fit into a Worker, but a decision needs only one topic's operations at a time.
 *
 * We only step over an array if it is small and certainly valid. Anything else goes to the ordinary
 * decoder at once, and counts against the request's limits. Late decoding therefore cannot fail.
 */

import { ByteReader } from "../../base/byte-reader.ts";
import { type Fields, holds } from "./schema.ts";
import { type Codec, readLength } from "./value-codec.ts";

/**
 * The largest array that stays encoded. Together with the limit on the surrounding array, these
 * bound the time for stepping over a whole request.
 */
export const MAX_LATE_ELEMENTS = 64;
export const MAX_LATE_BYTES = 2048;

/** Decodes its elements for each iteration, so that they never stay in memory. */
class LateArray implements Iterable<unknown> {
  readonly #codec: Codec;
  readonly #bytes: Uint8Array;
  readonly #start: number;

  constructor(codec: Codec, bytes: Uint8Array, start: number) {
    this.#codec = codec;
    this.#bytes = bytes;
    this.#start = start;
  }

  [Symbol.iterator](): Iterator<unknown> {
    return (this.#codec.read(new ByteReader(this.#bytes, this.#start)) as unknown[]).values();
  }
}

/**
 * Extends `codec`, the ordinary codec of an array of structs with these `fields`. If the reader
 * has `decodesLate` set, the result may be an iterable that refers to the reader's bytes.
 */
export function lateArrayCodec(
  codec: Codec,
  fields: Fields,
  version: number,
  isFlexible: boolean,
): Codec {
  const members = Object.values(fields)
    .filter(({ versions, tag }) => holds(versions, version) && tag === null)
    .map(({ type, nullable }) => ({ type, isNullable: holds(nullable, version) }));

  function skipElement(reader: ByteReader, end: number): boolean {
    for (const { type, isNullable } of members) {
      if (type === "int8") reader.skip(1);
      else if (type === "string") {
        const length = readLength(reader, isFlexible, 2);
        if (length === -1 && isNullable) continue;
        if (length < 0 || reader.position + length > end || !reader.skipAscii(length)) return false;
      } else return false;
    }
    const tagCount = isFlexible ? reader.uvarint() : 0;
    return tagCount === 0;
  }

  function skipArray(reader: ByteReader): boolean {
    const end = reader.position + MAX_LATE_BYTES;
    const count = readLength(reader, isFlexible, 4);
    if (count < 0 || count > MAX_LATE_ELEMENTS) return false;
    for (let i = 0; i < count; i++) if (!skipElement(reader, end)) return false;
    return true;
  }

  return {
    ...codec,
    read(reader) {
      const start = reader.position;
      if (reader.decodesLate && skipArray(reader)) return new LateArray(codec, reader.bytes, start);
      reader.rewind(start);
      return codec.read(reader);
    },
  };
}
