/** The faults whose effect on applications `applications` measures. */

import { setTimeout as sleep } from "node:timers/promises";
import type { StockCluster } from "../../harness/stock/stock-cluster.ts";
import type { FaultName } from "./results.ts";

/**
 * Long enough for a message to each broker, and for a returning broker to learn that it was fenced.
 */
const AFTERMATH_MS = 2000;
/** Long enough for a session to expire, and for the brokers to act on that. */
const SESSION_END_MS = 12_000;

/**
 * Resolves when no further message can be affected, with the ids of the brokers that may rightly be
 * fenced once.
 */
type Fault = (cluster: StockCluster) => Promise<readonly number[]>;

/**
 * In the order of a run. The first faults warm up the code for leader changes in the JVMs. The
 * faults with short waits come before the first restart of a broker, because a JVM that has just
 * started delays messages by a second or more.
 */
export const FAULTS: Readonly<Record<FaultName, Fault>> = {
  async longFreeze(cluster) {
    await freeze(cluster, 11, 15_000);
    return [11];
  },
  async shortFreeze(cluster) {
    await freeze(cluster, 13, 5000);
    return [];
  },
  async lostLinks(cluster) {
    for (const { link } of cluster.brokers) link.cut();
    await sleep(15_000);
    for (const { link } of cluster.brokers) link.restore();
    await sleep(AFTERMATH_MS);
    await cluster.untilInSync();
    return [];
  },
  async none() {
    await sleep(SESSION_END_MS);
    return [];
  },
  async controller(cluster) {
    await (await cluster.activeController()).kill();
    await cluster.activeController();
    await sleep(SESSION_END_MS);
    return [];
  },
  async crash(cluster) {
    await cluster.broker(12).kill();
    await sleep(SESSION_END_MS);
    return [12];
  },
  async quickRestart(cluster) {
    const broker = cluster.broker(12);
    await broker.kill();
    await broker.start();
    await broker.waitRunning();
    await cluster.untilInSync();
    return [12];
  },
  async rollingRestart(cluster) {
    for (const broker of cluster.brokers) {
      await broker.stop();
      await broker.start();
      await broker.waitRunning();
      await cluster.untilInSync();
    }
    return cluster.brokers.map(({ nodeId }) => nodeId);
  },
  async controllerAndBroker(cluster) {
    const active = await cluster.activeController();
    await Promise.all([active.kill(), cluster.broker(11).kill()]);
    await sleep(SESSION_END_MS);
    return [11];
  },
};

async function freeze(cluster: StockCluster, brokerId: number, durationMs: number): Promise<void> {
  cluster.broker(brokerId).suspend();
  await sleep(durationMs);
  cluster.broker(brokerId).resume();
  await sleep(AFTERMATH_MS);
}
