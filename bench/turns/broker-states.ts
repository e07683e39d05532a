/** Brokers stop, fail and return. */

import type { LargeCluster } from "../../harness/controller/large-cluster.ts";
import { repeat, type Scenario, state } from "./state.ts";

const SESSION_MS = 9000;
const ALL = [1, 2, 3];
const MANY = Array.from({ length: 100 }, (_, i) => i + 1);
const HALF = MANY.slice(0, 50);
const RETRY_MS = 100;

/** Long enough to fence all brokers, one after the other. */
const allFail = (cluster: LargeCluster): void => cluster.run(60_000, []);

/** Sends a heartbeat every 100 ms until the broker may stop. */
function stop(cluster: LargeCluster, brokerId: number): void {
  const others = ALL.filter((id) => id !== brokerId);
  repeat(() => {
    const { shouldShutDown } = cluster.heartbeat(brokerId, { wantShutDown: true });
    cluster.run(RETRY_MS, others);
    return shouldShutDown;
  });
}

/** All brokers return at the same time; their heartbeats continue for a while. */
function comeBack(cluster: LargeCluster, brokerIds: readonly number[]): void {
  for (const id of brokerIds) cluster.heartbeat(id);
  cluster.run(5000, brokerIds);
}

/** Asks the same until the broker is fenced, as brokers do. */
function fence(cluster: LargeCluster, brokerId: number): void {
  repeat(() => {
    const { isFenced } = cluster.heartbeat(brokerId, { wantFence: true });
    cluster.run(RETRY_MS, []);
    return isFenced;
  });
}

/** The broker repeats the failed directories in every heartbeat. */
function loseDirectory(cluster: LargeCluster, brokerId: number): void {
  const offlineLogDirs = [...(cluster.view().broker(brokerId)?.logDirs ?? [])];
  for (let i = 0; i < 10; i++) {
    cluster.heartbeat(brokerId, { offlineLogDirs });
    cluster.run(1000, [2, 3]);
  }
}

export const BROKER_STATES: readonly Scenario[] = [
  state("one of three brokers stops", (cluster) => stop(cluster, 1)),
  state("one of three brokers fails", (cluster) => cluster.run(30_000, [2, 3])),
  state("all brokers fail", allFail),
  state("all brokers fail, without eligible leader replicas", allFail, { elr: false }),
  state(
    "a controller becomes active while all brokers are dead",
    (cluster) => {
      cluster.restart();
      cluster.run(30_000, []);
    },
    { prepare: allFail },
  ),
  state("all brokers return", (cluster) => comeBack(cluster, ALL), { prepare: allFail }),
  state("half of 100 dead brokers return", (cluster) => comeBack(cluster, HALF), {
    brokers: 100,
    prepare: (cluster) => cluster.run(6 * SESSION_MS, []),
  }),
  state("all brokers are dead for 5 minutes", (cluster) => cluster.run(370_000, []), {
    prepare: allFail,
  }),
  state("one of three brokers is dead for 5 minutes", (cluster) => cluster.run(370_000, [2, 3]), {
    prepare: (cluster) => cluster.run(30_000, [2, 3]),
  }),
  state("a log directory fails", (cluster) => loseDirectory(cluster, 1)),
  state("a broker asks to be fenced", (cluster) => fence(cluster, 1)),
  state("a broker is unregistered", (cluster) => {
    cluster.call("unregisterBroker", { brokerId: 1 });
    cluster.run(30_000, [2, 3]);
  }),
  state("a broker registers again after an unclean stop", (cluster) => {
    repeat(() => {
      const errorCode = cluster.register(1);
      cluster.run(RETRY_MS, [2, 3]);
      return errorCode === 0;
    });
  }),
];
