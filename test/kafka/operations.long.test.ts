/**
 * Grows, rebalances and shrinks a cluster of stock brokers with the command line, under producers
 * and with failures.
 */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import type { UntypedLogRecord } from "../../client/generated/types.ts";
import type { KafkaOperation } from "../../client/quorate-client.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import { countOf, missingFrom } from "../harness/kafka/ranges.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { StockCluster } from "../harness/stock/stock-cluster.ts";
import { MAIN } from "../support/command.ts";

const OLD = { version: "3.9.2" };
const NEW = { version: NEWEST_VERSION };
const TIMEOUT_MS = 300_000;
const MIN_ISR = 2;
const CONFIGS = { "min.insync.replicas": String(MIN_ISR) };
/** About 6 MB. At `SLOW` a partition with a sixth of it needs a quarter of an hour. */
const BULK = { count: 6000, prefix: "x".repeat(1000) };
const SLOW = "--rate 1KiB";
/** The brokers share the disk of this machine, which can be fuller than the default limit. */
const EXECUTE = "--execute --max-disk-percent 100";

/** Resolves with both output streams; rejects unless the exit status is 0. */
async function run({ quorum }: StockCluster, line: string): Promise<string> {
  const env = { ...process.env, QUORATE_URL: quorum.http?.url, QUORATE_TOKEN: quorum.http?.token };
  const args = ["--no-warnings", MAIN, ...line.split(" ")];
  const running = promisify(execFile)(process.execPath, args, { env, timeout: 2 * TIMEOUT_MS });
  onTestFinished(() => void running.child.kill());
  const { stdout, stderr } = await running;
  return stdout + stderr;
}

function until<T>(cluster: StockCluster, what: string, find: (operation: KafkaOperation) => T) {
  const check = async () => {
    const { value } = await cluster.client.operations.current();
    return value && find(value);
  };
  return waitUntil(what, TIMEOUT_MS, check, 250);
}

async function replicaCounts({ image, brokers }: StockCluster): Promise<number[]> {
  await image.catchUp();
  const all = [...image.partitions()].flatMap(({ partition }) => partition.replicas);
  return brokers.map(({ nodeId }) => all.filter((id) => id === nodeId).length);
}

async function readLog({ client }: StockCluster): Promise<UntypedLogRecord[]> {
  const records: UntypedLogRecord[] = [];
  for (let offset = 0; ;) {
    const { value } = await client.log.read({ offset, maxRecords: 1000 });
    if (value.data.length === 0) return records;
    records.push(...value.data);
    offset = value.next_offset;
  }
}

/** The records that shrink an ISR below min ISR for another reason than the failure of a broker. */
function shrinksBelowMinIsr(records: readonly UntypedLogRecord[]): UntypedLogRecord[] {
  const registrations = records.filter(({ type }) => type.includes("BROKER"));
  const failures = new Set(registrations.map((record) => record.batch_base_offset));
  const sizes = new Map<string, number>();
  return records.filter(({ data, batch_base_offset }) => {
    if (!Array.isArray(data.isr)) return false;
    const key = `${data.topicId}-${data.partitionId}`;
    const isBelow = data.isr.length < Math.min(sizes.get(key) ?? 0, MIN_ISR);
    sizes.set(key, data.isr.length);
    return isBelow && !failures.has(batch_base_offset);
  });
}

async function throttles({ client }: StockCluster): Promise<object[]> {
  const found: object[] = [];
  for await (const item of client.log.image())
    if (item.type === "CONFIG" && item.name.includes(".throttled.")) found.push(item);
  return found;
}

async function rebalanceWithFailures(cluster: StockCluster): Promise<void> {
  await cluster.session.createTopic("doomed", { partitions: 6, replicationFactor: 3 });
  await cluster.session.produce("doomed", BULK);
  await Promise.all([cluster.addBroker(NEW), cluster.addBroker(OLD)]);
  await run(cluster, `rebalance ${EXECUTE} ${SLOW}`);
  const move = await until(cluster, "the topic moves", ({ moves }) =>
    moves.find(({ topic_name }) => topic_name === "doomed"),
  );
  expect(await throttles(cluster)).not.toEqual([]);

  const active = await cluster.activeController();
  await active.kill();
  await cluster.activeController();
  await active.start();
  const id = move.to_replicas.find((one) => !move.from_replicas.includes(one))!;
  await cluster.broker(id).kill();
  await until(cluster, "a move stalls", ({ is_stalled }) => is_stalled);
  expect(await run(cluster, "reassignment list")).toMatch(
    new RegExp(`Stalled[^:]* doomed/${move.partition_id}\\b[^:]*: Broker ${id} is fenced`),
  );
  await cluster.session.deleteTopic("doomed");
  await cluster.broker(id).start();
  await run(cluster, "reassignment rate 50MiB");
  await run(cluster, "reassignment list --wait");
  // The operation has kept to its checked moves, which counted the replicas of the deleted topic.
  await run(cluster, `rebalance ${EXECUTE} --wait`);
  await cluster.untilInSync();
  expect(await replicaCounts(cluster)).toEqual([9, 9, 9, 9, 9]);
  expect(await run(cluster, "rebalance")).toContain("No partition needs to change.");
}

