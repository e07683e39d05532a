/**
 * The schemas of which the inputs of the gateway's calls are made. A controller trusts the types
 * and the ranges of a call, so it parses each call that another machine relays. For a local call
 * the schemas only give the types.
 */

import * as v from "valibot";

/** The longest string of the Kafka protocol. */
export const MAX_TEXT_BYTES = 32_767;
/** The largest page of any route. */
export const MAX_CALL_ITEMS = 10_000;

/** The object that has these fields. */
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

/** One of the keys. A record makes the compiler check that none is missing. */
export const keyOf = <Key extends string>(record: Readonly<Record<Key, unknown>>) =>
  v.picklist(Object.keys(record) as Key[]);

/** An option of a variant by `what`. */
export const withWhat = <const Name extends string, Fields extends v.ObjectEntries>(
  name: Name,
  fields: Fields,
) => v.object({ what: v.literal(name), ...fields });

/** An option of a variant by `kind`. */
export const withKind = <const Name extends string, Fields extends v.ObjectEntries>(
  name: Name,
  fields: Fields,
) => v.object({ kind: v.literal(name), ...fields });

/** The input of any entry of a table. The field `key` has the name of the entry. */
export function inputOfAny<Input>(
  key: string,
  table: Readonly<Record<string, { readonly input: v.ObjectEntries }>>,
): v.GenericSchema<unknown, Input> {
  const options = Object.entries(table).map(([name, { input }]) =>
    v.object({ [key]: v.literal(name), ...input }),
  );
  return v.variant(key, options) as v.GenericSchema as v.GenericSchema<unknown, Input>;
}
