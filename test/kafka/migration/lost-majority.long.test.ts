/**
 * `quorate recover` on controllers with their own directories, while a stock broker keeps running
 * and producing.
 */

import { readdirSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { type HostedController, startControllers } from "../../harness/controllers.ts";
import { createBroker } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { testFolder } from "../../support/command.ts";
import { loseDisks, rejoin, returnWithLostDisk, runQuorate } from "../../support/recovery.ts";

type Three = readonly [HostedController, HostedController, HostedController];

const TOPIC = { partitions: 1, replicationFactor: 1 };
const SOON = { timeout: 120_000 };

async function startCluster() {
  const folder = testFolder();
  const quorum = await startControllers({ folder, ids: [1, 2, 3] });
  onTestFinished(quorum.close);
  const { bootstrap: controllers, clusterId } = quorum;
  const properties = { "metadata.log.max.record.bytes.between.snapshots": "1000" };
  const broker = await createBroker({
    version: NEWEST_VERSION,
    nodeId: 11,
    controllers,
    clusterId,
    folder,
    properties,
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const session = await ClientSession.start({ brokers: broker.bootstrap });
  onTestFinished(() => session.close());
  await session.createTopic("messages", TOPIC);
  return { quorum, broker, session };
}

function setQuota(client: QuorateClient, user: string) {
  return client.quotas.alter({
    entity: { user },
    quotas: [{ name: "producer_byte_rate", value: 1024 }],
  });
}

async function usersOf(client: QuorateClient) {
  return (await client.quotas.list().all()).map(({ entity }) => entity.user).sort();
}

test("a running broker continues after the loss of two controllers and then of all three, and the plan names the loss", async () => {
  const { quorum, broker, session } = await startCluster();
  const [first, second, third] = quorum.controllers as Three;
  const client = new QuorateClient({ url: first.baseUrl });
  const producing = session.produceLoad("messages", { prefix: "m", intervalMs: 100 });
  /** Prints the time until the broker has created a topic, and returns the plan. */
  async function recover(topic: string, ...args: string[]): Promise<string> {
    const startedMs = performance.now();
    const { status, output } = await runQuorate(
      "recover",
      "--config",
      first.file,
      "--execute",
      ...args,
    );
    expect(status, output).toBe(0);
    if (output.includes("Start it.")) await first.start();
    await session.createTopic(topic, TOPIC);
    process.stdout.write(
      `${output}Service ${topic}: ${Math.round(performance.now() - startedMs)} ms\n`,
    );
    return output;
  }

  // The leader has all that the broker has.
  expect((await runQuorate("voter", "lead", "1", "--url", first.baseUrl)).status).toBe(0);
  await setQuota(client, "committed");
  await loseDisks(second, third);
  await recover("from-survivor", "--accept", "unverified");
  expect(await usersOf(client)).toEqual(["committed"]);
  await Promise.all([second, third].map((one) => returnWithLostDisk(one)));
  await session.createTopic("after-return", TOPIC);
  await Promise.all([second.stop(), third.stop()]);

  for (const controller of [second, third]) await rejoin(controller, quorum, first);
  const offsets = new Map<string, number>([["committed", 0]]);
  const write = async (user: string) =>
    offsets.set(user, (await setQuota(client, user)).offset ?? -1);
  await write("fetched");
  await session.createTopic("fetched", TOPIC);
  await expect.poll(() => session.listTopics(), SOON).toContain("fetched");
  // The fetch in flight can still deliver one of these changes, but not both.
  process.kill(Number(broker.pid), "SIGSTOP");
  for (const user of ["in-flight", "lost"]) await write(user);
  await loseDisks(first, second, third);
  process.kill(Number(broker.pid), "SIGCONT");
  const plan = await recover("from-broker", broker.dataFolder);
  const lostOffset = Number(
    /^Lost: any change that was committed from offset (\d+) on/m.exec(plan)?.[1],
  );
  const kept = [...offsets].flatMap(([user, offset]) => (offset < lostOffset ? [user] : []));
  expect(await usersOf(client)).toEqual(kept.sort());
  expect([kept.includes("fetched"), kept.includes("lost")]).toEqual([true, false]);

  const { sent, acknowledged, failures } = await producing.stop();
  expect(failures).toBe(0);
  expect((await session.consume("messages", { group: "g", count: sent })).received.m).toEqual(
    acknowledged,
  );
  expect(readdirSync(broker.dataFolder).filter((name) => /-(delete|stray)$/.test(name))).toEqual(
    [],
  );
}, 900_000);
