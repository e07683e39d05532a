/**
 * What Quorate's elections promise, and how they may differ from Apache's. These checks describe
 * outcomes, and call no rule of Quorate.
 */

import { NO_LEADER } from "../../../src/state/model/metadata-view.ts";
import { type Comparison, isSame } from "./outcomes.ts";
import { type Ids, without } from "./states.ts";

/** These hold in every case. */
export const PROMISES: Readonly<Record<string, (one: Comparison) => boolean>> = {
  "without an emptied replica the records are identical": ({ emptied, isIdentical }) =>
    emptied.length > 0 || isIdentical,
  "a report of the leader has the same record": ({ change, isIdentical }) =>
    change.trigger !== "alter-partition" || isIdentical,
  "an election is unclean only if that is allowed, or Apache's is": (one) =>
    !one.ours.isUnclean || one.allowsUnclean || one.apache.isUnclean,
  "an emptied replica does not lead while a survivor counts": (one) =>
    !one.emptied.includes(one.ours.leader) || !hasSurvivor(one),
  "where an unclean election is allowed, a partition has a leader if Apache's has": (one) =>
    one.ours.leader !== NO_LEADER || one.apache.leader === NO_LEADER || !one.allowsUnclean,
  "a leader is an active replica in the ISR": ({ ours: { leader, isr, replicas }, change }) =>
    leader === NO_LEADER ||
    (isr.includes(leader) && replicas.includes(leader) && change.acceptable.includes(leader)),
  "the ELR has only replicas": ({ ours: { elr, replicas } }) =>
    elr.every((id) => replicas.includes(id)),
  "no replica is removed that Apache keeps": ({ apache, ours }) =>
    apache.replicas.every((id) => ours.replicas.includes(id)),
};

interface Explained {
  readonly name: string;
  /** The beginning of its row in docs/reference/kafka-differences.md. */
  readonly row: string;
  /** The part of the outcome that it explains. */
  readonly part: Part;
  matches(one: Comparison): boolean;
}

type Part = "replicas" | "leader" | "members";

const LAST_REPLICA = "the last replica in the ISR or ELR returns with a new disk";
const NEW_DISK_IN_ISR = "a replica in the ISR gets a new disk";
const UNCLEAN = "an unclean election with an emptied replica";

export const EXPLAINED: readonly Explained[] = [
  {
    name: "a reassignment does not complete on an emptied replica",
    row: "a reassignment to an emptied replica that is still in the ISR",
    part: "replicas",
    matches: (one) =>
      one.ours.isReassigning &&
      !one.apache.isReassigning &&
      vetoedInIsr(one).some((id) => one.apache.replicas.includes(id)),
  },
  {
    name: "an eligible survivor leads instead",
    row: LAST_REPLICA,
    part: "leader",
    matches: (one) =>
      (isApacheLeaderVetoed(one) || vetoedInIsr(one).length > 0) &&
      !one.ours.isUnclean &&
      one.ours.leader === eligibleSurvivors(one)[0],
  },
  {
    name: "the partition stays offline",
    row: LAST_REPLICA,
    part: "leader",
    matches: (one) =>
      isApacheLeaderVetoed(one) &&
      one.ours.leader === NO_LEADER &&
      eligibleSurvivors(one).length === 0,
  },
  {
    name: "an unclean election passes over an emptied replica",
    row: UNCLEAN,
    part: "leader",
    matches: (one) =>
      (isApacheLeaderVetoed(one) || vetoedInIsr(one).length > 0 || wasEmptiedEligible(one)) &&
      one.ours.isUnclean &&
      eligibleSurvivors(one).length === 0 &&
      one.ours.leader === uncleanChoice(one),
  },
  {
    name: "a cancellation passes over an emptied replica",
    row: "a cancelled reassignment without an original replica in the ISR",
    part: "leader",
    matches: (one) => isUncleanRevert(one) && one.ours.leader === revertedLeader(one),
  },
  {
    name: "an emptied replica leaves the ISR",
    row: NEW_DISK_IN_ISR,
    part: "members",
    matches: (one) => vetoedInIsr(one).length > 0 && hasMembers(one),
  },
  {
    name: "the ISR and the ELR follow from the other leader",
    row: LAST_REPLICA,
    part: "members",
    matches: (one) => one.apache.leader !== one.ours.leader && hasMembers(one),
  },
  {
    name: "a cancellation does not put an emptied replica into the ISR",
    row: "a cancelled reassignment without an original replica in the ISR",
    part: "members",
    matches: (one) => isUncleanRevert(one) && hasMembers(one),
  },
];

/**
 * The parts in which the outcomes differ. Records that differ in none of the others differ in their
 * members.
 */
