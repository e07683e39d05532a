/**
 * Quorate's one addition to Kafka's election that concerns messages. Followers truncate their logs
 * to that of the leader, so a leader that has lost its disk would erase the surviving replicas. The
 * veto keeps such a replica from leading.
 *
 * A new directory id does not prove that the data is gone. The veto therefore never makes another
 * replica eligible: it can leave a partition offline, but only an operator or the config of the
 * topic accepts a loss.
 */

import { NO_LEADER, type PartitionState } from "../model/metadata-view.ts";
import { eligibleReplicas, isEmptied, ranked } from "../model/survivors.ts";
import type { Veto } from "./leader-election.ts";
import { type BrokerOf, historyAfter } from "./replica-history.ts";

/** What the veto knows besides the partition. */
export interface VetoRules {
  readonly brokerOf: BrokerOf;
  /** The topic's unclean.leader.election.enable, whatever the mode of this election. */
  readonly isUncleanEnabled: boolean;
}

/** A change of a partition before its election. */
interface PendingChange {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** One for each replica before the change. */
  readonly directories: PartitionState["directories"];
  /** The replicas that the leader reports in sync with this change. */
  readonly reportedInSync: readonly number[];
  /** The topic or the request allows an unclean election. */
  readonly allowsUnclean: boolean;
  isAcceptable(replica: number): boolean;
}

export const NO_VETO: Veto = { replicas: [], substitutes: [] };

/**
 * The rules, for the state after the change:
 * - A replica that its leader reports in sync is not emptied.
 * - An emptied replica does not lead while a registered broker has a survivor.
 * - Where an unclean election is allowed, availability comes first, so only a survivor that can
 *   lead now counts.
 */
export function vetoOf(before: PartitionState, change: PendingChange, brokerOf: BrokerOf): Veto {
  const { replicas, isr, directories, reportedInSync, allowsUnclean, isAcceptable } = change;
  // Replay never counts a leader as emptied, but this election decides whether it stays the leader.
  const history = historyAfter(
    before,
    { ...before, isr, directories, leader: NO_LEADER },
    brokerOf,
  );
  const after = { ...before, history };

  const emptied = replicas.filter((id) => isEmptied(after, id) && !reportedInSync.includes(id));
  if (emptied.length === 0) return NO_VETO;
  const survivors = replicas.filter((id) => !emptied.includes(id) && brokerOf(id) !== null);
  if (survivors.length === 0) return NO_VETO;
  if (!allowsUnclean) return { replicas: emptied, substitutes: [] };

  if (!survivors.some(isAcceptable)) return NO_VETO;
  const couldLead = (id: number) => eligibleReplicas(before).includes(id) && isAcceptable(id);
  return {
    replicas: emptied,
    substitutes: emptied.some(couldLead) ? ranked(after, survivors) : [],
  };
}

/**
 * The replicas that are vetoed while the partition does not change and no unclean election is
 * allowed.
 */
export function standingVeto(partition: PartitionState, brokerOf: BrokerOf): readonly number[] {
  const noChange = {
    ...partition,
    reportedInSync: [],
    allowsUnclean: false,
    isAcceptable: () => true,
  };
  return vetoOf(partition, noChange, brokerOf).replicas;
}
