/** HTTP brokers whose cluster is restored. */

import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { BrokerSession, QuorateClient } from "../../../client/quorate-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { quorate, runUntil, startArguments, testFolder } from "../../support/command.ts";
import { ExampleFleet } from "../../support/example-fleet.ts";
import { replaceableCluster } from "../../support/replaceable-cluster.ts";

const PATIENCE = { timeout: 120_000, interval: 200 };
const IDS = [101, 102, 103];

/** `events` has the calls of its listeners. */
async function startSession(client: QuorateClient) {
  const events: string[] = [];
  const session = new BrokerSession(client, {
    brokerId: 101,
    listeners: [{ name: "HTTP", host: "broker", port: 1 }],
    store: { read: () => null, write: () => undefined },
    onReplica: ({ leaderId }) => events.push(`leader ${leaderId}`),
    onRemoved: () => events.push("removed"),
    onStray: () => events.push("stray"),
    onError: () => undefined,
  });
  await session.start();
  const createTopic = async () =>
    session.cache.waitFor((await client.topics.create({ topic_name: "orders" })).offset!);
  return { session, events, createTopic };
}

test("after `quorate restore`, a session keeps a newer topic, and `quorate status` reports it", async () => {
  const { args, data, url } = await startArguments(
    "--property",
    "broker.session.timeout.ms=600000",
  );
  const first = await runUntil(args, url);
  const client = new QuorateClient({ url });
  const { session, events, createTopic } = await startSession(client);
  const file = join(testFolder(), "backup");
  await saveBackup(client, file);
  await createTopic();
  await first.stop();
  const options = ["--data", data, "--replace", "--accept", "unverified", "--execute"];
  expect(quorate(["restore", file, ...options])).toMatchObject({ status: 0 });
  await runUntil(args, url);
  onTestFinished(() => session.shutDown(() => undefined));
  await expect
    .poll(() => quorate(["status", "--url", url]).stdout, PATIENCE)
    .toContain("broker-ahead");
  await expect.poll(() => session.cache.isAhead, PATIENCE).toBe(true);
  expect(events).toEqual(["leader 101"]);
}, 300_000);

test("a running session stops leading a replica that a new image lacks, and sets it aside", async () => {
  const { client, backUp, restore } = await replaceableCluster({
    "quorate.broker.truncation.enable": "true",
    "broker.session.timeout.ms": "600000",
  });
  const { session, events, createTopic } = await startSession(client);
  onTestFinished(() => session.shutDown(() => undefined));
  const file = await backUp();
  await createTopic();
  await restore(file);
  await expect.poll(() => events, PATIENCE).toEqual(["leader 101", "leader -1", "stray"]);
}, 300_000);

test("the example brokers serve through the restore of a wrong backup, and lose no message in either way out", async (context) => {
  const { url, token, client, backUp, restore } = await replaceableCluster({});
  const fleet = new ExampleFleet(context, url, token!, await freePorts(3));
  const untilAhead = (ids: number[]) =>
    expect
      .poll(async () => {
        const { value } = await client.snapshots.list().first();
        return value.brokers_ahead.map(({ broker_id }) => broker_id).toSorted();
      }, PATIENCE)
      .toEqual(ids);
  const fileCounts = (ending: string) => IDS.map((id) => fleet.logFiles(id, ending).length);
  async function restartAll(): Promise<void> {
    await Promise.all(IDS.map((id) => fleet.stop(id, "SIGTERM")));
    await Promise.all(IDS.map((id) => fleet.start(id)));
  }
  // The older backup has the registration of 101, an earlier one of 102, and none of 103.
  await Promise.all([fleet.start(101), fleet.start(102)]);
  const older = await backUp();
  await fleet.stop(102, "SIGTERM");
  await Promise.all([fleet.start(102), fleet.start(103)]);
  await fleet.createOrders();
  fleet.startWriting();
  await fleet.untilWritten();
  const newer = await backUp();

  await restore(older);
  await untilAhead(IDS);
  await fleet.untilWritten();
  expect(fileCounts(".log")).toEqual([3, 3, 3]);

  await restore(newer);
  await client.topics.create({ topic_name: "later", replicas_assignments: { 0: IDS } });
  await expect.poll(() => fileCounts(".log"), PATIENCE).toEqual([4, 4, 4]);
  await client.topics.delete("later");
  await expect.poll(() => fileCounts(".log"), PATIENCE).toEqual([3, 3, 3]);
  await fleet.untilWritten();
  await fleet.verify(IDS);

  await restore(older);
  await untilAhead(IDS);
  await restartAll();
  expect([fileCounts(".log"), fileCounts(".stray")]).toEqual([
    [0, 0, 0],
    [3, 3, 3],
  ]);

  await restore(newer);
  await untilAhead(IDS);
  await restartAll();
  await fleet.verify(IDS);
  expect(fileCounts(".stray")).toEqual([0, 0, 0]);
  expect(fleet.output).not.toContain("The controlled shutdown has not finished");
}, 600_000);
