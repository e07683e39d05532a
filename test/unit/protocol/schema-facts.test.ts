/** Compares the fields and versions of every schema with those of the newest Kafka release. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import {
  requestHeaderVersion,
  responseHeaderVersion,
} from "../../../src/protocol/request-frame.ts";
import type { Field, Fields } from "../../../src/protocol/schema/schema.ts";
import { kafkaFixture } from "../../support/kafka-fixtures.ts";
import { EVERY_SCHEMA } from "./every-schema.ts";

interface FieldFact {
  path: string;
  type: string;
  versions: string;
  nullableVersions?: string;
  tag?: number;
  taggedVersions?: string;
  default?: string;
  ignorable?: true;
  flexibleVersions?: "none";
}

const ZEROS: readonly unknown[] = [false, 0, 0n, "", "AAAAAAAAAAAAAAAAAAAAAA", undefined];

function factOf(path: string, field: Field): FieldFact {
  const isZero =
    ZEROS.includes(field.default) ||
    (field.default !== null && typeof field.default === "object" && "length" in field.default);
  const element = typeof field.element === "string" ? field.element : "struct";
  return {
    path,
    type: field.type === "array" ? `array of ${element}` : field.type,
    versions: field.versions,
    ...(field.nullable !== null && { nullableVersions: field.nullable }),
    ...(field.tag !== null && { tag: field.tag, taggedVersions: field.taggedVersions ?? "" }),
    ...(!isZero && { default: String(field.default) }),
    ...(field.ignorable && { ignorable: true as const }),
    ...(field.neverFlexible && { flexibleVersions: "none" as const }),
  };
}

function flatten(fields: Fields, prefix = ""): FieldFact[] {
  return Object.entries(fields).flatMap(([name, field]) => {
    const inner = field.fields ?? (typeof field.element === "string" ? null : field.element);
    const path = prefix + name;
    return [factOf(path, field), ...(inner === null ? [] : flatten(inner, `${path}.`))];
  });
}

function versionsOf(min: number, max: number): string {
  return min === max ? `${min}` : `${min}-${max}`;
}

/** A line describes either a schema or, if it has a path, one of its fields. */
const LINES = kafkaFixture<{ schema: string; path?: string }>("schemas");

test("the schemas have the names and versions of Kafka's messages, records and control records", () => {
  const ours = EVERY_SCHEMA.map(({ type, apiKey, schema }) => ({
    schema: schema.name,
    type,
    apiKey,
    validVersions: versionsOf(schema.minVersion, schema.maxVersion),
    flexibleVersions: schema.flexible,
  }));
  ours.sort((a, b) => (a.schema < b.schema ? -1 : 1));
  expect(ours).toEqual(LINES.filter(({ path }) => path === undefined));
});

test.each(EVERY_SCHEMA.map(({ schema }) => [schema.name, schema] as const))(
  "%s has Kafka's fields in Kafka's order",
  (name, { fields }) => {
    const ours = flatten(fields).map((fact) => ({ schema: name, ...fact }));
    expect(ours).toEqual(LINES.filter(({ schema, path }) => schema === name && path !== undefined));
  },
);

test("the API table has the keys, versions, headers and forwarding of Kafka's controller listener", () => {
  const ours = Object.values(APIS).map((api) => ({
    key: api.key,
    name: api.name,
    min: api.request.minVersion,
    max: api.request.maxVersion,
    reqHeaderAtMax: requestHeaderVersion(api as never, api.request.maxVersion),
    respHeaderAtMax: responseHeaderVersion(api as never, api.request.maxVersion),
    forwardable: api.forwardable,
  }));
  expect(ours).toEqual(kafkaFixture("controller-apis"));
});

test("the error codes equal Kafka's", () => {
  const errors = kafkaFixture<{ name: string; code: number }>("errors");
  expect(ErrorCode).toEqual(Object.fromEntries(errors.map(({ name, code }) => [name, code])));
});