export function differingParts({ apache, ours, isIdentical }: Comparison): Part[] {
  if (isIdentical) return [];
  const parts: Part[] = ["members"];
  if (apache.leader !== ours.leader || apache.isUnclean !== ours.isUnclean) parts.push("leader");
  if (apache.isReassigning !== ours.isReassigning || !isSame(apache.replicas, ours.replicas))
    parts.push("replicas");
  return parts;
}

/** Where an unclean election is allowed, only a survivor that can lead counts. */
function hasSurvivor(one: Comparison): boolean {
  const { survivors, allowsUnclean, change, ours } = one;
  const canLead = (id: number) => change.acceptable.includes(id);
  return survivors.some((id) => ours.replicas.includes(id) && (!allowsUnclean || canLead(id)));
}

function isApacheLeaderVetoed(one: Comparison): boolean {
  return one.emptied.includes(one.apache.leader) && hasSurvivor(one);
}

/** An active, emptied replica is in the ISR, else in the ELR, or else the last known leader. */
function wasEmptiedEligible({ state: { partition }, emptied, change, ours }: Comparison): boolean {
  const { isr, elr, lastKnownElr } = partition;
  const eligible = [isr, elr].find((ids) => ids.length > 0) ?? lastKnownElr;
  return eligible.some(
    (id) => emptied.includes(id) && ours.replicas.includes(id) && change.acceptable.includes(id),
  );
}

function vetoedInIsr(one: Comparison): Ids {
  return hasSurvivor(one) ? one.wantedIsr.filter((id) => one.emptied.includes(id)) : [];
}

/** Our ISR before the election. A cancellation that leaves it empty adds a replica. */
function inSync({ wantedIsr, emptied, ours, change }: Comparison): Ids {
  if (change.trigger === "cancellation" && wantedIsr.length === 0)
    return without(ours.replicas, emptied).slice(0, 1);
  return without(wantedIsr, emptied).filter((id) => ours.replicas.includes(id));
}

/** The replicas that keep all committed messages while the ISR is below the min ISR. */
function formerMembers({ state: { partition, hasElr }, change }: Comparison): Ids {
  return hasElr ? without([...partition.isr, ...partition.elr], change.uncleanShutdown ?? []) : [];
}

/** The active survivors with all committed messages, in the order in which Kafka prefers them. */
function eligibleSurvivors(one: Comparison): Ids {
  const { state, change, ours, emptied } = one;
  const isr = inSync(one);
  const eligible = isr.length > 0 ? isr : without(formerMembers(one), emptied);
  const preferred = change.mode === "preferred" ? ours.replicas.slice(0, 1) : [];
  return [...preferred, state.partition.leader, ...ours.replicas].filter(
    (id) => eligible.includes(id) && ours.replicas.includes(id) && change.acceptable.includes(id),
  );
}

/**
 * The last known leader as in Kafka. Otherwise the survivor that left the ISR last if an emptied
 * replica could have led cleanly, or else the first one.
 */
function uncleanChoice(one: Comparison): number | undefined {
  const { state, change, ours, emptied } = one;
  const { isr, lastKnownElr } = state.partition;
  const active = without(ours.replicas, emptied).filter((id) => change.acceptable.includes(id));
  const hasNoMember = inSync(one).length + formerMembers(one).length === 0;
  const lastKnown = lastKnownElr.find((id) => hasNoMember && active.includes(id));
  // In these states, the replicas have left the ISR in the order of their ids.
  const latest = active.find((id) => isr.includes(id)) ?? Math.max(...active);
  return lastKnown ?? (wasEmptiedEligible(one) ? latest : active[0]);
}

/** Apache puts the first original replica into the ISR, and that one is emptied. */
function isUncleanRevert({ change, wantedIsr, emptied, apache }: Comparison): boolean {
  const isRevert = change.trigger === "cancellation" && wantedIsr.length === 0;
  return isRevert && emptied.includes(apache.replicas[0] ?? NO_LEADER);
}

function revertedLeader({ ours, emptied, change }: Comparison): number {
  const active = ours.replicas.filter((id) => change.acceptable.includes(id));
  return without(active, emptied)[0] ?? active[0] ?? NO_LEADER;
}

/**
 * True when the ISR and the ELR are those that Kafka's rules give for our leader, without the
 * emptied replicas.
 */
function hasMembers(one: Comparison): boolean {
  const { state, ours } = one;
  const isr = inSync(one);
  if (ours.isUnclean) return isSame(ours.isr, [ours.leader]) && ours.elr.length === 0;
  let expected = isr.length === 0 && ours.leader !== NO_LEADER ? [ours.leader] : isr;
  // Without an ELR, the last members stay listed.
  if (expected.length === 0 && !state.hasElr)
    expected = state.partition.isr.filter((id) => ours.replicas.includes(id));
  const members = formerMembers(one).filter((id) => ours.replicas.includes(id));
  const elr = isr.length < state.minIsr ? without(members, expected) : [];
  return isSame(ours.isr, expected) && isSame(ours.elr, elr.toSorted());
}
