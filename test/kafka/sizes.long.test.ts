/**
 * The command line reads the sizes of stock brokers: it protects a small disk, and finds the rate
 * that a busy partition needs.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { DiskCheck } from "../../cli/sizes/disk-check.ts";
import { freePorts } from "../../host/ports.ts";
import { randomKafkaId } from "../harness/kafka/kafka-id.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { runToolOk } from "../harness/kafka/tools.ts";
import { Namespace } from "../harness/network/namespace.ts";
import { StockCluster } from "../harness/stock/stock-cluster.ts";
import { MAIN } from "../support/command.ts";

const TIMEOUT_MS = 300_000;
const PATIENCE = { timeout: 120_000, interval: 500 };
const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const [OLD, NEW] = ["3.9.2", NEWEST_VERSION];

const folder = makeTestFolder("sizes");
let cluster: StockCluster;
let smallDisk: Namespace;

/** Does not block this process, which forwards the connections of the brokers. */
async function run(line: string, onOutput?: (stdout: string) => void) {
  const env = { ...process.env, QUORATE_URL: cluster.quorum.http?.url };
  const args = ["--no-warnings", MAIN, ...line.split(" ")];
  const child = spawn(process.execPath, args, { env, cwd: folder.path, timeout: TIMEOUT_MS });
  let stdout = "";
  child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
    stdout += chunk;
    onOutput?.(stdout);
  });
  const [stderr, [status]] = await Promise.all([textOf(child.stderr), once(child, "close")]);
  return { status, stdout, text: stdout + stderr };
}

async function succeed(line: string): Promise<string> {
  const { status, text } = await run(line);
  expect(status, text).toBe(0);
  return text;
}

async function check(line: string): Promise<DiskCheck> {
  return JSON.parse((await run(`${line} --json`)).stdout).sizes;
}

async function expectRefusal(line: string, message: string | RegExp): Promise<string> {
  const before = (await cluster.client.operations.current()).value;
  const { status, text } = await run(`${line} --execute`);
  expect({ status, text }).toEqual({ status: 65, text: expect.stringMatching(message) });
  expect((await cluster.client.operations.current()).value).toEqual(before);
  return text;
}

async function fill(topic: string, replicas: number[][], megabytes: number): Promise<void> {
  await cluster.client.topics.create({
    topic_name: topic,
    replicas_assignments: Object.fromEntries(replicas.entries()),
    configs: [{ name: "min.insync.replicas", value: "2" }],
  });
  const messages = { count: 10 * megabytes, prefix: "x".repeat(100_000) };
  expect(await cluster.session.produce(topic, messages)).toMatchObject({ failures: 0 });
}

/** The broker also has a listener with TLS and SASL. */
async function brokerOptions(version: string) {
  const [port = 0, saslPort] = await freePorts(2);
  const properties = {
    listeners: `PLAINTEXT://127.0.0.1:${port},SASL://127.0.0.1:${saslPort}`,
    "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT,SASL:SASL_SSL",
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.sasl.plain.sasl.jaas.config": `${PLAIN} user_alice="secret";`,
  };
  return { version, port, properties };
}

async function addBroker(version: string, directories: readonly string[]): Promise<void> {
  const broker = await cluster.createBroker(await brokerOptions(version));
  for (const directory of directories) {
    mkdirSync(directory, { recursive: true });
    writeFileSync(
      join(directory, "meta.properties"),
      `version=1\ncluster.id=${cluster.quorum.clusterId}\nnode.id=${broker.nodeId}\ndirectory.id=${randomKafkaId()}\n`,
    );
  }
  broker.configure({ "log.dirs": directories.join() });
  await broker.start();
  await broker.waitRunning(TIMEOUT_MS);
}

beforeAll(async () => {
  cluster = new StockCluster({
    controllers: "machines",
    brokers: [await brokerOptions(OLD), await brokerOptions(NEW), await brokerOptions(NEW)],
    partitions: 1,
    intervalMs: 200,
    brokerProperties: { "offsets.topic.num.partitions": "1" },
  });
  await cluster.start();
  const mountPoint = join(folder.path, "small");
  mkdirSync(mountPoint);
  smallDisk = await Namespace.create(`mount -t tmpfs -o size=100m small ${mountPoint}`);
  await addBroker(OLD, [`/proc/${smallDisk.pid}/root${mountPoint}`]);
  await fill("big", [[14, 12]], 80);
  await fill("events", Array(4).fill([11, 12]), 120);
}, 2 * TIMEOUT_MS);

afterAll(async () => {
  await cluster.close();
  await smallDisk?.close();
  folder.remove();
}, TIMEOUT_MS);

