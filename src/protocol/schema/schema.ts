/**
 * The notation for the schemas of Kafka messages and records. The codec, the JSON form and the
 * TypeScript types are derived from a schema. Version ranges are written as in Kafka: "0+", "3-7",
 * "2".
 */

import type { Uuid } from "../../base/uuid.ts";

type Versions = `${number}+` | `${number}-${number}` | `${number}`;

export type ScalarType =
  | "bool"
  | "int8"
  | "int16"
  | "uint16"
  | "int32"
  | "int64"
  | "float64"
  | "uuid"
  | "string"
  | "bytes"
  | "records";

/**
 * The definition of a field. `Out` is the type of decoded values, `In` the type that encoding
 * accepts.
 */
export interface Field<Out = unknown, In = never> {
  readonly type: ScalarType | "struct" | "array";
  readonly versions: Versions;
  readonly nullable: Versions | null;
  readonly tag: number | null;
  readonly taggedVersions: Versions | null;
  readonly default: unknown;
  /**
   * Encoding drops the value in versions without this field. Without this flag it throws
   * AssertionError.
   */
  readonly ignorable: boolean;
  /** The string has a two-byte length in flexible versions too (RequestHeader.ClientId). */
  readonly neverFlexible: boolean;
  /** See `lateArray`. */
  readonly isLate?: boolean;
  readonly fields: Fields | null;
  readonly element: ScalarType | Fields | null;
  readonly phantom?: (given: In) => Out;
}

export interface Fields {
  readonly [name: string]: Field;
}

export interface Schema<F extends Fields = Fields> {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
  readonly flexible: Versions | "none";
  /** The first flexible version (KIP-482); Infinity for none. */
  readonly flexibleFrom: number;
  readonly fields: F;
}

type OutOf<F> = F extends Field<infer Out, never> ? Out : never;
type InOf<F> = F extends { readonly phantom?: (given: infer In) => unknown } ? In : never;

/** The type of a decoded message. It has all fields; absent ones have their default. */
export type Decoded<F> =
  F extends Schema<infer Inner> ? Decoded<Inner> : { -readonly [K in keyof F]: OutOf<F[K]> };

/** The type that encoding accepts. Absent fields get their default. */
export type Init<F> =
  F extends Schema<infer Inner>
    ? Init<Inner>
    : { readonly [K in keyof F]?: InOf<F[K]> | undefined };

interface Options {
  readonly nullable?: Versions;
  readonly tag?: number;
  /** The versions in which the field is tagged. Defaults to all its versions if `tag` is set. */
  readonly tagged?: Versions;
  readonly default?: unknown;
  readonly ignorable?: boolean;
  readonly neverFlexible?: boolean;
}

type OrNull<T, O> = O extends { readonly nullable: Versions } ? T | null : T;
type Scalar<T> = <const O extends Options>(
  versions: Versions,
  options?: O,
) => Field<OrNull<T, O>, OrNull<T, O>>;

interface ScalarOut {
  bool: boolean;
  int8: number;
  int16: number;
  uint16: number;
  int32: number;
  int64: bigint;
  float64: number;
  uuid: Uuid;
  string: string;
  bytes: Uint8Array;
  records: Uint8Array;
}

function field(
  type: Field["type"],
  versions: Versions,
  options: Options,
  zero: unknown,
  shape: { fields?: Fields; element?: ScalarType | Fields } = {},
): Field<never, never> {
  return {
    type,
    versions,
    nullable: options.nullable ?? null,
    tag: options.tag ?? null,
    taggedVersions: options.tag === undefined ? null : (options.tagged ?? versions),
    default: options.default === undefined ? zero : options.default,
    ignorable: options.ignorable ?? false,
    neverFlexible: options.neverFlexible ?? false,
    fields: shape.fields ?? null,
    element: shape.element ?? null,
  } as Field<never, never>;
}

function scalar<T>(type: ScalarType, zero: T): Scalar<T> {
  return (versions, options) => field(type, versions, options ?? {}, zero) as never;
}

const EMPTY_BYTES = new Uint8Array(0);

export const bool = scalar<boolean>("bool", false);
export const int8 = scalar<number>("int8", 0);
export const int16 = scalar<number>("int16", 0);
export const uint16 = scalar<number>("uint16", 0);
export const int32 = scalar<number>("int32", 0);
export const int64 = scalar<bigint>("int64", 0n);
export const float64 = scalar<number>("float64", 0);
export const uuid = scalar<Uuid>("uuid", "AAAAAAAAAAAAAAAAAAAAAA");
export const string = scalar<string>("string", "");
export const bytes = scalar<Uint8Array>("bytes", EMPTY_BYTES);
export const records = scalar<Uint8Array>("records", EMPTY_BYTES);

/** A nested struct. Its default has the default of each field. */
export function struct<const F extends Fields, const O extends Options>(
  versions: Versions,
  fields: F,
  options?: O,
): Field<OrNull<Decoded<F>, O>, OrNull<Init<F>, O>> {
  return field("struct", versions, options ?? {}, undefined, { fields }) as never;
}

type ElementOut<E> = E extends keyof ScalarOut ? ScalarOut[E] : Decoded<E>;
type ElementIn<E> = E extends keyof ScalarOut ? ScalarOut[E] : Init<E>;

/** An array of scalars (by name) or of structs (by their fields). */
export function array<const E extends ScalarType | Fields, const O extends Options>(
  versions: Versions,
  element: E,
  options?: O,
): Field<OrNull<ElementOut<E>[], O>, OrNull<readonly ElementIn<E>[], O>> {
  return field("array", versions, options ?? {}, [], { element }) as never;
}

/**
 * An array of structs that a controller decodes only when it iterates over it. See `late-array.ts`.
 */
export function lateArray<const F extends Fields>(
  versions: Versions,
  element: F,
): Field<Iterable<Decoded<F>>, readonly Init<F>[]> {
  return { ...array(versions, element), isLate: true } as never;
}

/**
 * Declares a message: its valid versions, its flexible versions (KIP-482), and its fields in wire
 * order.
 */
export function schema<const F extends Fields>(
  name: string,
  versions: Versions,
  flexible: Versions | "none",
  fields: F,
): Schema<F> {
  const [minVersion, maxVersion] = bounds(versions);
  const flexibleFrom = flexible === "none" ? Number.POSITIVE_INFINITY : bounds(flexible)[0];
  return { name, minVersion, maxVersion, flexible, flexibleFrom, fields };
}

type Bounds = readonly [first: number, last: number];

/** Caches parsed ranges, which are needed for every message. */
const BOUNDS = new Map<Versions, Bounds>();

/** The first and last version of a range. The last is Infinity for "n+". */
function bounds(versions: Versions): Bounds {
  const known = BOUNDS.get(versions);
  if (known !== undefined) return known;
  const read = readBounds(versions);
  BOUNDS.set(versions, read);
  return read;
}

function readBounds(versions: Versions): Bounds {
  if (versions.endsWith("+")) return [Number(versions.slice(0, -1)), Number.POSITIVE_INFINITY];
  const [first, last] = versions.split("-");
  return [Number(first), Number(last ?? first)];
}

/** Whether the range contains `version`. */
export function holds(versions: Versions | "none" | null, version: number): boolean {
  if (versions === null || versions === "none") return false;
  const [first, last] = bounds(versions);
  return version >= first && version <= last;
}
