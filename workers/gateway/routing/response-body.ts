/**
 * The types by which the compiler checks the body of a response against the schema that its route
 * declares.
 */

import type * as v from "valibot";

/** The body that `responses` declares for a status; `never` if it declares none. */
export type BodyOf<Responses, Status extends number> =
  Responses extends Readonly<Record<Status, { readonly schema: infer S }>>
    ? S extends v.GenericSchema
      ? Sent<v.InferOutput<S>>
      : never
    : never;

/** A body is only serialized, so its arrays may be read-only. */
type Sent<T> = T extends object ? { readonly [K in keyof T]: Sent<T[K]> } : T;

/**
 * Rejects each field of `T`, at any depth, that `Declared` lacks. TypeScript does so only for the
 * fields of an object literal. A map is not checked.
 */
export type OnlyDeclared<T, Declared> = unknown extends Declared
  ? unknown
  : string extends keyof T
    ? unknown
    : T extends readonly (infer Item)[]
      ? readonly OnlyDeclared<Item, FieldOf<Declared, number>>[]
      : T extends object
        ? { readonly [K in keyof T]: OnlyDeclared<T[K], FieldOf<Declared, K>> }
        : [Declared] extends [never]
          ? undefined
          : T;

/** The type of a field in any member of a union. */
type FieldOf<T, K> = T extends object ? (K extends keyof T ? T[K] : never) : never;