test("wrong credentials stop an operation, and the right ones give the sizes", async () => {
  const trustStore = cluster.quorum.brokerProperties["ssl.truststore.location"];
  for (const password of ["wrong", "secret"])
    writeFileSync(
      join(folder.path, password),
      `security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location=${trustStore}\nsasl.mechanism=PLAIN\nsasl.jaas.config=${PLAIN} username="alice" password="${password}";`,
    );
  await expectRefusal(
    "rebalance --command-config wrong",
    /sizes of broker 11 \(127.0.0.1:\d+: PLAIN as alice: Authentication failed/,
  );
  expect(await check("rebalance --command-config secret")).toMatchObject({
    unchecked: [],
    full_broker_ids: [14],
  });
});

test("the output of kafka-log-dirs.sh gives the same sizes until it is outdated", async () => {
  const path = join(folder.path, "sizes.json");
  const args = ["--bootstrap-server", cluster.broker(12).bootstrap, "--describe"];
  writeFileSync(path, await runToolOk("LogDirsCommand", args));
  const plan = "rebalance --topics events";
  const { copied_bytes } = await check(plan);
  expect(await check(`${plan} --sizes ${path} --disk-size 1GiB`)).toMatchObject({
    copied_bytes,
    unchecked: [],
  });
  await expectRefusal(
    `${plan} --sizes ${path}`,
    "brokers 13, 14 is unknown. Set it with --disk-size",
  );

  await fill("later", [[11, 12]], 0);
  const withFile = `${plan} --sizes ${path} --disk-size 1GiB`;
  await expectRefusal(withFile, "is outdated or incomplete. It lacks later/0 on broker 11.");
  utimesSync(path, 0, Date.now() / 1000 - 3.5 * 3600);
  await expectRefusal(withFile, "It was written 3 h ago.");
});

test(
  "a rebalance that would fill a disk is refused, and both remedies spare the disk",
  async () => {
    const refusal = await expectRefusal("rebalance", /broker 14 to 1\d\d%, above the limit of 85%/);
    await expectRefusal("rebalance --accept unknown-sizes", "above the limit");
    const [, bySize] = /`quorate (rebalance --by size)`/.exec(refusal)!;
    const [, destinations] = /`(--to [\d,]+)`/.exec(refusal)!;
    expect(destinations).toBe("--to 11,12,13");

    expect(await succeed(`${bySize} --execute --wait`)).toContain("The rebalance is completed");
    expect(await succeed(`${bySize}`)).toContain("No partition needs to change.");
    await succeed(`rebalance ${destinations} --execute --wait`);
    await cluster.untilInSync();
    expect(cluster.broker(14).isAlive).toBe(true);
    const replicas = await cluster.client.brokers.listReplicas(14).all();
    expect(replicas.map(({ topic_name }) => topic_name)).not.toContain("events");
  },
  TIMEOUT_MS,
);

test(
  "a copy that falls behind names its rate, and ends with the printed command",
  async () => {
    await addBroker(
      NEW,
      ["a", "b"].map((name) => join(folder.path, name)),
    );
    await fill("hot", [[11, 12, 13]], 30);
    // 1.2 MB/s, to three followers during the move.
    const load = cluster.session.produceLoad("hot", { prefix: "x".repeat(60_000), intervalMs: 50 });
    await succeed(
      "broker decommission 13 --to 15 --topics hot --execute --rate 2MiB --max-disk-percent 100",
    );
    const advice =
      /Falling behind hot\/0: new messages alone need a rate of [2-6](?:\.\d)? MiB\/s. Run `quorate (reassignment rate \d+MiB)`/;
    let listing = "";
    await expect
      .poll(async () => {
        listing = await succeed("reassignment list");
        return listing;
      }, PATIENCE)
      .toMatch(advice);
    expect(listing).toMatch(/^hot +0 +15 +13 +\d+ m?s +[\d.]+ MiB +\w+ by [\d.]+ \w+\/s$/m);

    let printed = "";
    const waiting = run("reassignment list --wait", (stdout) => {
      printed = stdout;
    });
    await expect.poll(() => printed, PATIENCE).toMatch(advice);
    expect(printed).toMatch(/^Remaining +[\d.]+ MiB of 1 copy in progress/m);
    await succeed(advice.exec(printed)![1]!);
    expect(await waiting).toMatchObject({
      status: 0,
      text: expect.stringContaining("is completed: 1 move finished."),
    });
    expect(await load.stop()).toMatchObject({ failures: 0 });
  },
  TIMEOUT_MS,
);

test(
  "a dead broker is decommissioned with the sizes of the other replicas",
  async () => {
    await cluster.broker(13).kill();
    await expect
      .poll(async () => (await cluster.client.brokers.get(13)).value.is_fenced, PATIENCE)
      .toBe(true);
    const plan = "broker decommission 13 --to 11,12,15 --max-disk-percent 100";
    const { unchecked, copied_bytes } = await check(plan);
    expect(unchecked).toEqual([]);
    expect(copied_bytes).toBeGreaterThan(10_000_000);
    expect(await succeed(`${plan} --execute --wait`)).toContain(
      "Broker 13 is empty and safe to stop.",
    );
    expect((await cluster.traffic.takeWaits()).failedSends).toEqual([]);
    expect(await cluster.traffic.countLost()).toBe(0);
  },
  TIMEOUT_MS,
);
