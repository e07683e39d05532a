/** The commands that move replicas, with HTTP brokers whose sizes come from a file. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { setJson } from "../../../../cli/command/output.ts";
import { freePorts } from "../../../../host/ports.ts";
import { HOLD_WARNING } from "../../../../src/state/planning/plan-warnings.ts";
import { testFolder } from "../../../support/command.ts";
import { RestartCluster } from "../restart-cluster.ts";

const GIB = 2 ** 30;

/** Broker 11 has all replicas. `topics` has the GiB of each partition. */
async function start(topics: Record<string, number[]>, properties = {}) {
  const cluster = await RestartCluster.start({ properties });
  const { client } = cluster;
  const path = join(testFolder(), "sizes.json");
  await client.topics.delete("orders");
  for (const [name, sizes] of Object.entries(topics))
    await cluster.createTopic(name, 1, ...sizes.map(() => [11]));
  const writeSizes = async () => {
    const brokers = [];
    for (const broker of [11, 12, 13]) {
      const replicas = await client.brokers.listReplicas(broker).all();
      const partitions = replicas.map(({ topic_name, partition_id }) => ({
        partition: `${topic_name}-${partition_id}`,
        size: GIB * topics[topic_name]![partition_id]!,
      }));
      brokers.push({ broker, logDirs: [{ partitions }] });
    }
    writeFileSync(path, JSON.stringify({ brokers }));
  };
  await writeSizes();
  const operation = async () => (await client.operations.current()).value;
  return {
    cluster,
    path,
    writeSizes,
    operation,
    sizes: `--sizes ${path} --disk-size 100GiB`,
    async catchUp() {
      for (
        await cluster.runSeconds(0);
        (await operation())?.moves.length;
        await cluster.runSeconds(0)
      )
        for (const one of await client.partitions.listByState("reassigning").all())
          cluster.setIsr(one.topic_name, one.partition_id, one.replica_ids);
    },
  };
}

/** Returns the epoch of the broker. */
async function fence({ client, running }: RestartCluster, id: number): Promise<number> {
  const broker_epoch = running.get(id)!;
  running.delete(id);
  await client.brokers.heartbeat(id, {
    broker_epoch,
    current_metadata_offset: 0,
    want_fence: true,
  });
  return broker_epoch;
}

async function movesOf(cluster: RestartCluster, line: string): Promise<string[]> {
  const [, json] = await cluster.command(`${line} --json`).finally(() => setJson(false));
  const { data } = JSON.parse(String(json));
  return data.map(
    (move: Record<string, unknown>) =>
      `${move.topic_name}/${move.partition_id} ${move.to_replicas}`,
  );
}

test("a rebalance by size shows the disks, runs, and leaves nothing for a second plan", async () => {
  const { cluster, sizes, catchUp, writeSizes, operation } = await start({ t: [20, 10, 10, 20] });
  expect((await cluster.command(`rebalance --by size ${sizes} --execute`)).slice(1, -2)).toEqual([
    "Partitions to change  2",
    "",
    HOLD_WARNING,
    "",
    "BROKER  DATA              DISK BEFORE  PEAK  AFTER",
    "11      60 GiB -> 20 GiB  60%          60%   20%",
    "12      0 B -> 20 GiB     0%           20%   20%",
    "13      0 B -> 20 GiB     0%           20%   20%",
    "",
    "Bytes to copy         40 GiB",
    "Duration              at least 13 min at 50 MiB/s per broker",
  ]);
  await catchUp();
  expect(await operation()).toMatchObject({
    goal: "rebalance",
    state: "completed",
    finished_moves: 2,
  });

  await expect(cluster.command(`rebalance --by size ${sizes} --execute`)).rejects.toThrow(
    "Nothing was changed.",
  );
  await writeSizes();
  expect((await cluster.command(`rebalance --by size ${sizes}`)).at(-1)).toBe(
    "No partition needs to change.",
  );
});

test("a rebalance by size keeps to its scope and to the limit, and skips topics below their own min ISR", async () => {
  const topics = { a: [10, 10], b: [10, 10], single: [30] };
  const { cluster, sizes } = await start(topics, { "min.insync.replicas": "2" });
  await cluster.client.topicConfigs.set("single", "min.insync.replicas", "2");
  const plan = (options: string) => movesOf(cluster, `rebalance --by size ${sizes} ${options}`);
  expect(await plan("--topics a,single --to 12")).toEqual(["a/0 12", "a/1 12"]);
  expect(await plan("--exclude-topics a --to 13 --max-disk-percent 15")).toEqual(["b/0 13"]);
  await cluster.client.topicConfigs.reset("single", "min.insync.replicas");
  expect(await plan("--topics single --to 12")).toEqual(["single/0 12"]);
  await expect(plan("--to 14")).rejects.toThrow(
    "--to names broker 14, but only brokers 11, 12, 13",
  );
});

test("a plan does not suggest --execute if it would fill a disk", async () => {
  const { cluster, sizes } = await start({ t: [10, 10] });
  const last = async (percent: number) =>
    (await cluster.command(`broker decommission 11 ${sizes} --max-disk-percent ${percent}`)).at(-1);
  expect(await last(85)).toBe("Nothing was changed. Add --execute to start.");
  expect(await last(5)).toBe(
    "Nothing was changed. This plan cannot start, because it would fill a disk beyond the limit.",
  );
});

