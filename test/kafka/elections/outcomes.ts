/**
 * Describes a case and the records of both sides in the terms of the documentation. It uses no rule
 * of Quorate.
 */

import { LeaderRecoveryState } from "../../../src/state/model/metadata-view.ts";
import type { ChangeRecord } from "./apache-builder.ts";
import type { Case } from "./disks.ts";
import { type Ids, type State, without } from "./states.ts";

/** A partition after a record. */
interface Outcome {
  readonly leader: number;
  readonly isUnclean: boolean;
  readonly isr: Ids;
  readonly elr: Ids;
  readonly replicas: Ids;
  readonly isReassigning: boolean;
}

export interface Comparison extends Case {
  readonly apache: Outcome;
  readonly ours: Outcome;
  readonly isIdentical: boolean;
  /**
   * The replicas without their data after the change. The leader's report shows that a replica has
   * caught up.
   */
  readonly emptied: Ids;
  /** The other replicas on registered brokers, including one that the change adds. */
  readonly survivors: Ids;
  /** The ISR that the trigger asks for. */
  readonly wantedIsr: Ids;
  /** The topic or the request allows an unclean election. */
  readonly allowsUnclean: boolean;
}

function outcomeOf({ partition }: State, record: ChangeRecord): Outcome {
  const adding = record?.addingReplicas ?? partition.addingReplicas;
  const removing = record?.removingReplicas ?? partition.removingReplicas;
  return {
    leader: record?.leader ?? partition.leader,
    isUnclean: record?.leaderRecoveryState === LeaderRecoveryState.RECOVERING,
    isr: record?.isr ?? partition.isr,
    elr: record?.eligibleLeaderReplicas ?? partition.elr,
    replicas: record?.replicas ?? partition.replicas,
    isReassigning: adding.length + removing.length > 0,
  };
}

/** Apache's record without the replicas in its ELR that it removes, and whose logs are deleted. */
function withoutRemoved({ partition }: State, record: ChangeRecord): ChangeRecord {
  if (!record?.replicas) return record;
  const { eligibleLeaderReplicas, ...rest } = record;
  const elr = (eligibleLeaderReplicas ?? partition.elr).filter((id) => rest.replicas?.includes(id));
  return isSame(elr, partition.elr) ? rest : { ...rest, eligibleLeaderReplicas: elr };
}

export function comparisonOf(one: Case, record: ChangeRecord, ours: ChangeRecord): Comparison {
  const { state, change, isDiskLost } = one;
  const apache = withoutRemoved(state, record);
  const emptied = emptiedAfter(one);
  const { replicas, isr, addingReplicas } = state.partition;
  const cancelled = change.trigger === "cancellation" ? addingReplicas : [];
  const kept = [...without(replicas, cancelled), ...without(change.target ?? [], replicas)];
  return {
    state,
    change,
    isDiskLost,
    apache: outcomeOf(state, apache),
    ours: outcomeOf(state, ours),
    isIdentical: isSameRecord(apache, ours),
    emptied,
    survivors: kept.filter((id) => !emptied.includes(id) && !state.unregistered.includes(id)),
    wantedIsr: without(change.isr ?? isr, cancelled),
    allowsUnclean: state.isUncleanEnabled || change.mode === "unclean",
  };
}

function emptiedAfter({ state: { emptied }, change, isDiskLost }: Case): Ids {
  if (change.trigger === "alter-partition") return without(emptied, change.isr ?? []);
  if (change.assignment === undefined) return emptied;
  const { brokerId } = change.assignment;
  return isDiskLost ? [...emptied, brokerId] : without(emptied, [brokerId]);
}

function isSameRecord(a: ChangeRecord, b: ChangeRecord): boolean {
  if (a === null || b === null) return a === b;
  return (
    a.leader === b.leader &&
    a.leaderRecoveryState === b.leaderRecoveryState &&
    isSame(a.isr, b.isr) &&
    isSame(a.eligibleLeaderReplicas, b.eligibleLeaderReplicas) &&
    isSame(a.lastKnownElr, b.lastKnownElr) &&
    isSame(a.replicas, b.replicas) &&
    isSame(a.addingReplicas, b.addingReplicas) &&
    isSame(a.removingReplicas, b.removingReplicas) &&
    isSame(a.directories, b.directories)
  );
}

type List = readonly unknown[] | null | undefined;

/** True for the same members in the same order, or if both lists are absent. */
export function isSame(a: List, b: List): boolean {
  if (!a || !b) return !a && !b;
  return a.length === b.length && a.every((member, index) => member === b[index]);
}
