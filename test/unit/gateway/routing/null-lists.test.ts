/** Null stands for an optional list or dictionary that is left out. */
import * as v from "valibot";
import { expect, test } from "vitest";
import {
  dictionary,
  fields,
  int32,
  listOf,
  parseBody,
  text,
} from "../../../../workers/gateway/routing/input.ts";

const schema = fields({
  ids: v.optional(listOf(int32)),
  levels: v.optional(dictionary(text(9), int32, { message: "must be an object", shape: {} })),
  rack: v.optional(text(9)),
});
const parsed = (json: string) => parseBody(new TextEncoder().encode(json), schema).checked;

test("null is the same as an absent list or dictionary, and an empty one is not", () => {
  expect(parsed('{"ids":null,"levels":null}')).toEqual({});
  expect(parsed('{"ids":[],"levels":{}}')).toEqual({ ids: [], levels: {} });
});

test("other values are still refused", () => {
  expect(() => parsed('{"ids":1}')).toThrow('Field "ids" must be an array.');
  expect(() => parsed('{"rack":null}')).toThrow('Field "rack" must be a string.');
});
