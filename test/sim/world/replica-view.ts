/** Reads the state of a controller after a transaction, without changing it. */

import type { LogChange } from "../storage/disk.ts";
import type { ControllerHost } from "./controller-host.ts";
import type { ControllerInstance } from "./controller-instance.ts";
import type { ReplicaView } from "./observation.ts";

/** Null while the controller is not formatted. */
export function viewOf(
  host: ControllerHost,
  instance: ControllerInstance,
  transaction: {
    readonly changes: readonly LogChange[];
    readonly openCalls: number;
    readonly atMs: number;
  },
): ReplicaView | null {
  const { parts } = instance.node;
  if (parts === null) return null;
  const { replica } = parts;
  const { disk } = host;
  return {
    id: host.id,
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
      disk.retention.rows.entries.find(({ deletion }) => deletion === null)?.endOffset ?? null,
    isApplied: parts.log.isApplied,
    work: instance.work.spent,
    workBudget: parts.budget.units,
    ...transaction,
    clockMs: instance.clockMs,
    lastRequestMs: instance.lastRequestMs,
    hasLostDisk: host.hasLostDisk,
  };
}
