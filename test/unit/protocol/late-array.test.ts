/** Late decoding accepts, refuses and returns what the ordinary decoder does. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { attempt, MalformedError } from "../../../src/base/malformed-error.ts";
import { Prng } from "../../../src/base/prng.ts";
import { APIS, type RequestInit } from "../../../src/protocol/apis.ts";
import {
  encodeRequest,
  readRequest,
  readRequestBody,
} from "../../../src/protocol/request-frame.ts";
import { MAX_LATE_BYTES, MAX_LATE_ELEMENTS } from "../../../src/protocol/schema/late-array.ts";
import { arbitraryMessage, damaged } from "./arbitrary-message.ts";

const api = "incrementalAlterConfigs";
type Request = RequestInit<typeof api>;

const { request: SCHEMA } = APIS[api];
const VERSIONS = Array.from({ length: SCHEMA.maxVersion + 1 }, (_, version) => version);
const HEADER_BYTES = 10;

function frameOf(body: Request, version: number): Uint8Array {
  return encodeRequest({ api, version, correlationId: 1, clientId: "", body });
}

function read(bytes: Uint8Array, decodesLate: boolean) {
  return attempt(() => {
    const frame = readRequest(bytes);
    frame.body.decodesLate = decodesLate;
    return readRequestBody(api, frame);
  });
}

/** Compares both decoders, and returns what the late one has done. */
function compare(bytes: Uint8Array): "refused" | "late" | "at once" {
  const [ordinary, late] = [read(bytes, false), read(bytes, true)];
  if (late instanceof MalformedError) {
    expect(ordinary).toBeInstanceOf(MalformedError);
    return "refused";
  }
  // This is outside `attempt`, because a decision does not expect a decoding error.
  const resources = late.resources.map((one) => ({ ...one, configs: [...one.configs] }));
  expect({ ...late, resources }).toEqual(ordinary);
  return late.resources.some(({ configs }) => !Array.isArray(configs)) ? "late" : "at once";
}

function requestWith(configs: readonly { name: string; value: string | null }[]): Request {
  return { resources: [{ resourceType: 2, resourceName: "t", configs }], validateOnly: true };
}

/** Mostly ASCII, which is the only text that stays encoded, and sometimes near the limits. */
const MOSTLY_LATE: fc.Arbitrary<Request> = fc.record({
  validateOnly: fc.boolean(),
  resources: fc.array(
    fc.record({
      resourceType: fc.integer({ min: -128, max: 127 }),
      resourceName: fc.string({ maxLength: 4 }),
      configs: fc.oneof(
        ...[3, 3, MAX_LATE_ELEMENTS + 4].map((maxLength) =>
          fc.array(
            fc.record({
              name: fc.string({ maxLength: 4 }),
              configOperation: fc.integer({ min: -128, max: 127 }),
              value: fc.option(fc.string({ maxLength: maxLength === 3 ? 150 : 60, size: "max" })),
            }),
            { maxLength, size: "max" },
          ),
        ),
      ),
    }),
    { minLength: 1, maxLength: 3 },
  ),
});

describe.each(VERSIONS)("in version %i", async (version) => {
  const requests = fc.oneof(MOSTLY_LATE, arbitraryMessage(SCHEMA, version) as typeof MOSTLY_LATE);
  const samples = await fc.sample(requests, { numRuns: 200, seed: 1 });
  const frames = samples.map((one) => frameOf(one, version));

  test("both decoders return the same for valid requests", () => {
    expect(new Set(frames.map(compare))).toEqual(new Set(["late", "at once"]));
  });

  test("both decoders agree on randomly damaged requests", () => {
    const prng = Prng.fromNumber(version);
    const seen = { refused: 0, late: 0, "at once": 0 };
    for (const frame of frames) {
      const [header, body] = [frame.subarray(0, HEADER_BYTES), frame.subarray(HEADER_BYTES)];
      for (let i = 0; i < 15; i++) seen[compare(Buffer.concat([header, damaged(body, prng)]))] += 1;
    }
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(50);
  });

  test("both decoders agree on every change of one byte in a small request", () => {
    const configs = [
      { name: "a", value: null },
      { name: "", value: "bc" },
    ];
    const frame = frameOf(requestWith(configs), version);
    const seen = new Set<string>();
    for (let at = HEADER_BYTES; at < frame.length; at++)
      for (let byte = 0; byte < 256; byte++) seen.add(compare(frame.with(at, byte)));
    expect([...seen]).toEqual(expect.arrayContaining(["late", "refused"]));
  });

  test("both decoders refuse a null name", () => {
    const frame = frameOf(requestWith([{ name: "", value: "v" }]), version);
    const lengthBytes = version === 0 ? 2 : 1;
    const at = frame.indexOf("v".charCodeAt(0)) - 2 * lengthBytes - 1;
    expect(compare(frame.slice().fill(version === 0 ? 0xff : 0, at, at + lengthBytes))).toBe(
      "refused",
    );
  });

  test.each([
    ["64 operations", MAX_LATE_ELEMENTS, "", "late"],
    ["65 operations", MAX_LATE_ELEMENTS + 1, "", "at once"],
    ["a value just below 2 KiB", 1, "x".repeat(MAX_LATE_BYTES - 20), "late"],
    ["two values of 1 KiB", 2, "x".repeat(MAX_LATE_BYTES / 2), "at once"],
    ["a value that is not ASCII", 1, "é", "at once"],
  ])("a resource with %s is decoded as expected", (_, length, value, outcome) => {
    const configs = Array.from({ length }, () => ({ name: "a", value }));
    expect(compare(frameOf(requestWith(configs), version))).toBe(outcome);
  });
});

test("an operation with an unknown tagged field is decoded at once", () => {
  const frame = [...frameOf(requestWith([{ name: "a", value: "v" }]), 1)];
  const [count, tag, size] = [1, 9, 1];
  frame.splice(frame.indexOf("v".charCodeAt(0)) + 1, 1, count, tag, size, 0);
  expect(compare(Uint8Array.from(frame))).toBe("at once");
});
