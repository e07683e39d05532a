/**
 * The faults of machines and of the network between them. The workload heals the network after
 * each.
 */

import type { Host } from "../../../harness/network/host.ts";
import { FAULTS, type FaultContext } from "../driver/faults.ts";
import type { Machines } from "./machines.ts";
import type { StockBrokers } from "./stock-brokers.ts";

const LOSS_PERCENT = 15;
const ROUNDS_WITH_LOSS = 4;

type Inject = (context: FaultContext) => Promise<void>;

/** The `progress` of their context also waits until a stock broker has created a topic. */
export function networkFaults(
  { network, hostOf, quorate }: Machines,
  brokers: Pick<StockBrokers, "hosts" | "waitFenced">,
): Record<string, Inject> {
  const controllerHosts = quorate.controllers.map(hostOf);
  /**
   * A fault that lasts until the service has returned without the leader's host, or in spite of it.
   */
  const atLeader =
    (begin: (leader: Host[], followers: Host[]) => Promise<void>): Inject =>
    async ({ leader, followers, progress }) => {
      await begin([hostOf(leader)], followers.map(hostOf));
      await progress();
    };
  return {
    "kill-leader": FAULTS["kill-leader-until-replaced"].inject,
    "suspend-leader": FAULTS["stop-leader-until-replaced"].inject,
    "cut-off-leader": atLeader((leader) => network.cut(leader)),
    "drop-packets-from-leader": atLeader((leader) => network.drop(leader, network.except(leader))),
    "drop-packets-to-leader": atLeader((leader) => network.drop(network.except(leader), leader)),
    // The brokers still reach a controller that cannot commit.
    "cut-leader-from-followers": atLeader((leader, followers) => network.cut(leader, followers)),
    "cut-leader-from-one-follower": atLeader((leader, followers) =>
      network.cut(leader, followers.slice(1)),
    ),
    "change-address-of-leader": atLeader(([leader]) => network.changeAddress(leader!)),
    async "lose-packets"({ progress }) {
      await network.drop(controllerHosts, network.hosts, LOSS_PERCENT);
      await network.drop(network.except(controllerHosts), controllerHosts, LOSS_PERCENT);
      for (let round = 0; round < ROUNDS_WITH_LOSS; round++) await progress();
    },
    /** No peer learns that its connections have ended. */
    async "power-off-leader"({ signals, leader }) {
      await network.cut([hostOf(leader)]);
      await signals.kill(leader);
      await signals.restart(leader);
    },
    async "restart-all"({ signals }) {
      await Promise.all(quorate.controllers.map((controller) => signals.kill(controller)));
      await Promise.all(quorate.controllers.map((controller) => signals.restart(controller)));
    },
    /**
     * The producer still reaches the broker, which must acknowledge nothing while its partitions
     * move.
     */
    async "cut-off-broker"({ prng }) {
      const [id, host] = [...brokers.hosts][prng.below(brokers.hosts.size)]!;
      const otherBrokers = [...brokers.hosts.values()].filter((other) => other !== host);
      await network.cut([host], [...controllerHosts, ...otherBrokers]);
      await brokers.waitFenced(id);
    },
  };
}
