/**
 * Encoding a message cannot pause, so a huge response would block the controller. `encodeAhead`
 * therefore first encodes its long arrays in steps, and caches their bytes. Encoding the message
 * itself then only has to copy them.
 */

import { ByteWriter } from "../../base/byte-writer.ts";
import { SIZE } from "../../limits/limits.ts";
import { type Ahead, type Codec, writeLength } from "./value-codec.ts";

/** Caches the encoded bytes of arrays, by the codec of their elements. */
export const ENCODED_ARRAYS = new WeakMap<readonly unknown[], Map<object, Uint8Array>>();

export const RESPONSE_TOO_LARGE = `The response exceeds ${SIZE.responseBytes} bytes. Divide the request.`;

/** Arrays of at least this length are encoded in steps. */
const MIN_LONG_ARRAY = 100;
/** Encoding this many elements takes about one unit of the work budget. */
const ELEMENTS_PER_STEP = 4;

type Struct = Record<string, unknown>;

/** Encodes a struct's long arrays ahead. `members` are its fields that are or contain arrays. */
export function structAhead(members: readonly { name: string; ahead: Ahead }[]): Ahead {
  return {
    isNeeded(value) {
      for (const { name, ahead } of members) {
        const own = (value as Struct)[name] ?? null;
        if (own !== null && ahead.isNeeded(own)) return true;
      }
      return false;
    },
    *steps(value, maxBytes) {
      let bytes = 0;
      for (const { name, ahead } of members) {
        const own = (value as Struct)[name] ?? null;
        if (own !== null && ahead.isNeeded(own)) bytes += yield* ahead.steps(own, maxBytes - bytes);
      }
      return bytes;
    },
  };
}

/** Encodes an array ahead if it is long, and otherwise any long arrays inside its elements. */
export function arrayAhead(element: Codec, isFlexible: boolean): Ahead {
  const { ahead } = element;
  return {
    isNeeded(value) {
      const items = value as readonly unknown[];
      const isLong = items.length >= MIN_LONG_ARRAY;
      if ((!isLong && ahead === undefined) || ENCODED_ARRAYS.has(items)) return false;
      return isLong || items.some((item) => ahead?.isNeeded(item));
    },
    *steps(value, maxBytes) {
      const items = value as readonly unknown[];
      if (items.length < MIN_LONG_ARRAY) {
        let bytes = 0;
        for (const item of items) {
          if (ahead?.isNeeded(item) === true) bytes += yield* ahead.steps(item, maxBytes - bytes);
        }
        return bytes;
      }
      const writer = new ByteWriter();
      writer.maxBytes = maxBytes;
      writeLength(writer, items.length, isFlexible, 4);
      for (let index = 0; index < items.length; index++) {
        const item = items[index];
        if (ahead?.isNeeded(item) === true) yield* ahead.steps(item, maxBytes - writer.length);
        if (index % ELEMENTS_PER_STEP === 0) yield;
        element.write(writer, item);
      }
      ENCODED_ARRAYS.set(items, new Map([[element, writer.finish()]]));
      return writer.length;
    },
  };
}
