/**
 * A restored quorum has the cluster ID and the node IDs of the quorum that it replaces. Its
 * controllers recognize each other by their generation, and keep the former voters away from Raft.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import {
  decodeCallResponse,
  encodeControllerCall,
  encodeGeneration,
} from "../../../../src/protocol/controller-call.ts";
import { withLengthPrefix } from "../../../../src/protocol/frame-splitter.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";

const GENERATION = 2000;
const SEPARATE = "A recovery or a restore has put the two controllers into separate quorums.";
const PROPERTIES = { "controller.listener.names": "OPEN", listeners: "OPEN://:1" };

/** Connects to a controller of the restored quorum, as a controller with this generation. */
function identify(generation: number | null) {
  const cluster = new Cluster({ seed: 7, controllers: 1, properties: PROPERTIES });
  const origin = { restoreId: "r", snapshotId: { endOffset: 9, epoch: 1 }, timestampMs: 0 };
  const restore = { ...origin, epoch: GENERATION, excludesFormerVoters: true } as const;
  cluster.api(1, { kind: "format", document: { ...cluster.document, restore } });
  cluster.run(100);
  const stream = cluster.open(1, { listener: "OPEN", host: "10.0.0.2" });
  const payload = encodeGeneration(generation);
  const call = encodeControllerCall({ correlationId: 0, senderId: 2, kind: "identify", payload });
  stream.send(withLengthPrefix(call));
  const identity = decodeCallResponse(stream.frames.shift()!) as Uint8Array;
  return { stream, identity: JSON.parse(new TextDecoder().decode(identity)) };
}

test.each([0, GENERATION - 1, GENERATION + 1])(
  "a controller of generation %i is refused, and cannot even fetch as an observer",
  (generation) => {
    const { stream, identity } = identify(generation);
    expect(identity).toMatchObject({ generation: GENERATION, refusal: SEPARATE });
    expect(stream.call("fetch", { replicaState: { replicaId: 2 } }).errorCode).toBe(
      ErrorCode.UNKNOWN_SERVER_ERROR,
    );
  },
);

test.each([GENERATION, null])("a controller of generation %s is accepted", (generation) => {
  const { stream, identity } = identify(generation);
  expect(identity).toMatchObject({ generation: GENERATION, refusal: null });
  // The request reaches Raft, which misses its partition.
  expect(stream.call("fetch", { replicaState: { replicaId: 2 } }).errorCode).toBe(
    ErrorCode.INVALID_REQUEST,
  );
});
