/** The encoding of row values: one byte with the format version, followed by the fields. */

import { assert } from "../../../base/assert.ts";
import { ByteReader } from "../../../base/byte-reader.ts";
import { encodeBytes } from "../../../base/byte-writer.ts";
import { decodeFrom, encodeInto } from "../../../protocol/codec.ts";
import type { Decoded, Fields, Init, Schema } from "../../../protocol/schema/schema.ts";

export interface RowFormat<T> {
  encode(row: T): Uint8Array;
  decode(value: Uint8Array): T;
}

/**
 * A row format that is declared as a schema of the protocol and written in its newest version. Rows
 * come from this controller's own storage, so a malformed row aborts the object.
 */
export function rowFormat<F extends Fields, T>(
  schema: Schema<F>,
  toBody: (row: T) => Init<F>,
  fromBody: (body: Decoded<F>) => T,
): RowFormat<T> {
  const version = schema.maxVersion;
  return {
    encode(row) {
      return encodeBytes((writer) => {
        writer.int8(version);
        encodeInto(writer, schema, version, toBody(row));
      });
    },
    decode(value) {
      const reader = new ByteReader(value);
      const body = decodeFrom(reader, schema, reader.int8());
      assert(reader.remaining === 0, `Cannot read ${schema.name}: ${reader.remaining} bytes left`);
      return fromBody(body);
    },
  };
}
