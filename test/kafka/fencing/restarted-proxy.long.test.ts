/**
 * Each stock broker reaches the controllers through a proxy of its own, and gets its messages
 * directly, with acks=1. A broker that is fenced while its proxy restarts would acknowledge
 * messages, and then truncate them.
 */

import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { Link } from "../../harness/network/link.ts";
import { CONTROLLER_HOST } from "../../harness/stock/quorum.ts";
import { addressOf, StockCluster } from "../../harness/stock/stock-cluster.ts";

const VERSIONS = ["3.9.2", NEWEST_VERSION];
const BROKER_IDS = [11, 12, 13, 14];
const DOWN_MS = [0, 300, 1000, 3000];
const POLL = { timeout: 60_000, interval: 250 };

/**
 * The options of a broker whose advertised address accepts brokers and clients, and refuses hosts
 * and bridges, as behind a firewall that rejects. Only the JVMs resolve its name to addresses at
 * which the port is open.
 */
async function behindFirewall(version: string) {
  const [port = 0, advertisedPort = 0] = await freePorts(2);
  const link = new Link();
  onTestFinished(() => link.close());
  for (const id of BROKER_IDS) await link.listen(addressOf(id), advertisedPort, port);
  const properties = { "advertised.listeners": `PLAINTEXT://${CONTROLLER_HOST}:${advertisedPort}` };
  return { version, port, properties };
}

test.each(["machines", "miniflare"] as const)(
  "a proxy that restarts causes no fencing and no loss, also if a firewall rejects the check of the listeners (%s)",
  { timeout: 20 * 60_000 },
  async (controllers) => {
    const brokers = [
      ...VERSIONS.map((version) => ({ version })),
      ...(await Promise.all(VERSIONS.map(behindFirewall))),
    ];
    const cluster = new StockCluster({
      controllers,
      brokers,
      partitions: 8,
      intervalMs: 10,
      acks: "1",
    });
    onTestFinished(() => cluster.close());
    await cluster.start();
    const list = () => cluster.client.brokers.list({ includeHeartbeatAge: true }).all();
    const { leaderChanges } = cluster.image;

    for (const downMs of DOWN_MS) {
      for (const { nodeId, link } of cluster.brokers) {
        await cluster.untilMonitored(VERSIONS.length);
        await link.restart(downMs);
        const restartedMs = performance.now();
        const isHeard = async (): Promise<boolean> => {
          const passedMs = performance.now() - restartedMs;
          const broker = (await list()).find(({ broker_id: id }) => id === nodeId);
          return (broker?.heartbeat_age_ms ?? passedMs) < passedMs;
        };
        await expect.poll(isHeard, POLL).toBe(true);
        expect(cluster.events("broker-fenced"), `down for ${downMs} ms`).toEqual([]);
      }
    }

    const checks = async () => (await list()).map((broker) => broker.can_check_listeners);
    await expect.poll(checks, POLL).toEqual([true, true, false, false]);
    await cluster.image.catchUp();
    expect([cluster.image.fencings, cluster.image.leaderChanges]).toEqual([[], leaderChanges]);
    expect((await cluster.traffic.takeWaits()).failedSends).toEqual([]);
    expect(await cluster.traffic.countLost()).toBe(0);
  },
);