test("a plan that would fill a disk suggests other brokers only if the plan for them fits", async () => {
  const { cluster, sizes } = await start({ t: [30, 10] });
  const advice = async (percent: number) => {
    const command = `broker decommission 11 ${sizes} --max-disk-percent ${percent}`;
    return (await cluster.command(command)).find((line) => String(line).includes("Free space"));
  };
  expect(await advice(25)).toMatch(/Free space there, or add a broker\.$/);
  expect(await cluster.command(`rebalance --by size ${sizes} --max-disk-percent 5`)).toContain(
    "The limit on disk use (--max-disk-percent) keeps replicas off brokers 12, 13, so the bytes may stay uneven.",
  );
});

test("a rebalance by size names a broker that it cannot use", async () => {
  const { cluster, sizes } = await start({ t: [10, 10] });
  await fence(cluster, 13);
  expect(await cluster.command(`rebalance --by size ${sizes}`)).toContain(
    "No replica moves to or from broker 13. `quorate broker list` shows why.",
  );
  expect(await movesOf(cluster, `rebalance --by size ${sizes}`)).toEqual(["t/0 12"]);
});

test("without sizes nothing starts until the printed option accepts that", async () => {
  const { cluster, operation } = await start({ t: [1] });
  const [port] = await freePorts(1);
  const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: port! }];
  const { value } = await cluster.client.brokers.register({ broker_id: 14, listeners, rack: "c" });
  cluster.running.set(14, value.broker_epoch);
  await cluster.runSeconds(0);
  expect((await cluster.command("broker decommission 11")).slice(-5)).toEqual([
    "Risk unknown-sizes: The plan could fill a disk unnoticed.",
    "Cannot read the sizes of brokers 11, 12, 13 (127.0.0.1:9092: other brokers have the same address).",
    `Cannot read the sizes of broker 14 (127.0.0.1:${port}: connect ECONNREFUSED 127.0.0.1:${port}).`,
    "--command-config sets the protocol and the credentials.",
    "Nothing was changed. Add --execute to start. Resolve the risks above first, or also add `--accept unknown-sizes`.",
  ]);
  await expect(cluster.command("broker decommission 11 --execute")).rejects.toMatchObject({
    status: 65,
    message: expect.stringContaining("add `--accept unknown-sizes`. Nothing was changed."),
  });
  await expect(
    cluster.command("rebalance --by size --execute --accept unknown-sizes"),
  ).rejects.toThrow("--by size needs the sizes");
  expect(await operation()).toBeNull();
  await cluster.command("broker decommission 11 --execute --accept unknown-sizes");
  expect(await operation()).toMatchObject({ state: "running" });
});

test("a file of assignments and a higher replication factor are checked too", async () => {
  const { cluster, sizes, path, operation } = await start({ t: [90] });
  writeFileSync(`${path}.plan`, '{"partitions":[{"topic":"t","partition":0,"replicas":[12]}]}');
  for (const line of [`reassignment apply ${path}.plan`, "topic alter t --replication-factor 2"])
    await expect(cluster.command(`${line} ${sizes} --execute`)).rejects.toThrow(
      "would fill a disk",
    );
  writeFileSync(path, "Querying brokers for log directories information\n");
  await expect(cluster.command(`broker decommission 11 ${sizes} --execute`)).rejects.toThrow(
    "It has no JSON",
  );
  expect(await operation()).toBeNull();
});

test("a partition that was blocked during the check moves when the printed command has checked it", async () => {
  const { cluster, sizes, catchUp, operation, writeSizes } = await start({ t: [10] });
  const broker_epoch = await fence(cluster, 11);
  await cluster.command(`broker decommission 11 ${sizes} --execute`);
  cluster.running.set(11, broker_epoch);
  await cluster.runSeconds(2);
  expect(await operation()).toMatchObject({
    moves: [],
    blockers: [
      { topic_name: "t", reason: expect.stringContaining("Run the decommission command again") },
    ],
  });
  await writeSizes();
  await cluster.command(`broker decommission 11 ${sizes} --execute`);
  await catchUp();
  expect(await operation()).toMatchObject({ state: "completed", finished_moves: 1 });
});

test("the extension of a paused decommission says that nothing moves yet", async () => {
  const { cluster, sizes } = await start({ t: [10] });
  await cluster.command(`broker decommission 11 --to 13 ${sizes} --execute`);
  await cluster.client.operations.pause();
  expect((await cluster.command(`broker decommission 12 ${sizes} --execute`)).at(-1)).toBe(
    "It is paused. Continue with `quorate reassignment resume`.",
  );
});

test("a plan with more than 10,000 partitions is checked and started as a whole", async () => {
  const { cluster, sizes, operation } = await start({
    a: Array(5500).fill(0),
    b: Array(5500).fill(0),
  });
  await cluster.command(`broker decommission 11 --to 13 ${sizes} --execute`);
  await cluster.runSeconds(4);
  expect(await operation()).toMatchObject({
    remaining_moves: 11_000,
    moves: { length: 5 },
    blocked_count: 0,
  });
});
