/** Validates query, path and body of requests. */

import * as v from "valibot";
import { duplicateJsonKey, parseClientJson } from "../../../src/base/client-json.ts";
import { SeededSet } from "../../../src/base/seeded-keys.ts";
import { isUuid, uuidFromBytes } from "../../../src/base/uuid.ts";
import { MAX_TEXT_BYTES } from "../../../src/limits/call-input.ts";
import { SIZE } from "../../../src/limits/limits.ts";
import { badRequest, HttpError } from "../http/kafka-error.ts";

const INT32_MAX = 2 ** 31 - 1;

/** Text of any characters that fits into a Kafka message. */
export function freeText(maxLength: number): v.GenericSchema<string> {
  return v.pipe(
    v.string("must be a string"),
    v.maxLength(maxLength, `must have at most ${maxLength} characters`),
    v.check((value) => value.isWellFormed(), "must be well-formed Unicode"),
    v.maxBytes(MAX_TEXT_BYTES, `must have at most ${MAX_TEXT_BYTES} bytes in UTF-8`),
  );
}

/** Text without control characters, for names. */
export function text(maxLength: number): v.GenericSchema<string> {
  return v.pipe(
    freeText(maxLength),
    v.check((value) => !CONTROL.test(value), "must not have control characters"),
  );
}

const CONTROL = /\p{Cc}/u;

export function integer(min: number, max: number): v.GenericSchema<number> {
  const range = `must be an integer from ${min} to ${max}`;
  return v.pipe(v.number(range), v.integer(range), v.minValue(min, range), v.maxValue(max, range));
}

export const int32 = integer(0, INT32_MAX);
export const offset = integer(0, Number.MAX_SAFE_INTEGER);
export const boolean = v.boolean("must be true or false");

