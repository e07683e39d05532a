/** Brokers stop, fail and return. */

import { setTimeout as sleep } from "node:timers/promises";
import { msUntilInSync, msUntilReleased } from "../failures/stopped-broker.ts";
import { accept, BROKERS, type LargeQuorum, type QuorumState, until } from "./large-quorum.ts";

const [FIRST, SECOND, THIRD] = BROKERS;
const MANY = Array.from({ length: 100 }, (_, i) => FIRST + i);
const TIMEOUT_MS = 120_000;
/** The periodic elections run each second here, instead of every five minutes. */
const PERIODIC_TASKS_MS = 3000;

const allFail = (quorum: LargeQuorum): Promise<void> => quorum.fail(quorum.cluster.brokerIds);

async function comeBack(quorum: LargeQuorum, brokerIds: readonly number[]): Promise<void> {
  for (const id of brokerIds) quorum.cluster.broker(id).resume();
  await quorum.image.untilLeaderless((count) => count < quorum.topics, TIMEOUT_MS);
}

async function loseDirectory(quorum: LargeQuorum): Promise<void> {
  await quorum.image.catchUp();
  const [at] = quorum.image.partitions();
  const directory = at?.partition.directories[at.partition.replicas.indexOf(FIRST)] ?? "";
  const response = await quorum.call("brokerHeartbeat", {
    brokerId: FIRST,
    brokerEpoch: quorum.cluster.broker(FIRST).epoch,
    currentMetadataOffset: BigInt(Number.MAX_SAFE_INTEGER),
    offlineLogDirs: [directory],
  });
  accept([response]);
  await quorum.untilOutOfSync(FIRST);
}

function addToIsrs(maxPartitions: number): QuorumState {
  return {
    async prepare(quorum) {
      await quorum.fail([SECOND, THIRD]);
      await quorum.untilQuiet();
      await quorum.cluster.broker(SECOND).sendHeartbeat();
      quorum.cluster.broker(SECOND).resume();
    },
    happens: ({ cluster, image }) =>
      msUntilInSync(cluster, image, SECOND, { timeoutMs: TIMEOUT_MS, maxPartitions }),
  };
}

async function setMinInsyncReplicas(quorum: LargeQuorum, count: number): Promise<void> {
  const configs = [{ name: "min.insync.replicas", configOperation: 0, value: String(count) }];
  const resources = [{ resourceType: 4, resourceName: "", configs }];
  accept((await quorum.call("incrementalAlterConfigs", { resources })).responses);
}

export const BROKER_STATES: Readonly<Record<string, QuorumState>> = {
  "one of three brokers stops": {
    happens: ({ cluster }) => msUntilReleased(cluster, FIRST, TIMEOUT_MS),
  },
  "one of three brokers fails": { happens: (quorum) => quorum.fail([FIRST]) },
  "all brokers fail": { happens: allFail },
  "all brokers fail, without eligible leader replicas": { release: "4.0", happens: allFail },
  "a controller becomes active while all brokers are dead": {
    async prepare(quorum) {
      await allFail(quorum);
      await (await quorum.cluster.active()).kill();
    },
    happens: () => sleep(PERIODIC_TASKS_MS),
  },
  "all brokers return": {
    prepare: allFail,
    async happens(quorum) {
      await comeBack(quorum, BROKERS);
      await quorum.image.untilLeaderless((count) => count === 0, TIMEOUT_MS);
    },
  },
  "half of 100 dead brokers return": {
    isEmpty: true,
    async prepare(quorum) {
      for (const id of MANY.slice(BROKERS.length)) await quorum.cluster.addBroker(id);
      await quorum.createTopics();
      await allFail(quorum);
    },
    happens: (quorum) => comeBack(quorum, MANY.slice(0, MANY.length / 2)),
  },
  "all brokers are dead for 5 minutes": {
    prepare: allFail,
    happens: () => sleep(PERIODIC_TASKS_MS),
  },
  "one of three brokers is dead for 5 minutes": {
    prepare: (quorum) => quorum.fail([FIRST]),
    happens: () => sleep(PERIODIC_TASKS_MS),
  },
  "a log directory fails": { happens: loseDirectory },
  "a broker asks to be fenced": {
    happens: ({ cluster }) =>
      until("the broker is fenced", () => cluster.broker(FIRST).requestFenced(true)),
  },
  "a broker is unregistered": {
    async happens(quorum) {
      accept([await quorum.call("unregisterBroker", { brokerId: FIRST })]);
      await quorum.untilOutOfSync(FIRST);
    },
  },
  "a broker registers again after an unclean stop": {
    async happens({ cluster }) {
      await cluster.broker(FIRST).stop();
      await cluster.addBroker(FIRST);
    },
  },
  "AlterPartition adds a returned broker to up to 50,000 ISRs": addToIsrs(50_000),
  "AlterPartition adds a returned broker to up to 66,400 ISRs": addToIsrs(66_400),
  "the default min.insync.replicas changes while two of three brokers are dead": {
    async prepare(quorum) {
      // Only partitions below the minimum have an ELR.
      await setMinInsyncReplicas(quorum, 2);
      await quorum.fail([SECOND, THIRD]);
    },
    async happens(quorum) {
      await setMinInsyncReplicas(quorum, 1);
      // One record, whose application takes long. A change waits for that.
      await setMinInsyncReplicas(quorum, 1);
    },
  },
};
