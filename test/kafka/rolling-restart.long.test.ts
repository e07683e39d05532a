/**
 * The script of docs/operating/rolling-restart.md restarts stock brokers while a producer sends
 * with acks=all.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { MAIN } from "../harness/command.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { type StockBroker, StockCluster } from "../harness/stock/stock-cluster.ts";
import { ROOT, testFolder } from "../support/command.ts";

const TIMEOUT_MS = 1_200_000;
const GUIDE = readFileSync(join(ROOT, "docs/operating/rolling-restart.md"), "utf8");
const PROGRAMS = {
  "rolling-restart.sh": /```sh\n(.*?)```/s.exec(GUIDE)![1]!,
  quorate: `#!/bin/sh\nexec "${process.execPath}" --no-warnings "${MAIN}" "$@"\n`,
  // The test owns the brokers, so it restarts them and replies with the exit status.
  "restart-broker": '#!/bin/sh\necho "restart $1"\nread -r status\nexit "$status"\n',
};

const cluster = new StockCluster({
  controllers: "machines",
  brokers: [{ version: NEWEST_VERSION }, { version: "3.9.2" }, { version: NEWEST_VERSION }],
  partitions: 6,
  intervalMs: 200,
  // A killed broker then stays in its ISRs for its whole session, as after a loss of power.
  controllerProperties: { "quorate.broker.disconnect.grace.ms": "0" },
  brokerProperties: { "offsets.topic.num.partitions": "3" },
});
let firstOffset = 0;

beforeAll(async () => {
  await cluster.start();
  firstOffset = (await cluster.client.log.batch()).offset!;
}, TIMEOUT_MS);

afterAll(() => cluster.close());

/** `restart` returns the exit status of the restart command. */
function startScript(ids: readonly number[], restart: (broker: StockBroker) => Promise<number>) {
  const folder = testFolder();
  for (const [name, text] of Object.entries(PROGRAMS))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  const env = {
    ...process.env,
    PATH: `${folder}:${process.env.PATH}`,
    QUORATE_URL: cluster.quorum.http!.url,
  };
  const child = spawn("sh", ["rolling-restart.sh", "./restart-broker", ...ids.map(String)], {
    cwd: folder,
    env,
    detached: true,
  });
  onTestFinished(() => {
    if (child.exitCode === null) process.kill(-child.pid!, "SIGKILL");
  });
  const closed = once(child, "close");
  let notes = "";
  child.stderr.on("data", (text) => (notes += text));
  async function serve() {
    const restarted: number[] = [];
    for await (const line of createInterface(child.stdout)) {
      if (!line.startsWith("restart ")) continue;
      const id = Number(line.split(" ")[1]);
      await expectReadyToStop(id);
      restarted.push(id);
      child.stdin.write(`${await restart(cluster.broker(id))}\n`);
    }
    return { status: (await closed)[0], restarted };
  }
  return { notes: () => notes, ended: serve() };
}

async function expectReadyToStop(id: number): Promise<void> {
  expect(cluster.brokers.map(({ isAlive }) => isAlive)).toEqual([true, true, true]);
  const { brokers } = (await cluster.client.brokers.countReplicas()).value;
  expect(brokers).toMatchObject(
    [11, 12, 13].map((other) => (other === id ? { leaders: 0 } : { out_of_sync_replicas: 0 })),
  );
}

/** Returns as soon as the new process exists, long before it has registered. */
const restartAfter = (ending: "stop" | "kill") => async (broker: StockBroker) => {
  await (ending === "stop" ? broker.stop(TIMEOUT_MS) : broker.kill());
  await broker.start();
  return 0;
};

async function expectNoHarm(): Promise<void> {
  const { client, traffic } = cluster;
  const { sent, failedSends } = await traffic.takeWaits();
  expect(sent).toBeGreaterThan(0);
  expect([failedSends, await traffic.countLost()]).toEqual([[], 0]);
  // The producer retries, so its results alone would hide a short time below min ISR.
  const { data } = (
    await client.log.read({
      offset: firstOffset,
      maxRecords: 1000,
      types: ["PARTITION_CHANGE_RECORD"],
    })
  ).value;
  const isrSizes = data.flatMap((record) => record.data.isr?.length ?? []);
  expect(new Set(isrSizes)).toEqual(new Set([2, 3]));
  expect((await client.cluster.counts()).value).toMatchObject({
    under_replicated_partitions: 0,
    non_preferred_leader_partitions: 0,
  });
  expect((await client.brokers.list().all()).filter((one) => one.maintenance)).toEqual([]);
}

test(
  "two scripts that begin with the same broker restart all brokers, one of them with kill -9, and no send fails",
  async () => {
    const scripts = [
      startScript([11, 12, 13], restartAfter("stop")),
      startScript([11, 12, 13], restartAfter("kill")),
    ];
    const results = await Promise.all(scripts.map(({ ended }) => ended));
    const notes = scripts.map((script) => script.notes()).join("");
    expect(results, notes).toEqual(Array(2).fill({ status: 0, restarted: [11, 12, 13] }));
    expect(notes).toContain('Waiting. Broker 11 is in maintenance for "');
    await expectNoHarm();
  },
  TIMEOUT_MS,
);

test(
  "a script that dies with its broker down blocks another one, also after a failover, until an operator ends the maintenance",
  async () => {
    const dying = startScript([12, 13], (broker) => broker.kill().then(() => 1));
    expect(await dying.ended).toEqual({ status: 1, restarted: [12] });
    const waiting = startScript([13], restartAfter("stop"));
    await waitUntil("the script names the reserved broker", TIMEOUT_MS, () =>
      waiting.notes().includes("Broker 12 is in maintenance for"),
    );
    const active = await cluster.activeController();
    await active.kill();
    await active.start();
    await cluster.broker(12).start();
    await cluster.broker(12).waitRunning(TIMEOUT_MS);
    await cluster.untilInSync();
    const states = (await cluster.client.brokers.list().all()).map((one) => one.maintenance?.state);
    expect(states).toEqual([undefined, "drained", undefined]);
    await cluster.client.brokers.disableMaintenance(12);
    expect(await waiting.ended, waiting.notes()).toEqual({ status: 0, restarted: [13] });
    await expectNoHarm();
  },
  TIMEOUT_MS,
);
