/** The replica of `quorate follow` only fetches. */

import { expect, test } from "vitest";
import { Prng } from "../../../src/base/prng.ts";
import { Replica } from "../../../src/raft/replica.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";
import { MemoryElectionStore } from "../../support/memory-election-store.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import { MemorySnapshotStore } from "../../support/memory-snapshot-store.ts";
import { CLUSTER_ID, DIRECTORY, votersOf } from "./lone-replica.ts";

test.each([1, 3])(
  "an anonymous replica with the id and the directory of one of %i voters sends only fetches without an id",
  (count) => {
    const replica = new Replica({
      isAnonymous: true,
      nodeId: 1,
      directoryId: DIRECTORY[1]!,
      bootstrapVoters: votersOf(count),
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
