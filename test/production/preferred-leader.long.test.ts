/**
 * The leadership returns to the first region, and stock brokers and their producers do not notice.
 */

import { test } from "vitest";
import { startPlatform } from "../harness/production/platform.ts";
import { quorumIn } from "../harness/stock/deployed-quorum.ts";
import { StockCluster } from "../harness/stock/stock-cluster.ts";

/** The later handovers wait longer, because the voter has failed so often. */
const HANDOVERS = 5;
const WAIT = { timeout: 600_000, interval: 500 };

test("the preferred voter leads again after each of its restarts, without a fencing or a failed write", {
  timeout: 1_800_000,
}, async ({ expect, onTestFinished }) => {
  const platform = await startPlatform({ controllerCount: 3 });
  const cluster = new StockCluster({
    controllers: ({ release }) => quorumIn(platform, release, 3),
    brokers: [1, 2, 3].map(() => ({ version: "4.3.1" })),
    partitions: 6,
  });
  onTestFinished(() => cluster.close());
  await cluster.start();
  const quorum = async () => (await cluster.client.quorum.get()).value;
  const handovers = () => cluster.events("leader-returning").filter((one) => one.successorId === 1);
  let writes = 0;
  /** Changes the metadata, so that a write over HTTP is under way during most handovers. */
  async function leaderAfterWrite(): Promise<number> {
    writes += 1;
    const topic = { topic_name: `topic-${writes}`, partitions_count: 1, replication_factor: 1 };
    await cluster.client.topics.create(topic);
    await cluster.client.topics.delete(topic.topic_name);
    return (await quorum()).leader_id;
  }
  const failures: unknown[] = [];
  const noteFailure = (error: unknown) => void failures.push(error);
  const untilPreferred = () =>
    expect.poll(() => leaderAfterWrite().catch(noteFailure), WAIT).toBe(1);

  await untilPreferred();
  while (handovers().length < HANDOVERS) {
    const { leader_epoch: epoch } = await quorum();
    await platform.abortObject(1);
    await expect.poll(async () => (await quorum()).leader_epoch, WAIT).toBeGreaterThan(epoch);
    await untilPreferred();
  }

  await cluster.untilMonitored();
  // On a busy machine, an ordinary election can follow the last handover.
  await expect.poll(quorum, WAIT).toMatchObject({ leader_id: 1, preferred_leader_id: 1 });
  expect([cluster.events("broker-fenced"), failures]).toEqual([[], []]);
  expect((await cluster.traffic.takeWaits()).failedSends).toEqual([]);
  expect(await cluster.traffic.countLost()).toBe(0);
});
