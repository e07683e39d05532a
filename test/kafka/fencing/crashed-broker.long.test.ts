/**
 * `kill -9` of stock brokers with default properties and 300 partitions, on machines with TLS and
 * behind bridges.
 */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { type StockBroker, StockCluster } from "../../harness/stock/stock-cluster.ts";

const BROKERS = [
  { nodeId: 11, version: "3.9.2" },
  { nodeId: 12, version: NEWEST_VERSION },
];
const CRASHES = ["alone", "with the active controller"].flatMap((how) =>
  BROKERS.map((broker) => ({ ...broker, how })),
);
const DUPLICATE = "DUPLICATE_BROKER_REGISTRATION";
const MAX_CRASHES = 3;

/** Kills a broker, restarts it as soon as it is fenced, and returns the cause of the fencing. */
async function crash(
  cluster: StockCluster,
  broker: StockBroker,
  withController: boolean,
): Promise<unknown> {
  await cluster.untilMonitored();
  const earlier = cluster.events("broker-fenced").length;
  const fencings = () => cluster.events("broker-fenced").slice(earlier);
  const active = withController ? await cluster.activeController() : null;
  await Promise.all([active?.kill(), broker.kill()]);
  await expect.poll(fencings).toMatchObject([{ brokerId: broker.nodeId }]);
  await cluster.recover();
  return fencings()[0]?.cause;
}

describe.each(["machines", "miniflare"] as const)("%s", (controllers) => {
  let cluster: StockCluster;
  beforeAll(() => {
    const brokers = [...BROKERS, { version: NEWEST_VERSION }];
    cluster = new StockCluster({ controllers, brokers, partitions: 300, intervalMs: 100 });
    return cluster.start();
  });
  beforeEach(() => cluster.image.catchUp());
  afterAll(() => cluster.close());

  test.for(CRASHES)(
    "a broker $version that is killed $how is fenced before its session ends, registers at its first attempt, and no message is lost",
    async ({ nodeId, how }, { annotate }) => {
      const broker = cluster.broker(nodeId);
      const earlier = cluster.image.fencings.length;
      const causes: unknown[] = [];
      // If a busy machine stalls a process during the crash, the controller rightly waits for the
      // end of the session.
      while (causes.length < MAX_CRASHES && causes.at(-1) !== "connections-closed")
        causes.push(await crash(cluster, broker, how !== "alone"));
      await annotate(`causes: ${causes.join()}`);

      const doubts = JSON.stringify(cluster.events("broker-disconnected"));
      expect(causes.at(-1), doubts).toBe("connections-closed");
      expect(cluster.image.fencings.slice(earlier)).toEqual(causes.map(() => nodeId));
      expect(broker.logText()).not.toContain(DUPLICATE);
      expect((await cluster.traffic.takeWaits()).failedSends).toEqual([]);
      expect(await cluster.traffic.countLost()).toBe(0);
    },
  );

  test.for(BROKERS)(
    "a second process with the id of a live broker $version is refused, and its crash does not fence that broker",
    async (options) => {
      const { fencings, registrations } = cluster.image;
      const before = structuredClone({ fencings, registrations });
      await cluster.untilMonitored();
      const second = await cluster.createBroker(options);
      await second.start();
      await expect.poll(() => second.logText(), { timeout: 300_000 }).toContain(DUPLICATE);
      await second.kill();

      await cluster.untilMonitored();
      await cluster.image.catchUp();
      expect({ fencings, registrations }).toEqual(before);
    },
  );
});