const HEX_UUID = /^([\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{32})$/i;

/**
 * A UUID in Kafka's form or in that of RFC 9562, which most libraries print. The dashes are
 * optional, because systemd's INVOCATION_ID has none. The output has Kafka's form.
 */
export const uuid = v.pipe(
  v.string("must be a string"),
  v.check(
    (given) => isUuid(given) || HEX_UUID.test(given),
    "must be a UUID, either as 22 characters of base64url (zdKvEI4lRsWZmUEvvq0fsQ) or in hexadecimal, with or without dashes (cdd2af10-8e25-46c5-9999-412fbead1fb1)",
  ),
  v.transform((given) => {
    if (isUuid(given)) return given;
    const pairs = given.match(/[^-]{2}/g) ?? [];
    return uuidFromBytes(Uint8Array.from(pairs, (pair) => Number.parseInt(pair, 16)));
  }),
);

/** An object with exactly these keys. */
export function fields<const E extends v.ObjectEntries>(
  entries: E,
): v.StrictObjectSchema<E, v.ErrorMessage<v.StrictObjectIssue>> {
  const lenient = Object.entries(entries).map(([name, field]) => [name, withNullAsAbsent(field)]);
  return v.strictObject(Object.fromEntries(lenient) as E, (issue) => {
    if (issue.expected === "never") return `is unknown. ${allowed(entries)}`.slice(0, -1);
    return issue.received === "undefined" ? "is required" : "must be an object";
  });
}

/**
 * Lets an optional list or dictionary without a default be null, which counts as absent. Otherwise
 * a generated Java client would send an empty list when its caller sets nothing. That means
 * something else: an empty cordoned_log_dirs uncordons all directories.
 */
function withNullAsAbsent(field: v.ObjectEntries[string]): v.ObjectEntries[string] {
  if (field.type !== "optional" || v.getDefault(field) !== undefined) return field;
  const { wrapped } = field as v.OptionalSchema<v.GenericSchema, undefined>;
  if (wrapped.type !== "array" && wrapped.type !== "custom") return field;
  return v.optional(
    v.pipe(
      v.nullable(wrapped),
      v.transform((given) => given ?? undefined),
    ),
  );
}

/** An object whose keys are data. `shape` is the JSON schema of its values. */
export function dictionary<T>(
  key: v.GenericSchema<string, string | number>,
  value: v.GenericSchema<T>,
  { message, shape }: { readonly message: string; readonly shape: object },
): v.GenericSchema<Record<string, T>> {
  return v.pipe(
    v.custom<Record<string, T>>((given) => isObject(given) && !hasReservedKey(given), message),
    v.metadata({ type: "object", additionalProperties: shape }),
    v.record(key, value, message),
  );
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Valibot drops these keys silently, so they are refused. */
function hasReservedKey(value: object): boolean {
  return ["__proto__", "prototype", "constructor"].some((name) => Object.hasOwn(value, name));
}

/** An integer in a query or a path: decimal digits only. */
export function integerText(
  min: number,
  max: number,
  description?: string,
): v.GenericSchema<string, number> {
  const range = `must be an integer from ${min} to ${max}`;
  return v.pipe(
    v.string(),
    v.check((given) => DIGITS.test(given), range),
    v.metadata({
      type: "integer",
      minimum: min,
      maximum: max,
      ...(description === undefined ? {} : { description }),
    }),
    v.transform(Number),
    integer(min, max),
  );
}

const DIGITS = /^(0|-?[1-9]\d{0,15})$/;

/** A boolean in a query: "true" or "false". */
export function booleanText(description: string): v.GenericSchema<string, boolean> {
  const message = "must be true or false";
  return v.pipe(
    v.string(),
    v.check((given) => given === "true" || given === "false", message),
    v.metadata({ type: "boolean", description }),
    v.transform((given) => given === "true"),
  );
}

/** One of several keywords. */
export function oneOf<const W extends readonly string[]>(words: W): v.PicklistSchema<W, string> {
  return v.picklist(words, `must be one of ${words.join(", ")}`);
}

/** An array of at most `maxItems` items; by default as many as in a Kafka request. */
export function listOf<S extends v.GenericSchema>(
  item: S,
  maxItems: number = SIZE.arrayElements,
): v.GenericSchema<v.InferInput<S>[], v.InferOutput<S>[]> {
  return v.pipe(
    v.array(item, "must be an array"),
    v.maxLength(maxItems, `must have at most ${maxItems} entries`),
  );
}

/**
 * Whether all items have different keys. Of two changes to one resource only one could be applied,
 * and the client would not know which.
 */
export function areDistinct<T>(items: readonly T[], keyOf: (item: T) => unknown): boolean {
  return new SeededSet(items.map(keyOf)).size === items.length;
}

/** Validates the query. Throws 400 for unknown and duplicate parameters. */
export function readQuery(url: string, entries: v.ObjectEntries): unknown {
  if (!url.includes("?")) return emptyQuery(entries);
  const given: Record<string, string> = Object.create(null);
  for (const [sent, value] of new URL(url).searchParams) {
    // Confluent's API has both spellings, depending on the route.
    const name = sent === "includeAuthorizedOperations" ? "include_authorized_operations" : sent;
    if (!Object.hasOwn(entries, name)) {
      throw badRequest(`Query parameter ${quoted(sent)} is unknown. ${allowed(entries)}`);
    }
    if (name in given) throw badRequest(`Duplicate query parameter ${quoted(name)}.`);
    given[name] = value;
  }
  return check(queryFields(entries), { ...given }, "Query parameter");
}

/** The result of an empty query, which is cached because it is the same each time. */
function emptyQuery(entries: v.ObjectEntries): unknown {
  const known = emptyQueries.get(entries);
  if (known !== undefined) return known;
  const checked = check(queryFields(entries), {}, "Query parameter");
  emptyQueries.set(entries, Object.freeze(checked));
  return checked;
}

const emptyQueries = new WeakMap<v.ObjectEntries, unknown>();

const queries = new WeakMap<v.ObjectEntries, v.GenericSchema>();

/** The schema of a route's query, cached. */
function queryFields(entries: v.ObjectEntries): v.GenericSchema {
  const schema = queries.get(entries) ?? fields(entries);
  queries.set(entries, schema);
  return schema;
}

/** Validates the decoded parameters of a path. */
export function readParams(
  given: Readonly<Record<string, string>>,
  entries: v.ObjectEntries,
): unknown {
  const params: Record<string, unknown> = {};
  for (const [name, schema] of Object.entries(entries)) {
    const parsed = v.safeParse(schema as v.GenericSchema, given[name]);
    if (!parsed.success) {
      throw badRequest(`The ${name} in the path ${parsed.issues[0].message}.`);
    }
    params[name] = parsed.output;
  }
  return params;
}

/** A request body: the JSON as sent, for the fingerprint, and the validated value. */
export interface Body {
  readonly sent: unknown;
  readonly checked: unknown;
}

/** Throws 415 unless the body of a request is declared as JSON. */
export function requireJson(headers: Headers): void {
  const mediaType = headers.get("content-type")?.split(";")[0]?.trim().toLowerCase();
  if (mediaType !== "application/json") {
    throw new HttpError(415, 415, "Unsupported content type. Allowed: application/json.");
  }
}

/**
 * A field named "value" with a number or a boolean. In valid JSON this cannot match inside a
 * string, where the quotes would be escaped.
 */
const UNQUOTED_VALUE = /([{,]\s*"value"\s*:\s*)(-?\d[\d.eE+-]*|true|false)/g;

/**
 * Parses and validates a JSON body. Throws 400 with the first problem.
 *
 * With `hasConfigValues`, a number or a boolean in a field named "value" is read as the text that
 * the client wrote, as in Confluent's REST Proxy. Converting a parsed number back to text would
 * round it: 9223372036854775807 is a common config value, and does not fit into a double.
 */
export function parseBody(
  bytes: Uint8Array,
  schema: v.GenericSchema,
  { hasConfigValues = false }: { readonly hasConfigValues?: boolean } = {},
): Body {
  if (bytes.length === 0) throw badRequest("The request body is empty; it must be a JSON object.");
  let json: string;
  let sent: unknown;
  try {
    json = new TextDecoder("utf-8", { fatal: true, ignoreBOM: false }).decode(bytes);
    sent = parseClientJson(json);
  } catch (error) {
    throw badRequest(`Invalid JSON in the request body${placeOf(error)}.`);
  }
  // Valibot accepts an array as an object without fields.
  if (Array.isArray(sent)) throw badRequest("The request body must be an object.");
  const repeated = duplicateJsonKey(json);
  if (repeated !== null) throw badRequest(`Duplicate field ${quoted(repeated)}.`);
  const withText = hasConfigValues ? json.replace(UNQUOTED_VALUE, '$1"$2"') : json;
  if (withText !== json) sent = parseClientJson(withText);
  const checked = check(schema, sent, "Field");
  if (valueCount(checked) <= SIZE.httpBodyValues) return { sent, checked };
  throw badRequest(
    `The request body has more than ${SIZE.httpBodyValues} values. Divide the request.`,
  );
}

/** What clients send when they have nothing to say. */
const EMPTY_BODY = /^(\{\s*\}|\[\s*\]|null)?$/;

/**
 * Throws 400 unless a body is empty, `{}`, `[]` or `null`. Ignoring other bodies would be
 * dangerous: a client that sends `validate_only` with a DELETE expects that nothing is deleted.
 */
export function requireEmptyBody(bytes: Uint8Array): void {
  if (!EMPTY_BODY.test(new TextDecoder().decode(bytes).trim())) throw unexpectedBody();
}

/**
 * The same check for GET and HEAD. The Fetch API does not expose their bodies, so only the length
 * can show that a body has content. The limit leaves room for `{}` and a line break.
 */
export function requireEmptyLength(headers: Headers): void {
  if (Number(headers.get("Content-Length")) > "{}\r\n".length) throw unexpectedBody();
}

function unexpectedBody(): HttpError {
  return badRequest("This operation takes no request body. Leave the body out, or send {}.");
}

function valueCount(value: unknown): number {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return 1;
  return Object.values(value).reduce((sum: number, inner) => sum + valueCount(inner), 0);
}

/** The position of a syntax error, in characters; empty when the parser does not report one. */
function placeOf(error: unknown): string {
  if (!(error instanceof SyntaxError)) return "";
  return / at position \d+/.exec(error.message)?.[0] ?? "";
}

function check<S extends v.GenericSchema>(
  schema: S,
  value: unknown,
  what: string,
): v.InferOutput<S> {
  const parsed = v.safeParse(schema, value, { abortEarly: true });
  if (parsed.success) return parsed.output;
  const [issue] = parsed.issues;
  const path = v.getDotPath(issue);
  const where = path === null ? "The request body" : `${what} ${quoted(path)}`;
  throw badRequest(`${where} ${issue.message}.`);
}

function allowed(entries: v.ObjectEntries): string {
  const names = Object.keys(entries);
  return names.length === 0 ? "None is allowed here." : `Allowed: ${names.join(", ")}.`;
}

function quoted(name: string): string {
  return JSON.stringify(name.slice(0, 100));
}
