/**
 * Derives the history of replicas from Kafka's records. Each controller does so during replay, so
 * the log needs no further record, and the history also grows while an Apache controller leads.
 * Snapshots keep it (`snapshots/record-details.ts`).
 */

import { type Uuid, ZERO_UUID } from "../../base/uuid.ts";
import type { BrokerState, PartitionState, ReplicaHistory } from "../model/metadata-view.ts";
import { isDirectoryOf, LOST_DIR, MIGRATING_DIR, UNASSIGNED_DIR } from "./leader-election.ts";

export type BrokerOf = (brokerId: number) => BrokerState | null;
type Entry = Omit<ReplicaHistory, "brokerId">;

const NOTHING: Entry = { leftIsrEpoch: 0, dataDirectory: ZERO_UUID, isEmptied: false };

/**
 * The history after a change from `before` to `after`. `brokerOf` returns the registrations at that
 * change.
 */
export function historyAfter(
  before: PartitionState,
  after: PartitionState,
  brokerOf: BrokerOf,
): PartitionState["history"] {
  let history: ReplicaHistory[] | undefined;
  for (const [position, brokerId] of after.replicas.entries()) {
    let entry: Entry = before.history?.find((one) => one.brokerId === brokerId) ?? NOTHING;
    const to = after.directories[position] ?? UNASSIGNED_DIR;
    const from = before.directories[before.replicas.indexOf(brokerId)] ?? to;
    if (from !== to) entry = afterAssignment(entry, from, to, brokerOf(brokerId));
    const wasInSync = before.isr.includes(brokerId);
    if (!after.isr.includes(brokerId)) {
      if (wasInSync) entry = { ...entry, leftIsrEpoch: after.partitionEpoch };
    } else if (!wasInSync) entry = afterJoining(to, brokerOf(brokerId));
    else if (entry.isEmptied && after.leader === brokerId) entry = NOTHING;
    const { leftIsrEpoch, dataDirectory, isEmptied } = entry;
    if (leftIsrEpoch === 0 && dataDirectory === ZERO_UUID) continue;
    history ??= [];
    history.push({ brokerId, leftIsrEpoch, dataDirectory, isEmptied });
  }
  return history;
}

function afterAssignment(entry: Entry, from: Uuid, to: Uuid, broker: BrokerState | null): Entry {
  const wasAway = entry.dataDirectory !== ZERO_UUID;
  const dataDirectory = wasAway ? entry.dataDirectory : from;
  const intact = { ...NOTHING, leftIsrEpoch: entry.leftIsrEpoch };
  // A broker that was started without its disk can get it back.
  if (to === dataDirectory || isReserved(dataDirectory)) return intact;
  if (to === LOST_DIR) return { ...entry, dataDirectory };
  const isMove = !wasAway && (broker === null || isDirectoryOf(broker, from));
  return isMove ? intact : { ...entry, dataDirectory, isEmptied: true };
}

/**
 * A replica on a new disk can catch up before its broker has reported the directory. That report
 * must not count as a loss.
 */
function afterJoining(directory: Uuid, broker: BrokerState | null): Entry {
  const isOnNewDisk =
    broker !== null &&
    !isDirectoryOf(broker, directory) &&
    !broker.failedLogDirs.includes(directory);
  return isOnNewDisk ? { ...NOTHING, dataDirectory: UNASSIGNED_DIR } : NOTHING;
}

/** These ids do not say where the data is. */
function isReserved(directory: Uuid): boolean {
  return directory === UNASSIGNED_DIR || directory === MIGRATING_DIR || directory === LOST_DIR;
}
