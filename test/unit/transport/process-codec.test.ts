/** The messages between a self-hosted gateway and the process of its controller. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { GatewayReply } from "../../../workers/bindings/controller-rpc.ts";
import {
  decodeProcessCall,
  decodeResults,
  encodeProcessCall,
  encodeResults,
  type NumberedCall,
  type NumberedResult,
} from "../../../workers/machine/process-codec.ts";

const controllerIds = [1, 2, 3];
const callWith = (body: unknown): NumberedCall => {
  const request = { kind: "write", sender: null, api: "createTopics", body } as const;
  return [7, { controllerId: 1, call: { method: "api", request } }];
};
const roundTrip = (call: NumberedCall) => decodeProcessCall(encodeProcessCall(call));

const { value: anyValue } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(null, true, Number.NaN, Number.POSITIVE_INFINITY, 1.5, "#1", "007"),
    fc.integer(),
    fc.string({ unit: "grapheme" }),
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n }),
    fc.uint8Array(),
    fc.array(fc.option(tie("value"), { nil: undefined })),
    fc.dictionary(fc.oneof(fc.string(), fc.constantFrom("0", "length")), tie("value"), {
      noNullPrototype: true,
    }),
  ),
}));

test("a call arrives as it was sent, and the sender's copy stays unchanged", async () => {
  await fc.assert(
    fc.property(anyValue, (body) => {
      const [call, before] = [callWith(body), callWith(structuredClone(body))];
      expect(roundTrip(call)).toEqual(before);
      expect(call).toEqual(before);
    }),
  );
});

test("bytes under a name that a client has chosen do not reach a prototype", () => {
  const body = Object.fromEntries([["__proto__", { key: Uint8Array.of(1) }]]);
  const [, { call }] = roundTrip(callWith(body)) as never as [number, { call: { request: never } }];
  const { body: received } = call.request as { body: object };
  expect(Object.entries(received)).toEqual([["__proto__", { key: Uint8Array.of(1) }]]);
  expect("key" in {}).toBe(false);
});

test("each result keeps its call, and equal replies of a batch arrive as one object", () => {
  const written = (brokerEpoch: bigint): GatewayReply => {
    return {
      kind: "written",
      api: "brokerRegistration",
      body: { brokerEpoch },
      offset: 1,
      epoch: 1,
    };
  };
  const [first, second] = [written(1n), written(2n)];
  const results: NumberedResult[] = [
    [1, { controllerIds, reply: [first, second, second, first] }],
    [2, { controllerIds, error: "lost" }],
    [3, { controllerIds, reply: second }],
    [4, { controllerIds, reply: [] }],
  ];
  const decoded = decodeResults(encodeResults(results));
  expect(decoded).toEqual(results);
  const { reply } = decoded[0]![1] as { reply: readonly GatewayReply[] };
  expect(reply.map((one) => reply.indexOf(one))).toEqual([0, 1, 1, 0]);
});
