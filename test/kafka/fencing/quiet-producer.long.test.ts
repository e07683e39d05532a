/**
 * A stock leader keeps waiting for an unfenced follower that has left the ISR, and does not look
 * again when that follower is fenced. Unless another producer writes to the partition, the waiting
 * request then times out.
 */

import { expect, onTestFinished, test } from "vitest";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { StockCluster } from "../../harness/stock/stock-cluster.ts";

const FOLLOWER = 13;
/** Enough for a removal that takes many events. */
const SINGLE_REPLICAS = 9000;
/** On a busy machine the controller may lack proof of the crash, and wait for this long. */
const SESSION_TIMEOUT_MS = 60_000;
const REQUEST_TIMEOUT_MS = 2 * SESSION_TIMEOUT_MS;
/** A request that times out is not retried, so that its messages fail. */
const PRODUCER = {
  "request.timeout.ms": String(REQUEST_TIMEOUT_MS),
  "delivery.timeout.ms": String(REQUEST_TIMEOUT_MS + 5),
};

test("no request of a quiet producer times out after the crash of a follower that has the only replica of thousands of partitions", async ({
  annotate,
}) => {
  const cluster = new StockCluster({
    controllers: "machines",
    brokers: Array(3).fill({ version: NEWEST_VERSION }),
    partitions: 1,
    intervalMs: 1000,
    controllerProperties: { "broker.session.timeout.ms": String(SESSION_TIMEOUT_MS) },
  });
  onTestFinished(() => cluster.close());
  await cluster.start();
  const { session, client } = cluster;
  const configs = { "min.insync.replicas": "2" };
  await session.createTopic("quiet", { assignments: [[11, 12, FOLLOWER]], configs });
  const load = session.produceLoad("quiet", { prefix: "m", intervalMs: 100, client: PRODUCER });
  await session.consume("quiet", { group: "first", count: 1 });
  await cluster.untilMonitored();

  // A frozen broker creates no files for its new replicas, which saves minutes.
  cluster.broker(FOLLOWER).suspend();
  const replicas = Array.from({ length: SINGLE_REPLICAS }, (_, index) => [index, [FOLLOWER]]);
  await client.topics.create(
    { topic_name: "single", replicas_assignments: Object.fromEntries(replicas) },
    { timeoutMs: REQUEST_TIMEOUT_MS, tryTimeoutMs: REQUEST_TIMEOUT_MS },
  );
  await cluster.broker(FOLLOWER).kill();
  await cluster.until("the follower is fenced", ({ fencings }) => fencings.includes(FOLLOWER));
  await annotate(`cause: ${cluster.events("broker-fenced")[0]?.cause}`);

  expect(await load.stop(2 * REQUEST_TIMEOUT_MS)).toMatchObject({ failures: 0, lastError: "" });
});
