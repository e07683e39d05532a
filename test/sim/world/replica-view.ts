/** Reads the state of a controller after a transaction, without changing it. */

import type { LogChange } from "../storage/disk.ts";
import { voterSetsOf } from "../voters/voter-sets.ts";
import type { ControllerInstance } from "./controller-instance.ts";
import type { ReplicaView } from "./observation.ts";
import type { World } from "./world.ts";

/** Null while the controller is not formatted, and while it recovers. */
export function viewOf(
  world: World,
  instance: ControllerInstance,
  changes: readonly LogChange[],
): ReplicaView | null {
  const { parts } = instance.node;
  if (parts === null) return null;
  const { replica } = parts;
  const { host } = instance;
  const { disk } = host;
  const voterSets = voterSetsOf(world, disk.log);
  const listed = voterSets.at(-1)?.voters.find(({ id }) => id === host.id);
  return {
    id: host.id,
    directoryId: host.directoryId,
    instance: instance.number,
    role: replica.role,
    epoch: replica.epoch,
    leaderId: replica.leaderId,
    highWatermark: replica.highWatermark,
    epochStartOffset: replica.epochStartOffset,
    storedEpoch: disk.election?.leaderEpoch ?? 0,
    fetchTimeoutMs: replica.fetchTimeoutMs,
    votedId: disk.election?.votedId ?? -1,
    voters: replica.voters().map(({ id }) => id),
    voterSets,
    log: disk.log,
    // A getter, because it grows between transactions.
    get durableEndOffset() {
      return disk.durableEndOffset;
    },
    stateLastOffset: disk.state.lastOffset,
    stateEpoch: disk.log.epochAt(disk.state.lastOffset),
    stateDigest: disk.state.digest,
    stateOrigin: disk.retention.stateOrigin,
    logStartOffset: disk.retention.logStartOffset,
    oldestSnapshotOffset:
      disk.retention.rows.entries
        .filter(({ deletion }) => deletion === null)
        .sort((a, b) => a.endOffset - b.endOffset)[0]?.endOffset ?? null,
    snapshotExpiryMs: disk.retention.snapshotExpiryMs,
    isApplied: parts.log.isApplied,
    work: instance.work.spent,
    workBudget: parts.budget.units,
    changes,
    openCalls: world.peerCalls.openCalls(instance),
    atMs: world.scheduler.nowMs,
    latestRightTimeMs: world.damage.clocks.latestRightTimeMs,
    clockMs: instance.clockMs,
    quorumOffsetMs: parts.clock.timeMs(0),
    lastRequestMs: instance.lastRequestMs,
    hasLostDisk: listed !== undefined && listed.directoryId !== host.directoryId,
  };
}