async function decommissionLiveAndDead(cluster: StockCluster): Promise<void> {
  expect(await run(cluster, `broker decommission 11 ${EXECUTE} --wait`)).toContain(
    "Broker 11 is empty and safe to stop.",
  );
  await cluster.broker(11).stop();
  await cluster.broker(12).kill();
  await cluster.until("broker 12 is fenced", (image) => image.outOfSync(12) > 0);
  await run(cluster, `broker decommission 12 ${EXECUTE} --wait`);
  expect(await replicaCounts(cluster)).toEqual([0, 0, 17, 17, 17]);
  await cluster.untilInSync();
}

/** Brokers cap min ISR at the number of replicas, which includes one that is being added. */
async function cancelMoveThatBlocksProducers(cluster: StockCluster): Promise<void> {
  const { session } = cluster;
  const client = { retries: "0", "enable.idempotence": "false" };
  const error = async () =>
    (await session.produce("single", { count: 1, prefix: "a", client })).lastError;
  await session.createTopic("single", { partitions: 1, replicationFactor: 1, configs: CONFIGS });
  await session.produce("single", BULK);
  const raise = `topic alter single --replication-factor 2 ${EXECUTE} ${SLOW}`;
  await expect(run(cluster, raise)).rejects.toThrow("Affected partitions: single/0.");
  expect(await run(cluster, `${raise} --accept outage`)).toContain(
    "refuse producers with acks=all",
  );
  await expect.poll(error).toContain("NotEnoughReplicas");
  await run(cluster, "reassignment cancel");
  await expect.poll(error).toBe("");
}

test.each(["machines", "miniflare"] as const)(
  "on %s, operations survive failures, lose no message, keep min ISR and leave no throttle",
  async (controllers) => {
    const cluster = new StockCluster({
      controllers,
      brokers: [OLD, NEW, NEW],
      partitions: 8,
      intervalMs: 200,
      // A throttle acts only between two fetches.
      brokerProperties: { "offsets.topic.num.partitions": "3", "replica.fetch.max.bytes": "32768" },
    });
    onTestFinished(() => cluster.close());
    await cluster.start();
    const { session, traffic } = cluster;
    await session.createTopic("orders", { partitions: 6, replicationFactor: 2, configs: CONFIGS });
    const stored = await session.produce("orders", BULK);
    const prefix = "y".repeat(1000);
    const load = session.produceLoad("orders", { prefix, intervalMs: 200 });

    await rebalanceWithFailures(cluster);
    await run(cluster, `topic alter orders --replication-factor 3 ${EXECUTE} --wait`);
    expect(await run(cluster, "why orders 0")).toContain(
      "the change of topic orders to replication factor 3",
    );
    await decommissionLiveAndDead(cluster);
    const written = await load.stop();
    await cancelMoveThatBlocksProducers(cluster);

    expect((await traffic.takeWaits()).failedSends).toEqual([]);
    expect(await traffic.countLost()).toBe(0);
    const count = countOf(stored.acknowledged) + countOf(written.acknowledged);
    expect(count).toBeGreaterThan(BULK.count);
    const { received } = await session.consume("orders", {
      group: "check",
      count: stored.sent + written.sent,
    });
    expect(missingFrom(received[BULK.prefix] ?? [], stored.acknowledged)).toEqual([]);
    expect(missingFrom(received[prefix] ?? [], written.acknowledged)).toEqual([]);
    expect(shrinksBelowMinIsr(await readLog(cluster))).toEqual([]);
    expect(await throttles(cluster)).toEqual([]);
  },
  6 * TIMEOUT_MS,
);
