/** What the transport tells its controller about peers that run but cannot be used. */

import { expect, test, vi } from "vitest";
import { CONTROLLER_CALL, encodeCallResponse } from "../../../src/protocol/controller-call.ts";
import { PREFIX_BYTES } from "../../../src/protocol/frame-splitter.ts";
import { encodeRequest } from "../../../src/protocol/request-frame.ts";
import { identify } from "../../../workers/machine/peer-identification.ts";
import { Client, Server } from "./network.ts";

test("a refusal is reported when it has lasted for five seconds", async () => {
  const client = await Client.create(await Server.start());
  const vote = encodeRequest({
    api: "vote",
    version: 2,
    correlationId: 0,
    clientId: "test",
    body: {},
  });
  client.clusterId = "other";
  client.start();
  for (let seconds = 0; seconds < 5; seconds++) {
    await expect(client.call(vote)).rejects.toThrow("it belongs to the cluster");
    expect(client.problems).toEqual([]);
    client.tick();
  }
  await expect(client.call(vote)).rejects.toThrow("it belongs to the cluster");
  expect(client.problems[0]).toEqual({
    kind: "refused",
    reason: expect.stringMatching(/^different-cluster, /),
  });
});

test.each([
  { isEmpty: true, hasHadLeader: true, joins: true },
  { isEmpty: true, hasHadLeader: false, joins: false },
  { isEmpty: false, hasHadLeader: true, joins: false },
])(
  "only an empty controller joins a newer generation, and only one that has had a leader: %o",
  async ({ isEmpty, hasHadLeader, joins }) => {
    const origin = {
      restoreId: "r",
      snapshotId: { endOffset: 9, epoch: 1 },
      epoch: 2000,
      timestampMs: 0,
      excludesFormerVoters: true,
    };
    const identity = {
      nodeId: 2,
      clusterId: "c",
      generation: 2000,
      origin,
      hasHadLeader,
      refusal: null,
    };
    const response = encodeCallResponse(0, Buffer.from(JSON.stringify(identity))).subarray(
      PREFIX_BYTES,
    );
    const connection = { versionsOf: () => CONTROLLER_CALL, exchange: async () => response };
    const onOrigin = vi.fn();
    const expected = { ownId: 1, peerId: 2, clusterId: "c", generation: 0, isEmpty, onOrigin };
    const result = await identify(connection as never, () => expected).catch(({ cause }) => cause);
    expect([result, onOrigin.mock.calls]).toEqual(
      joins ? [null, [[origin]]] : ["newer-quorum", []],
    );
  },
);
