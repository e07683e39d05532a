/**
 * The documented recoveries after the loss of all controllers, twice with one
 * backup, with stock brokers and Java clients.
 */

import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Broker } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { COLLECTION } from "../guide-shell.ts";
import { newWorkstation, startBrokers, type Workstation } from "../workstation.ts";
import { type DrillHost, onMachines, underMiniflare } from "./hosts.ts";

const PATIENT = { timeout: 180_000, interval: 500 };
const TOPICS = ["orders", "events", "__consumer_offsets", "__transaction_state"];

/** Two brokers whose topics, group and transactional ids are in the backup. */
async function startDrill(startHost: (workstation: Workstation) => Promise<DrillHost>) {
  const workstation = await newWorkstation();
  const { shell } = workstation;
  const host = await startHost(workstation);
  // One of the two brokers must be able to accept messages and commits alone.
  await shell.run("quorate config set min.insync.replicas=1 --broker-defaults");
  const brokers = await startBrokers(workstation, ["4.3.1", "4.3.1"], host.access);
  const session = await ClientSession.start({
    brokers: brokers.map((one) => one.bootstrap).join(),
  });
  onTestFinished(() => session.close());
  const createTopic = async (name: string, options = "--partitions 1"): Promise<void> => {
    await shell.run(`quorate topic create ${name} --replication-factor 2 ${options}`);
    await expect.poll(() => session.listTopics(), PATIENT).toContain(name);
  };
  await createTopic("orders", "--partitions 2 --config min.insync.replicas=2");
  await createTopic("events");
  await shell.run("quorate topic protect orders");
  await expectClientsContinue(session, "first");
  await expectCompleteIsrs(session);
  await shell.run("quorate backup metadata.backup");
  const collect = () => workstation.runSection(...COLLECTION);
  return { shell, host, brokers: brokers as [Broker, Broker], session, createTopic, collect };
}

/**
 * One producer lives through the whole drill, one is restarted, and one gets a new producer id. The
 * group gets exactly their commits.
 */
async function expectClientsContinue(session: ClientSession, step: string): Promise<void> {
  const expected: Record<string, unknown> = {};
  for (const transactionalId of ["running", "restarted", step]) {
    const prefix = `${step}.${transactionalId}`;
    const staysOpen = transactionalId === "running";
    const counts = { transactions: 3, messagesPerTransaction: 5, abortEvery: 2 };
    const options = { transactionalId, prefix, staysOpen, ...counts };
    expected[prefix] = (await session.transact("orders", options)).committed;
  }
  expect(
    await session.consume("orders", { group: "g", count: 30, isolation: "read_committed" }),
  ).toMatchObject({ consumed: 30, duplicates: 0, received: expected });
}

async function expectCompleteIsrs(session: ClientSession): Promise<void> {
  for (const topic of TOPICS) {
    const incomplete = async () =>
      (await session.describeTopic(topic)).partitions.filter(({ isr }) => isr.length < 2);
    await expect.poll(incomplete, { ...PATIENT, message: topic }).toEqual([]);
  }
}

async function start(session: ClientSession, ...brokers: Broker[]): Promise<void> {
  for (const broker of brokers) await broker.start();
  for (const broker of brokers) await broker.waitRunning();
  await expectCompleteIsrs(session);
}

/** Afterwards the logs and the offsets of the group have leader epochs that the backup lacks. */
async function restartInTurn(session: ClientSession, brokers: readonly Broker[], round: number) {
  for (const broker of brokers) {
    await broker.stop();
    await start(session, broker);
  }
  await expectClientsContinue(session, `restarted${round}`);
}

/** The remedy of the guide for each line "Replica behind". */
function replaceFolders(plan: string, brokers: readonly Broker[]): void {
  const lines = plan.matchAll(/^Replica behind: (\S+) on broker (\d+),.* broker (\d+) has/gm);
  for (const [, name = "", behind, complete] of lines) {
    const folderOn = (id?: string) =>
      join(brokers.find(({ nodeId }) => nodeId === Number(id))!.dataFolder, name);
    rmSync(folderOn(behind), { recursive: true });
    cpSync(folderOn(complete), folderOn(behind), { recursive: true });
  }
}

describe.each([
  ["on machines", onMachines],
  ["under Miniflare", underMiniflare],
])("%s", { timeout: 1_800_000 }, (_, startHost) => {
  test("brokers that keep running lose no message, no newer topic and no policy", async () => {
    const { shell, host, brokers, session, createTopic, collect } = await startDrill(startHost);
    await createTopic("newer");
    const traffic = await session.startTraffic("newer", { partitions: 1, intervalMs: 100 });
    for (const round of [1, 2]) {
      await restartInTurn(session, brokers, round);
      await host.loseControllers();
      await collect();
      await host.recover();
      await createTopic(`recovered${round}`);
      await expectCompleteIsrs(session);
      await expectClientsContinue(session, `recovered${round}`);
      expect((await traffic.takeWaits()).failedSends).toEqual([]);
      await expect.poll(() => shell.run("quorate status"), PATIENT).toMatch(/^12 +active /m);
    }
    expect(await traffic.countLost()).toBe(0);
    expect(await shell.run("quorate policy list")).toContain("orders");
    const names = brokers.flatMap(({ dataFolder }) => readdirSync(dataFolder));
    expect(names.filter((name) => /-(delete|stray)$/.test(name))).toEqual([]);
  });

  test("brokers without metadata logs continue from the backup, and the plan names what it lacks", async () => {
    const { shell, host, brokers, session, createTopic, collect } = await startDrill(startHost);
    const [first, second] = brokers;
    await createTopic("newer");
    for (const round of [1, 2]) {
      await restartInTurn(session, brokers, round);
      await second.stop();
      await session.produce("events", { prefix: `alone${round}`, count: 10 });
      await first.stop();
      await host.loseControllers();
      for (const { dataFolder } of brokers)
        rmSync(join(dataFolder, "__cluster_metadata-0"), { recursive: true });
      await collect();
      const plan = await shell.run("! quorate recover $SOURCES/* --output unused");
      expect(plan).toMatch(/^selected .*metadata\.backup$/m);
      expect(plan).toContain(
        `may lack offsets ${10 * round - 10} to ${10 * round - 1}, which broker 11 has.`,
      );
      expect(plan.match(/^Unknown .*/gm)).toEqual(round === 1 ? ["Unknown topic: newer."] : null);
      replaceFolders(plan, brokers);
      await collect();
      await shell.run(`OPTIONS='--accept unverified${round === 1 ? ",data-loss" : ""}'`);
      await host.recover();
      await start(session, ...brokers);
      await expectClientsContinue(session, `recovered${round}`);
    }
    await second.stop();
    rmSync(second.dataFolder, { recursive: true });
    await start(session, second);
    await expectClientsContinue(session, "replaced");
    await first.stop();
    const { received } = await session.consume("events", { group: "all", count: 20 });
    expect(received).toEqual({ alone1: [[0, 9]], alone2: [[0, 9]] });
  });
});
