/**
 * Keeps a replica that has lost its disk (an "emptied" replica) from being elected. Followers
 * truncate their logs to match the leader's, so an empty leader would erase the surviving replicas.
 * Kafka has no such rule. `partitionChange` applies this "veto" before each election.
 *
 * We infer the loss from a new directory ID, which does not prove that the data is gone. The veto
 * therefore never makes another replica eligible. It may leave a partition offline, but only the
 * operator or the topic's config can accept losing messages.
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
  /** The new directory for each of the replicas that the partition had before the change. */
  readonly directories: PartitionState["directories"];
  /** The replicas that the leader reports in sync with this change. */
  readonly reportedInSync: readonly number[];
  /** The topic or the request allows an unclean election. */
  readonly allowsUnclean: boolean;
  isAcceptable(replica: number): boolean;
}

export const NO_VETO: Veto = { replicas: [], substitutes: [] };

/**
 * Returns the replicas that must not lead after a change:
 * - An emptied replica is vetoed as long as a registered broker has a surviving replica.
 * - A replica that the leader reports as in sync no longer counts as emptied.
 * - If an unclean election is allowed, availability comes first. The veto then applies only if a
 *   survivor can lead right now.
 */
export function vetoOf(before: PartitionState, change: PendingChange, brokerOf: BrokerOf): Veto {
  const { replicas, isr, directories, reportedInSync, allowsUnclean, isAcceptable } = change;
  // `historyAfter` never counts the leader as emptied. Pretend that there is no leader, because
  // this election is about to decide whether it may stay.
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
