/**
 * Decodes large requests of brokers in parts: a broker sends the changes of all its partitions in
 * one request, which may have hundreds of thousands of entries. Each part is a valid request with
 * some of the entries, in their order.
 */

import type { ByteReader } from "../base/byte-reader.ts";
import { MalformedError } from "../base/malformed-error.ts";
import { decodeFrom, skipTags } from "./codec.ts";
import type { Fields, Schema } from "./schema/schema.ts";

type Struct = Record<string, unknown>;

/** A struct whose last field is an array that can be divided. */
interface Level {
  /**
   * The fields before the array. They are numbers and UUIDs, whose encoding is the same in all
   * versions.
   */
  readonly head: Schema;
  readonly arrayName: string;
  /** The array's elements: either another level to divide, or the schema of the final entries. */
  readonly element: Level | Schema;
}

interface Part {
  /** The request that this part is building. Empty until it has content, then one element. */
  roots: Struct[];
  entries: number;
  number: number;
}

/**
 * Returns a function that decodes a message. `path` leads to the innermost array that can be
 * divided.
 */
export function partsReader(
  schema: Schema,
  path: readonly string[],
): (reader: ByteReader, version: number, entriesPerPart: number) => Generator<object> {
  const root = levelOf(schema, schema.fields, path);
  return function* readParts(reader, version, entriesPerPart) {
    const part: Part = { roots: [], entries: 0, number: 0 };
    const isFlexible = version >= schema.flexibleFrom;
    const levels = readLevel(reader, root, { version, isFlexible, part, into: () => part.roots });
    for (const _ of levels) {
      if (part.entries < entriesPerPart) continue;
      yield* part.roots;
      part.roots = [];
      part.entries = 0;
      part.number += 1;
    }
    if (reader.remaining > 0) {
      throw new MalformedError(`${reader.remaining} bytes follow ${schema.name}`);
    }
    yield* part.roots;
  };
}

function levelOf(
  schema: Schema,
  fields: Fields,
  [arrayName = "", ...path]: readonly string[],
): Level {
  const { [arrayName]: array, ...before } = fields;
  const elementFields = array?.element as Fields;
  const name = `${schema.name}.${arrayName}`;
  const element = { ...schema, name, fields: elementFields };
  return {
    head: { ...schema, fields: before, flexibleFrom: Number.POSITIVE_INFINITY },
    arrayName,
    element: path.length === 0 ? element : levelOf(element, elementFields, path),
  };
}

interface Destination {
  readonly version: number;
  readonly isFlexible: boolean;
  readonly part: Part;
  /** The array of the current part that the struct belongs to. */
  into(): Struct[];
}

/** Decodes one struct into the current part, and yields after each element. */
function* readLevel(
  reader: ByteReader,
  { head, arrayName, element }: Level,
  destination: Destination,
): Generator<undefined> {
  const { version, isFlexible, part } = destination;
  const fields = decodeFrom(reader, head, version);
  let elements: Struct[] = [];
  let partNumber = -1;
  // Repeats the struct in each part that has some of its elements.
  const into = (): Struct[] => {
    if (partNumber !== part.number) {
      elements = [];
      partNumber = part.number;
      destination.into().push({ ...fields, [arrayName]: elements });
    }
    return elements;
  };
  into();
  const count = isFlexible ? reader.uvarint() - 1 : reader.int32();
  for (let i = 0; i < count; i++) {
    if ("arrayName" in element) yield* readLevel(reader, element, { ...destination, into });
    else into().push(decodeFrom(reader, element, version));
    part.entries += 1;
    yield;
  }
  if (isFlexible) skipTags(head.name, reader);
}
