/** The replica of `quorate follow` only fetches. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { Prng } from "../../../src/base/prng.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { decodeResponse, encodeResponse } from "../../../src/protocol/request-frame.ts";
import type { Address } from "../../../src/raft/membership/peer-endpoints.ts";
import { Replica } from "../../../src/raft/replica.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";
import { MemoryElectionStore } from "../../support/memory-election-store.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import { MemorySnapshotStore } from "../../support/memory-snapshot-store.ts";
import { CLUSTER_ID, DIRECTORY, votersOf } from "./lone-replica.ts";

function anonymousReplica(count: number, bootstrapServers: Address[] = []): Replica {
  return new Replica({
    isReadReplica: true,
    nodeId: 1,
    directoryId: DIRECTORY[1]!,
    bootstrapVoters: votersOf(count),
    bootstrapServers,
    clusterId: CLUSTER_ID,
    listenerName: "CONTROLLER",
    snapshots: new Snapshots(new MemorySnapshotStore()),
    log: new MemoryLog(),
    elections: new MemoryElectionStore(),
    prng: Prng.fromNumber(1),
    nowMs: 0,
    timing: DEFAULT_TIMING,
    kraftVersionRange: { min: 0, max: 1 },
  });
}

test.each([1, 3])(
  "an anonymous replica with the id and the directory of one of %i voters sends only fetches without an id",
  (count) => {
    const replica = anonymousReplica(count);
    const sent = new Set<string>();
    for (let nowMs = 0; nowMs < 10 * DEFAULT_TIMING.electionTimeoutMs; nowMs += 100) {
      replica.onDeadline(nowMs);
      for (const effect of replica.takeEffects()) {
        if (effect.kind !== "send") throw new Error(`Unexpected ${effect.kind}`);
        const { replicaState } = effect.body as { replicaState?: { replicaId: number } };
        sent.add(`${effect.api} ${replicaState?.replicaId}`);
        replica.onFailure(effect.correlationId, nowMs);
      }
    }
    expect([...sent]).toEqual(["fetch -1"]);
    expect([replica.isVoter, replica.role, replica.epoch]).toEqual([false, "unattached", 0]);
  },
);

test("an anonymous replica reaches the leader at a bootstrap server until another controller responds there", () => {
  const replica = anonymousReplica(0, [{ host: "balancer", port: 1 }]);
  let nowMs = 0;
  const respond = (errorCode: number): string | undefined => {
    nowMs += 100;
    replica.onDeadline(nowMs);
    const [fetch] = replica.takeEffects();
    if (fetch?.kind !== "send") throw new Error("No fetch was sent");
    const currentLeader = { leaderId: 2, leaderEpoch: 1 };
    const partitions = [{ partitionIndex: 0, errorCode, currentLeader }];
    const body = {
      responses: [{ topicId: METADATA_TOPIC_ID, partitions }],
      nodeEndpoints: [{ nodeId: 2, host: "advertised", port: 1 }],
    };
    const bytes = encodeResponse(APIS.fetch, 18, 0, body);
    replica.onResponse(fetch.correlationId, decodeResponse("fetch", 18, bytes).body, nowMs);
    return replica.endpointOf(2)?.host;
  };
  expect(respond(ErrorCode.NONE)).toBe("balancer");
  expect(respond(ErrorCode.NONE)).toBe("balancer");
  expect(respond(ErrorCode.NOT_LEADER_OR_FOLLOWER)).toBe("advertised");
});
