/** A controller uses a connection only if the expected node of its own quorum answers there. */

import { expect, test, vi } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { CONTROLLER_CALL, encodeCallResponse } from "../../../src/protocol/controller-call.ts";
import { PREFIX_BYTES } from "../../../src/protocol/frame-splitter.ts";
import { encodeResponseFrame } from "../../../src/protocol/request-frame.ts";
import { type Expectation, identify } from "../../../workers/machine/peer-identification.ts";

const ORIGIN = {
  restoreId: "r",
  snapshotId: { endOffset: 9, epoch: 1 },
  epoch: 2000,
  timestampMs: 0,
  excludesFormerVoters: true,
};
const RESTORED = { generation: 2000, origin: ORIGIN, hasHadLeader: true };

/** Returns "accepted", or the cause of the failure. No peer here may change our generation. */
async function outcomeOf(connection: object, changes: Partial<Expectation>): Promise<string> {
  const onOrigin = vi.fn();
  const expected = { ownId: 1, peerId: 2, clusterId: "c", generation: 0, isEmpty: false, onOrigin };
  const outcome = await identify(connection as never, () => ({ ...expected, ...changes })).then(
    (refusal) => refusal ?? "accepted",
    ({ cause }) => cause,
  );
  expect(onOrigin).not.toHaveBeenCalled();
  return outcome;
}

test.each<[string, string, object, Partial<Expectation>]>([
  ["the expected node", "accepted", {}, {}],
  ["another node", "wrong-node", { nodeId: 3 }, {}],
  ["any node at a bootstrap address", "accepted", { nodeId: 3 }, { peerId: -2 }],
  ["a voter from before our restore", "former-voter", {}, { generation: 2000 }],
  ["a voter of an earlier restore", "former-voter", RESTORED, { generation: 3000 }],
  ["a voter of our restore", "accepted", RESTORED, { generation: 2000 }],
  ["an empty controller", "accepted", { generation: null }, { generation: 2000 }],
  [
    "a restored voter at an address that a client has named",
    "newer-quorum",
    RESTORED,
    { isEmpty: true, peerId: -1 },
  ],
])("a Quorate peer that is %s: %s", async (_, outcome, changes, expectation) => {
  const identity = { nodeId: 2, clusterId: "c", generation: 0, refusal: null, ...changes };
  const frame = encodeCallResponse(0, Buffer.from(JSON.stringify(identity)));
  const exchange = async () => frame.subarray(PREFIX_BYTES);
  expect(await outcomeOf({ versionsOf: () => CONTROLLER_CALL, exchange }, expectation)).toBe(
    outcome,
  );
});

const CONTROLLER_KEYS = [APIS.vote.key, APIS.fetch.key];

test.each<[string, string, number[], number, Partial<Expectation>]>([
  ["a voter of our cluster", "accepted", CONTROLLER_KEYS, ErrorCode.INVALID_REQUEST, {}],
  ["a broker", "wrong-node", [APIS.fetch.key], ErrorCode.NONE, { isReadReplica: true }],
  [
    "in another cluster",
    "different-cluster",
    CONTROLLER_KEYS,
    ErrorCode.INCONSISTENT_CLUSTER_ID,
    {},
  ],
  [
    "a voter from before our import",
    "former-voter",
    CONTROLLER_KEYS,
    ErrorCode.INVALID_REQUEST,
    { generation: 2000 },
  ],
])("an Apache peer that is %s: %s", async (_, outcome, keys, errorCode, expectation) => {
  const versionsOf = (key: number) =>
    keys.includes(key) ? { minVersion: 0, maxVersion: 1 } : undefined;
  const frame = encodeResponseFrame(APIS.vote, 1, 0, { errorCode });
  const exchange = async () => frame.subarray(PREFIX_BYTES);
  expect(await outcomeOf({ versionsOf, exchange }, expectation)).toBe(outcome);
});
