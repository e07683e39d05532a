/**
 * Building blocks for the Valibot schemas of the calls from the gateway to a controller. The
 * controller relies on a call's types and ranges, so it validates every call that another machine
 * relays. For local calls, the schemas only provide the TypeScript types.
 */

import * as v from "valibot";

/** The longest string of the Kafka protocol. */
export const MAX_TEXT_BYTES = 32_767;
/** The largest page of any route. */
export const MAX_CALL_ITEMS = 10_000;

/** The TypeScript type of an object with these fields. */
export type InputOf<Fields extends v.ObjectEntries> = Readonly<
  v.InferOutput<v.ObjectSchema<Fields, undefined>>
>;

export const integer = (min: number, max = Number.MAX_SAFE_INTEGER) =>
  v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max));
export const int8 = integer(-128, 127);
export const int32 = integer(0, 2 ** 31 - 1);
export const natural = integer(0);
export const shortText = v.pipe(v.string(), v.maxBytes(MAX_TEXT_BYTES));
export const flag = v.optional(v.boolean());
export const anyBytes: v.GenericSchema<Uint8Array> = v.instance(Uint8Array);
export const sha256 = v.pipe(anyBytes, v.length(32));

export const listOf = <Item extends v.GenericSchema>(item: Item) =>
  v.pipe(v.array(item), v.maxLength(MAX_CALL_ITEMS), v.readonly());

/** Accepts any key of `record`. Unlike a list, a record lets the compiler notice a missing key. */
export const keyOf = <Key extends string>(record: Readonly<Record<Key, unknown>>) =>
  v.picklist(Object.keys(record) as Key[]);

/** One case of a union that is discriminated by the field `what`. */
export const withWhat = <const Name extends string, Fields extends v.ObjectEntries>(
  name: Name,
  fields: Fields,
) => v.object({ what: v.literal(name), ...fields });

/** One case of a union that is discriminated by the field `kind`. */
export const withKind = <const Name extends string, Fields extends v.ObjectEntries>(
  name: Name,
  fields: Fields,
) => v.object({ kind: v.literal(name), ...fields });

/** The union of the inputs of all entries in a table. The field `key` names the entry. */
export function inputOfAny<Input>(
  key: string,
  table: Readonly<Record<string, { readonly input: v.ObjectEntries }>>,
): v.GenericSchema<unknown, Input> {
  const options = Object.entries(table).map(([name, { input }]) =>
    v.object({ [key]: v.literal(name), ...input }),
  );
  return v.variant(key, options) as v.GenericSchema as v.GenericSchema<unknown, Input>;
}
