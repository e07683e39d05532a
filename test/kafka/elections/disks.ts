/**
 * Enumerates what only Quorate considers: which replicas are emptied, and which brokers are
 * unregistered.
 */

import { ZERO_UUID } from "../../../src/base/uuid.ts";
import type { BrokerState, ReplicaHistory } from "../../../src/state/model/metadata-view.ts";
import { isEmptied } from "../../../src/state/model/survivors.ts";
import { UNASSIGNED_DIR } from "../../../src/state/partitions/leader-election.ts";
import { partitionChange } from "../../../src/state/partitions/partition-change.ts";
import {
  reassignmentRevert,
  reassignmentTo,
} from "../../../src/state/partitions/partition-reassignment.ts";
import type { ChangeRecord } from "./apache-builder.ts";
import { type Change, OTHER_DIR } from "./changes.ts";
import { CURRENT_DIR, type Ids, type State, subsetsOf, without } from "./states.ts";

/** A state with the history that the replay of its records has left. */
export interface DiskState extends State {
  readonly emptied: Ids;
  readonly unregistered: Ids;
}

/** A change of a state. */
export interface Case {
  readonly state: DiskState;
  readonly change: Change;
  /**
   * Only for an assignment: the broker has registered without the directory of its replica.
   * Otherwise it moves the replica.
   */
  readonly isDiskLost: boolean;
}

/**
 * A leader is never emptied. An unregistered broker is not active, and its disk makes no
 * difference.
 */
export function* diskStatesOf(state: State): Generator<DiskState> {
  const { active, hasElr, minIsr, isUncleanEnabled } = state;
  const { replicas, leader } = state.partition;
  for (const emptied of subsetsOf(without(replicas, [leader]))) {
    const partition = { ...state.partition, history: historyOf(state, emptied) };
    for (const unregistered of subsetsOf(without(replicas, [...active, ...emptied])))
      yield { partition, active, hasElr, minIsr, isUncleanEnabled, emptied, unregistered };
  }
}

/**
 * Replicas have left the ISR in their order, so that the last one to leave is not the first choice
 * of Apache.
 */
function historyOf({ partition: { replicas, isr } }: State, emptied: Ids): ReplicaHistory[] {
  return replicas
    .filter((id) => emptied.includes(id) || !isr.includes(id))
    .map((brokerId) => ({
      brokerId,
      leftIsrEpoch: isr.includes(brokerId) ? 0 : brokerId,
      dataDirectory: emptied.includes(brokerId) ? OTHER_DIR : ZERO_UUID,
      isEmptied: emptied.includes(brokerId),
    }));
}

/**
 * An assignment moves a survivor or empties it. It brings an emptied replica back to the disk with
 * its data.
 */
export function casesOf(state: DiskState, change: Change): Case[] {
  const plain = { state, change, isDiskLost: false };
  if (change.assignment === undefined) return [plain];
  const { brokerId } = change.assignment;
  if (state.unregistered.includes(brokerId)) return [];
  return state.emptied.includes(brokerId) ? [plain] : [plain, { state, change, isDiskLost: true }];
}

function brokerWith(...logDirs: string[]): BrokerState {
  return { logDirs, failedLogDirs: [] } as Partial<BrokerState> as BrokerState;
}

const BOTH_DISKS = brokerWith(CURRENT_DIR, OTHER_DIR);
const NEW_DISK = brokerWith(OTHER_DIR);

/**
 * The record of Quorate's `partitionChange`, with the arguments that the decision for the trigger
 * passes.
 */
export function quorateRecord({ state, change, isDiskLost }: Case): ChangeRecord {
  const { isUncleanEnabled, unregistered } = state;
  const brokerOf = (id: number) => {
    if (unregistered.includes(id)) return null;
    return isDiskLost && id === change.assignment?.brokerId ? NEW_DISK : BOTH_DISKS;
  };
  const record = partitionChange(state.partition, targetOf(state, change), {
    mode: change.mode,
    elrEnabled: state.hasElr,
    minInsyncReplicas: state.minIsr,
    recordVersion: 2,
    isAcceptable: (id) => change.acceptable.includes(id),
    veto: { brokerOf, isUncleanEnabled },
  });
  return record?.data ?? null;
}

function targetOf({ partition }: State, change: Change) {
  const { trigger, isr = partition.isr, uncleanShutdown = [], assignment, target } = change;
  const [topicId, partitionIndex] = [ZERO_UUID, 0];
  if (target !== undefined) {
    const directoryOf = () => UNASSIGNED_DIR;
    return { topicId, partitionIndex, directoryOf, ...reassignmentTo(partition, target) };
  }
  if (trigger === "cancellation") {
    const revert = reassignmentRevert(partition, (id) => isEmptied(partition, id));
    return { topicId, partitionIndex, ...revert?.target };
  }
  if (assignment !== undefined) {
    const directories = partition.directories.with(assignment.brokerId - 1, assignment.directory);
    return { topicId, partitionIndex, directories };
  }
  const isReportedByLeader = trigger === "alter-partition";
  return { topicId, partitionIndex, isr, uncleanShutdown, isReportedByLeader };
}
