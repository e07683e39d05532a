/** The ConfirmLeader request between controllers. */

import { expect, test } from "vitest";
import { APIS, apiNameOf } from "../../../src/protocol/apis.ts";
import {
  decodeConfirmLeaderRequest,
  decodeConfirmLeaderResponse,
  encodeConfirmLeaderRequest,
  encodeConfirmLeaderResponse,
  isConfirmLeaderRequest,
} from "../../../src/protocol/confirm-leader.ts";
import { encodeRequest } from "../../../src/protocol/request-frame.ts";

const QUESTION = {
  leaderEpoch: 2 ** 31 - 1,
  leaderId: 3,
  voterDirectoryId: "gsFJBQJ4SU6Q3TuzknC-FA",
};

test("ConfirmLeader requests and responses decode to the encoded value", () => {
  const bytes = encodeConfirmLeaderRequest(QUESTION);
  expect(bytes).toHaveLength(26);
  expect(decodeConfirmLeaderRequest(bytes)).toEqual(QUESTION);
  const response = { leaderEpoch: 7, leaderId: -1 };
  expect(encodeConfirmLeaderResponse(response)).toHaveLength(8);
  expect(decodeConfirmLeaderResponse(encodeConfirmLeaderResponse(response))).toEqual(response);
});

test("a ConfirmLeader request cannot be confused with a Kafka request", () => {
  const bytes = encodeConfirmLeaderRequest(QUESTION);
  expect(isConfirmLeaderRequest(bytes)).toBe(true);
  expect(Object.values(APIS).every(({ key }) => key >= 0)).toBe(true);
  expect(apiNameOf(new DataView(bytes.buffer).getInt16(0))).toBeNull();
  const fetch = { api: "fetch", version: 18, correlationId: 1, clientId: "", body: {} } as const;
  expect(isConfirmLeaderRequest(encodeRequest(fetch))).toBe(false);
});

test("ConfirmLeader messages of a wrong length are malformed", () => {
  const bytes = encodeConfirmLeaderRequest(QUESTION);
  expect(() => decodeConfirmLeaderRequest(bytes.subarray(1))).toThrow(
    "message of 25 bytes instead of 26",
  );
  expect(() => decodeConfirmLeaderResponse(bytes)).toThrow("message of 26 bytes instead of 8");
});
