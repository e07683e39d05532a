/**
 * Describes for operators which replicas have lost their disks, and which ones an offline partition
 * can get as its leader.
 */

import { isPause } from "../../base/steps.ts";
import { type MetadataView, NO_LEADER, type PartitionState } from "../model/metadata-view.ts";
import {
  electsSurvivors,
  eligibleReplicas,
  isEmptied,
  leftIsrEpoch,
  ranked,
} from "../model/survivors.ts";
import { standingVeto } from "./emptied-veto.ts";
import { isActive, isDirectoryOf, LOST_DIR } from "./leader-election.ts";
import { restoredReplicas } from "./replica-evidence.ts";

/**
 * - `failed`: the broker has reported the directory of the replica as offline.
 * - `missing`: the broker has registered without that directory.
 * - `emptied`: the broker has then created the replica in another directory, and it has not been in
 *   sync since.
 */
export const DISK_PROBLEMS = ["failed", "missing", "emptied"] as const;
export type DiskProblem = (typeof DISK_PROBLEMS)[number];

/** What is wrong with the disk of a broker's replica, or null. */
export function diskProblemOf(
  view: MetadataView,
  partition: PartitionState,
  brokerId: number,
): DiskProblem | null {
  const broker = view.broker(brokerId);
  const directory = partition.directories[partition.replicas.indexOf(brokerId)];
  if (broker === null || directory === undefined || isDirectoryOf(broker, directory))
    return isEmptied(partition, brokerId) ? "emptied" : null;
  return directory === LOST_DIR || broker.failedLogDirs.includes(directory) ? "failed" : "missing";
}

export interface Candidate {
  readonly brokerId: number;
  readonly isActive: boolean;
  /**
   * This replica will be elected automatically once its broker and directory are available. The
   * name is that of the API's field, and does not mean that the broker is in `AwaitedBrokers`.
   */
  readonly isAwaited: boolean;
  /** See `leftIsrEpoch`. */
  readonly leftIsrEpoch: number;
  /** See `restoredReplicas`. */
  readonly isRestored: boolean;
}

/**
 * The replicas of a partition without a leader, the probably most complete one first; undefined if
 * it has a leader.
 */
export function leaderCandidates(
  view: MetadataView,
  partition: PartitionState,
): Candidate[] | undefined {
  if (partition.leader !== NO_LEADER) return undefined;
  const veto = electsSurvivors(view.node) ? standingVeto(partition, (id) => view.broker(id)) : [];
  const electable = eligibleReplicas(partition).filter((id) => !veto.includes(id));
  const restored = restoredReplicas(view, partition);
  return ranked(partition).map((brokerId) => ({
    brokerId,
    isActive: isActive(view, brokerId),
    isAwaited: electable.includes(brokerId),
    leftIsrEpoch: leftIsrEpoch(partition, brokerId),
    isRestored: restored.includes(brokerId),
  }));
}

/**
 * Finds the first partition that is offline because of emptied replicas, and returns them. Returns
 * none if all brokers are fenced. A long search also gives up early, and gets further next time.
 */
export function firstBlockingReplicas(view: MetadataView): { brokerId: number }[] {
  if (view.markedCounts().offlinePartitions === 0 || !electsSurvivors(view.node)) return [];
  if (view.brokers().every(({ fenced }) => fenced)) return [];
  const [first] = view.searchMarked("awaiting-survivor");
  if (first === undefined || isPause(first)) return [];
  return first.partition.history?.filter((one) => one.isEmptied) ?? [];
}
