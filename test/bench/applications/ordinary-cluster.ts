/**
 * The topics and clients of `applications`. They include what makes a failover hard: more replicas
 * than the controller changes in one batch, replicas without a copy, and quiet partitions, on which
 * no second producer wakes up a leader that waits in vain.
 */

import type { Traffic } from "../../harness/kafka/client-session.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import type { StockCluster } from "../../harness/stock/stock-cluster.ts";
import type { WaitName } from "./results.ts";

/** The traffic of the stock cluster is the busy topic: both producers write to every partition. */
export const CLUSTER = {
  brokers: Array.from({ length: 3 }, () => ({ version: NEWEST_VERSION })),
  partitions: 3,
  producers: 2,
  intervalMs: 20,
  // An election at a random moment would count for the fault of that moment.
  controllerProperties: { "auto.leader.rebalance.enable": "false" },
};
/** With the clients' topics and the internal ones, each broker then has about 1,800 replicas. */
export const IDLE_TOPICS = 140;

const configs = { "min.insync.replicas": "2" };
const EVERY_ORDER = [
  [11, 12, 13],
  [12, 13, 11],
  [13, 11, 12],
  [11, 13, 12],
  [12, 11, 13],
  [13, 12, 11],
];
/** Each partition has its own producer, which sends about two messages a second. */
const QUIET = { partitions: 12, producers: 12, intervalMs: 40 };
const COMMITS = { partitions: 3, intervalMs: 250 };

/** What all clients together have felt in one period. */
export interface Felt {
  readonly longestMs: Readonly<Record<WaitName, number>>;
  /** The errors of sends, offset commits and transactions. */
  readonly failures: readonly string[];
  readonly rebalances: number;
}

export interface Clients {
  /** Reports on the time since the previous call, once every open request has ended. */
  takeWaits(): Promise<Felt>;
  countLost: Traffic["countLost"];
}

/** Adds the other topics and clients to a cluster that has started. */
export async function populate(cluster: StockCluster, idleTopics: number): Promise<Clients> {
  const { session, traffic: busy } = cluster;
  const assignments = [...EVERY_ORDER, ...EVERY_ORDER];
  for (const { nodeId } of cluster.brokers)
    await session.createTopic(`single-${nodeId}`, { assignments: [[nodeId]] });
  await session.createTopic("quiet", { assignments, configs });
  const quiet = await session.startTraffic("quiet", QUIET);
  await session.createTopic("commits", {
    assignments: assignments.slice(0, COMMITS.partitions),
    configs,
  });
  const takeCommitWaits = await session.startCommits("commits", COMMITS);
  for (let index = 0; index < idleTopics; index++)
    await session.createTopic(`idle-${index}`, { assignments, configs });
  // Brokers create their logs in order, so a message in the last topic shows that all exist.
  await session.produce(`idle-${idleTopics - 1}`, { count: 100, prefix: "first", hasKeys: true });
  return {
    async takeWaits() {
      const [commits, ...sends] = await Promise.all([
        takeCommitWaits(),
        busy.takeWaits(),
        quiet.takeWaits(),
      ]);
      return {
        longestMs: {
          producer: Math.max(...sends.map(({ producerWaitMs }) => producerWaitMs)),
          consumer: Math.max(...sends.map(({ consumerWaitMs }) => consumerWaitMs)),
          "offset commit": Math.max(...commits.offsetWaitsMs),
          transaction: Math.max(...commits.transactionWaitsMs),
        },
        failures: [...commits.failures, ...sends.flatMap(({ failedSends }) => failedSends)],
        rebalances: commits.rebalances,
      };
    },
    countLost: async () => (await busy.countLost()) + (await quiet.countLost()),
  };
}
