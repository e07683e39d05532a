/**
 * A crashed broker with the last in-sync replica of a partition leaves its other ISRs at once, and
 * stays unfenced until its session ends. A leader completes DeleteRecords only when every unfenced
 * replica has deleted the messages, also one outside the ISR.
 */

import { expect, onTestFinished, test } from "vitest";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { StockCluster, TRAFFIC_TOPIC } from "../../harness/stock/stock-cluster.ts";

/** Leaves time for the requests before the fencing. */
const SESSION_TIMEOUT_MS = 60_000;
const POLL = { timeout: 3 * SESSION_TIMEOUT_MS };
const MAX_CRASHES = 3;

/** Kills a broker, and returns why it is not fenced at once. */
async function crash(cluster: StockCluster, nodeId: number): Promise<unknown> {
  await cluster.recover();
  await cluster.untilMonitored();
  const earlier = cluster.events("broker-disconnected").length;
  const doubts = () => cluster.events("broker-disconnected").slice(earlier);
  await cluster.broker(nodeId).kill();
  await expect.poll(doubts, POLL).toMatchObject([{ brokerId: nodeId }]);
  return doubts()[0]?.reason;
}

test("after the crash of a broker with a last in-sync replica, producers continue at once, and DeleteRecords times out until the fencing", async () => {
  const cluster = new StockCluster({
    controllers: "machines",
    brokers: Array(3).fill({ version: NEWEST_VERSION }),
    partitions: 1,
    controllerProperties: { "broker.session.timeout.ms": String(SESSION_TIMEOUT_MS) },
    brokerProperties: { "initial.broker.registration.timeout.ms": String(POLL.timeout) },
  });
  onTestFinished(() => cluster.close());
  await cluster.start();
  const { session, client } = cluster;
  const { replicas } = (await session.describeTopic(TRAFFIC_TOPIC)).partitions[0]!;
  const follower = replicas[1]!;
  await client.topics.create({ topic_name: "single", replicas_assignments: { 0: [follower] } });
  const reasons: unknown[] = [];
  // If a busy machine stalls a process during the crash, the controller has no proof, and leaves
  // the broker in all ISRs.
  while (reasons.length < MAX_CRASHES && reasons.at(-1) !== "last-in-sync")
    reasons.push(await crash(cluster, follower));
  expect(reasons.at(-1)).toBe("last-in-sync");

  const produced = await session.produce(TRAFFIC_TOPIC, { count: 10, prefix: "after" });
  expect(produced).toMatchObject({ sent: 10, failures: 0 });
  await expect(session.deleteRecords(TRAFFIC_TOPIC, 5000)).rejects.toThrow(/^TimeoutException/);
  expect((await session.cluster()).nodes).toContain(follower);

  await expect.poll(async () => (await session.cluster()).nodes, POLL).not.toContain(follower);
  await session.deleteRecords(TRAFFIC_TOPIC, SESSION_TIMEOUT_MS);
});
