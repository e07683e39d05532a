/**
 * The planner solves two problems with the same search: where the replicas go, and which replica is
 * the preferred leader. This file presents each of them as a `Distribution`.
 */

import type { Distribution } from "./distribution.ts";
import type { Layout } from "./layout.ts";
import { NO_BROKER, Role } from "./replica-table.ts";

export function replicaDistribution({
  table,
  racks,
  destinations,
  receivers,
  replicas,
}: Layout): Distribution {
  return {
    racks,
    destinations,
    totals: replicas.after,
    topics: () => table.topics(),
    choiceOf(partition) {
      const before = table.before(partition);
      const size = table.sizes.get(partition);
      const fixed = select(before, (_, i) => table.role(partition, i) === Role.STAYS);
      const free = select(before, (_, i) => table.role(partition, i) === Role.MAY_LEAVE);
      // When the replication factor is lowered, only existing replicas are candidates.
      if (size < before.length) return { size, fixed, free, candidates: free };
      // A broker that has restarted without its failed directory is a destination, but cannot
      // replace its own replica.
      const isOwnCandidate =
        fixed.length + free.length < before.length &&
        before.some(
          (broker, i) => broker < destinations.length && table.role(partition, i) === Role.LEAVES,
        );
      if (receivers === destinations && !isOwnCandidate)
        return { size, fixed, free, candidates: destinations };
      const others = receivers.filter((broker) => !before.includes(broker));
      return { size, fixed, free, candidates: [...free, ...others] };
    },
    chosenBy: (partition) => table.after(partition),
    choose(partition, brokers) {
      replicas.after.addAll(table.after(partition), -1);
      replicas.after.addAll(brokers, 1);
      table.setAfter(partition, brokers);
    },
  };
}

/**
 * The choice of preferred leaders, to be solved after the replicas are final. A preferred leader
 * can change only if the goal would allow its replica to move.
 */
export function leaderDistribution(layout: Layout): Distribution {
  const { table, racks, destinations, leaders } = layout;
  const chosenBy = (partition: number): number[] => {
    const leader = table.leaders.get(partition);
    return leader === NO_BROKER ? [] : [leader];
  };
  return {
    // Racks do not matter for leaders, so put all brokers in the same rack.
    racks: racks.map(() => 0),
    destinations,
    totals: leaders.after,
    topics: () => table.topics(),
    choiceOf(partition) {
      const former = table.before(partition)[0] ?? NO_BROKER;
      if (table.role(partition, 0) === Role.STAYS) {
        return { size: 1, fixed: [former], free: [], candidates: [] };
      }
      const replicas = table.after(partition);
      const active = select(replicas, (broker) => layout.isDestination(broker));
      const candidates = active.length > 0 ? active : replicas;
      return { size: 1, fixed: [], free: candidates.includes(former) ? [former] : [], candidates };
    },
    chosenBy,
    choose(partition, brokers) {
      leaders.after.addAll(chosenBy(partition), -1);
      leaders.after.addAll(brokers, 1);
      table.leaders.set(partition, brokers[0] ?? NO_BROKER);
    },
  };
}

/** Like `filter`, but allocates nothing in the usual case that all brokers match. */
function select(
  brokers: number[],
  matches: (broker: number, position: number) => boolean,
): number[] {
  return brokers.every(matches) ? brokers : brokers.filter(matches);
}
