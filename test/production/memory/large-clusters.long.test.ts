/**
 * A large cluster, its restored copy and ten small clusters, all in one isolate with Cloudflare's
 * memory limit. docs/reference/limits.md quotes these sizes.
 */

import { type TestContext, test } from "vitest";
import { TOOL_VERSION } from "../../harness/kafka/releases.ts";
import { quorumIn } from "../../harness/stock/deployed-quorum.ts";
import { StockCluster } from "../../harness/stock/stock-cluster.ts";
import { LoadedCluster, times } from "./loaded-cluster.ts";
import { HOSTED_MEMORY_MB, OVERRUN, type Run, underLimit } from "./under-limit.ts";

const MEMORY_MB = Number(process.env.QUORATE_MEMORY_MB ?? HOSTED_MEMORY_MB);
/** Each of these brokers has all of these partitions, so its metadata is very large. */
const LARGE = { brokers: 3, partitions: Number(process.env.QUORATE_PARTITIONS ?? 200_000) };
const FLEET = { brokers: 300, partitions: 20_000 };
const SMALL = { brokers: 3, partitions: 5000 };
const SMALL_CLUSTERS = 10;
const STOCK_BROKER = { version: TOOL_VERSION };
const timeout = 3_600_000;

/** Three stock brokers, each behind its own bridge, with a producer and a consumer. */
async function startStockBrokers({ onTestFinished }: TestContext, { isolate }: Run) {
  const deployment = { ...isolate, abortObject: isolate.restart };
  const stock = new StockCluster({
    controllers: ({ release }) => quorumIn(deployment, release, 3),
    brokers: [STOCK_BROKER, STOCK_BROKER, STOCK_BROKER],
    partitions: 3,
    intervalMs: 1000,
    // On a busy machine, a response can take much longer than Kafka's default of 2 s.
    brokerProperties: {
      "controller.quorum.fetch.timeout.ms": "60000",
      "controller.quorum.request.timeout.ms": "60000",
      "initial.broker.registration.timeout.ms": String(timeout),
    },
  });
  onTestFinished(() => stock.close());
  await stock.start();
  return stock;
}

async function untilStockBrokersAreCurrent({ expect }: Run, { client, brokers }: StockCluster) {
  const currentIds = async () => {
    const { observers, high_watermark } = (await client.quorum.get()).value;
    const current = observers.filter(({ log_end_offset }) => log_end_offset >= high_watermark);
    return current.map(({ replica_id }) => replica_id);
  };
  await expect
    .poll(currentIds, { timeout, interval: 1000 })
    .toEqual(expect.arrayContaining(brokers.map(({ nodeId }) => nodeId)));
}

test(
  "stock brokers, 300 HTTP brokers, a large backup, its restore and ten other clusters fit into 128 MB",
  { timeout },
  (context) =>
    underLimit(context, MEMORY_MB, async (run) => {
      const stock = await startStockBrokers(context, run);
      const cluster = new LoadedCluster(run, "default", stock.quorum.http?.token ?? "");
      // The fleet starts first, so that it watches the creation of every partition and the fencing.
      await cluster.grow(FLEET);
      await cluster.grow(LARGE);
      // Their brokers keep the small clusters from parking until the test ends.
      const clusters = [cluster];
      const untilAllAreCurrent = () => Promise.all(clusters.map((one) => one.untilCurrent()));
      await Promise.all([
        cluster.fenceBroker(),
        times(SMALL_CLUSTERS, async (index) => {
          const small = await LoadedCluster.create(run, `small-${index}`);
          await small.grow(SMALL);
          clusters.push(small);
        }),
      ]);

      // As after a deployment, all controllers start and all brokers reconnect at the same time.
      await run.isolate.restart();
      await untilAllAreCurrent();

      await Promise.all([cluster.readEverything(), cluster.backUpAndRestore()]);

      // A new broker downloads all metadata through its bridge.
      const newBroker = await stock.createBroker(STOCK_BROKER);
      await newBroker.start();
      await newBroker.waitRunning(timeout);
      await untilAllAreCurrent();
      await untilStockBrokersAreCurrent(run, stock);
    }),
);

test("the large cluster alone exceeds a limit of 24 MB", { timeout }, (context) => {
  const failed = underLimit(context, 24, async (run) => {
    const cluster = await LoadedCluster.create(run, "default");
    await cluster.grow(LARGE);
    await Promise.all([cluster.readEverything(), cluster.backUpAndRestore()]);
  });
  return context.expect(failed).rejects.toThrow(OVERRUN);
});
