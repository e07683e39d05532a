/**
 * A stock broker with a full disk, and one with a failed log directory: what the commands say, and
 * the remedies that they print.
 */

import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { shellIn } from "../docs/guide-shell.ts";
import { procedureOf } from "../docs/procedures/procedure.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import { randomKafkaId } from "../harness/kafka/kafka-id.ts";
import { Namespace } from "../harness/network/namespace.ts";
import { StockCluster } from "../harness/stock/stock-cluster.ts";
import { MAIN, testFolder } from "../support/command.ts";

const BROKER = { version: "4.3.1" };
const TIMEOUT_MS = 300_000;
const POLL = { timeout: TIMEOUT_MS, interval: 250 };
const REPAIR = "Repair or replace the disk, and restart the broker.";

const cluster = new StockCluster({
  controllers: "miniflare",
  brokers: [BROKER, BROKER, BROKER],
  partitions: 1,
  intervalMs: 500,
  brokerProperties: { "offsets.topic.num.partitions": "1" },
});
beforeAll(() => cluster.start(), TIMEOUT_MS);
afterAll(() => cluster.close());

/** Resolves with the exit status and both output streams in one line. */
function run(line: string): Promise<string> {
  const { http } = cluster.quorum;
  const env = { ...process.env, QUORATE_URL: http?.url, QUORATE_TOKEN: http?.token };
  const args = ["--no-warnings", MAIN, ...line.split(" ")];
  return new Promise((resolve) => {
    execFile(process.execPath, args, { env, timeout: TIMEOUT_MS }, (error, stdout, stderr) =>
      resolve(`${error === null ? 0 : error.code}: ${stdout} ${stderr}`.replace(/\s+/g, " ")),
    );
  });
}

async function createTopic(name: string, replicas: number[][]): Promise<void> {
  const replicas_assignments = Object.fromEntries(replicas.entries());
  await cluster.client.topics.create({ topic_name: name, replicas_assignments });
}

test(
  "a broker whose disk a copy has filled starts again after the printed steps",
  async () => {
    const { client, session } = cluster;
    const broker = await cluster.createBroker(BROKER);
    const namespace = await Namespace.create(
      `mount -t tmpfs -o size=8m small ${broker.dataFolder}`,
    );
    onTestFinished(() => namespace.close());
    const disk = `/proc/${namespace.pid}/root${broker.dataFolder}`;
    copyFileSync(join(broker.dataFolder, "meta.properties"), join(disk, "meta.properties"));
    broker.configure({ "log.dirs": disk });
    await broker.start();
    await broker.waitRunning(TIMEOUT_MS);
    await createTopic("own", [[broker.nodeId, 11]]);
    await createTopic("large", [[11]]);
    await session.produce("large", { count: 12_000, prefix: "x".repeat(1000) });

    const assignments = [{ topic_name: "large", partition_id: 0, replicas: [broker.nodeId] }];
    await client.operations.start({ goal: "assignments", assignments });
    await waitUntil("the broker exits", TIMEOUT_MS, () => !broker.isAlive);
    expect(broker.logText()).toContain("No space left on device");
    await expect
      .poll(() => run("reassignment list"), POLL)
      .toContain(
        `Stalled large/0: Broker ${broker.nodeId} is fenced. Start it again. Otherwise cancel the operation with \`quorate reassignment cancel\`. If the copy has filled the disk, wait until the operation is cancelled, delete the folder <topic>-<partition> from the log directory of that broker, and then restart it.`,
      );

    const { http } = cluster.quorum;
    const shell = await shellIn(testFolder());
    await shell.run(`export QUORATE_URL=${http!.url} QUORATE_TOKEN=${http!.token}`);
    const page = procedureOf(shell, "moving-replicas", "If a copy has filled a disk");
    await page.run("reassignment cancel");
    expect(await run("reassignment list --wait")).toContain("is cancelled");
    expect(await page.run("topic describe", "large")).toMatch(/^large +0 +11 +11 +11 /m);
    rmSync(join(disk, "large-0"), { recursive: true });
    await broker.start();
    await broker.waitRunning(TIMEOUT_MS);
    await page.poll("broker list").toMatch(new RegExp(`^${broker.nodeId} +active `, "m"));
    await cluster.untilInSync();
    expect((await client.partitions.get("large", 0)).value.replica_ids).toEqual([11]);
    await client.topics.delete("large");
    await client.topics.delete("own");
    await broker.stop();
  },
  2 * TIMEOUT_MS,
);

test(
  "every command that skips or awaits a broker names its failed log directory, until the disk is repaired",
  async () => {
    const broker = await cluster.createBroker(BROKER);
    const id = broker.nodeId;
    const [second, directoryId] = [`${broker.dataFolder}-2`, randomKafkaId()];
    const properties = readFileSync(join(broker.dataFolder, "meta.properties"), "utf8");
    mkdirSync(second);
    writeFileSync(
      join(second, "meta.properties"),
      properties.replace(/directory\.id=.*/, `directory.id=${directoryId}`),
    );
    broker.configure({ "log.dirs": `${broker.dataFolder},${second}` });
    await broker.start();
    await broker.waitRunning(TIMEOUT_MS);
    await createTopic("t", Array(4).fill([id, 12]));
    await cluster.client.topicConfigs.set("t", "min.insync.replicas", "1");
    await cluster.session.produce("t", { count: 100, prefix: "a" });

    renameSync(second, `${second}-gone`);
    writeFileSync(second, "");
    await cluster.until("two replicas are offline", (image) => image.outOfSync(id) === 2);
    await run(`broker maintenance enable ${id}`);
    for (const [line, status] of [
      ["broker list", 0],
      [`broker describe ${id}`, 0],
      ["doctor", "\\d"],
      ["rebalance", 0],
      ["broker ok-to-stop 12", 2],
      ["broker maintenance enable 12", 2],
      [`broker maintenance disable ${id} --wait --timeout 1`, 2],
    ] as const) {
      const output = await run(line);
      expect(output, line).toContain(`a failed log directory (${directoryId}). ${REPAIR}`);
      expect(output, line).toMatch(new RegExp(`^${status}:`));
    }

    await broker.stop();
    rmSync(second);
    renameSync(`${second}-gone`, second);
    await broker.start();
    expect(await run(`broker maintenance disable ${id} --wait`)).toMatch(/^0:/);
    expect(await run("broker ok-to-stop 12 --wait")).toMatch(/^0: Broker 12 can stop\./);
    expect(await run("broker list")).not.toContain("failed");
  },
  2 * TIMEOUT_MS,
);
