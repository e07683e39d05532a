/**
 * Stock brokers whose bridges lose their links to a deployment under Miniflare. The outages last
 * 15 s. `QUORATE_OUTAGE_SECONDS=15,60,300` adds longer ones.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { StockCluster } from "../harness/stock/stock-cluster.ts";

const OUTAGE_SECONDS = (process.env.QUORATE_OUTAGE_SECONDS ?? "15").split(",").map(Number);
const SESSION_TIMEOUT_MS = 9000;
const POLL = { interval: 500 };

const cluster = new StockCluster({
  controllers: "miniflare",
  brokers: [{ version: NEWEST_VERSION }, { version: "3.9.2" }, { version: NEWEST_VERSION }],
  partitions: 300,
  intervalMs: 200,
});
let before: { readonly fencings: number; readonly leaderChanges: number };

beforeAll(() => cluster.start());
afterAll(() => cluster.close());
beforeEach(async () => {
  await cluster.image.catchUp();
  before = { fencings: cluster.image.fencings.length, leaderChanges: cluster.image.leaderChanges };
});
afterEach(() => {
  for (const { link } of cluster.brokers) link.restore();
});

/** The time since the last heartbeat of each broker, at the active controller. */
async function heartbeatAgesMs(): Promise<number[]> {
  const brokers = await cluster.client.brokers.list({ includeHeartbeatAge: true }).all();
  return brokers.map((broker) => broker.heartbeat_age_ms ?? Number.POSITIVE_INFINITY);
}

/** Waits for a heartbeat of each broker after this call. */
async function untilAllHeard(): Promise<void> {
  const startMs = performance.now();
  const areAllHeard = async (): Promise<boolean> => {
    const passedMs = performance.now() - startMs;
    return Math.max(...(await heartbeatAgesMs())) < passedMs;
  };
  await expect.poll(areAllHeard, POLL).toBe(true);
}

/** What has happened since the start of the test. */
async function consequences() {
  const { image, traffic } = cluster;
  const { failedSends } = await traffic.takeWaits();
  await image.catchUp();
  return {
    fenced: image.fencings.slice(before.fencings),
    leaderChanges: image.leaderChanges - before.leaderChanges,
    failedSends,
  };
}

const NONE = { fenced: [], leaderChanges: 0, failedSends: [] };

const OUTAGES = OUTAGE_SECONDS.flatMap((seconds) =>
  [0, 5].flatMap((apartSeconds) =>
    (["alive", "dead"] as const).map((old) => [seconds, apartSeconds, old] as const),
  ),
);

test.each(OUTAGES)(
  "no broker is fenced and no leader changes when all links are down for %i s and return %i s apart, with the old connections %s",
  async (seconds, apartSeconds, oldConnections) => {
    for (const { link } of cluster.brokers) link.cut();
    await sleep(1000 * seconds);
    expect(Math.min(...(await heartbeatAgesMs()))).toBeGreaterThan(SESSION_TIMEOUT_MS);
    for (const [index, { link }] of cluster.brokers.entries()) {
      if (index > 0) await sleep(1000 * apartSeconds);
      link.restore(oldConnections);
    }
    // The first heartbeat can be one that the link has held, on a connection that the broker has
    // given up.
    await untilAllHeard();
    await untilAllHeard();
    expect(await consequences()).toEqual(NONE);
  },
);

test("no broker is fenced when the connections of two die silently", async () => {
  const brokers = cluster.brokers.slice(0, 2);
  for (const { link } of brokers) link.restore("dead");
  await untilAllHeard();
  await cluster.session.createTopic("after-dead-connections", {
    partitions: 1,
    replicationFactor: 3,
  });
  expect(await consequences()).toEqual(NONE);
});

test("a broker whose handshakes take longer than its timeout of 2 s reconnects within its session", async () => {
  const { link } = cluster.broker(11);
  const { handshakeMs } = link;
  onTestFinished(() => void Object.assign(link, { handshakeMs }));
  link.handshakeMs = 2200;
  link.reset();
  await untilAllHeard();
  expect(await consequences()).toEqual(NONE);
});

test("a single broker without a link is fenced at the end of its session, and no message is lost", async () => {
  const { link } = cluster.broker(13);
  link.cut();
  await cluster.until("a broker is fenced", ({ fencings }) => fencings.length > before.fencings);
  link.restore("dead");
  await cluster.untilInSync();
  expect(await consequences()).toMatchObject({ fenced: [13], failedSends: [] });
  expect(cluster.events("broker-fenced").at(-1)).toMatchObject({
    brokerId: 13,
    cause: "session-expired",
  });
  expect(await cluster.traffic.countLost()).toBe(0);
});
