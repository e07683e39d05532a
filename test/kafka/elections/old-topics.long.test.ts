/**
 * The printed remedies for a lost disk and for a recovery, with stock brokers. Retention and
 * compaction have made the complete replicas smaller than the stale one.
 */

import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ClientSession } from "../../harness/kafka/client-session.ts";
import { randomKafkaId } from "../../harness/kafka/kafka-id.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { freeTriple } from "../../support/free-triple.ts";
import { printedSteps, runQuorate } from "../../support/recovery.ts";
import { MovingCluster } from "../migration/moving-cluster.ts";

const POLL = { timeout: 300_000, interval: 250 };
const IDS = [11, 12, 13];
const OLD = "old".repeat(20);
/** Each call of `produce` makes one batch, and each batch one segment. */
const ONE_BATCH = { "linger.ms": "60000", "batch.size": "1000000" };
const CLEANUPS = {
  retained: { "retention.bytes": "1000" },
  compacted: { "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0" },
};
const BROKER_PROPERTIES = {
  "log.cleaner.backoff.ms": "500",
  "log.initial.task.delay.ms": "500",
  "log.retention.check.interval.ms": "500",
  "initial.broker.registration.timeout.ms": "300000",
  "offsets.topic.num.partitions": "1",
};

let cluster: MovingCluster;
let quorum: Awaited<ReturnType<MovingCluster["startQuorate"]>>;
let session: ClientSession;
let topics: string[];

const broker = (id: number) => cluster.brokers[IDS.indexOf(id)]!;
const without = (id: number) => IDS.filter((one) => one !== id);

async function startControllers(): Promise<void> {
  quorum = await cluster.startQuorate(cluster.path("quorate"));
}

async function start(...ids: number[]): Promise<void> {
  for (const id of ids) await broker(id).start();
  for (const id of ids) await broker(id).waitRunning(POLL.timeout);
}

/** The output has single spaces. */
async function quorate(line: string) {
  const { status, output } = await runQuorate(...line.split(" "), "--url", quorum.baseUrl);
  return { status, output: output.replace(/\s+/g, " ") };
}

async function untilPartitions(state: object): Promise<void> {
  for (const topic of topics)
    await expect
      .poll(() => quorum.client.partitions.get(topic, 0), POLL)
      .toMatchObject({ value: state });
}

function segmentsOf(id: number, topic: string): Buffer[] {
  const folder = join(broker(id).dataFolder, `${topic}-0`);
  const names = readdirSync(folder).filter((name) => name.endsWith(".log"));
  return names
    .sort()
    .map((name) => readFileSync(join(folder, name)))
    .filter(({ length }) => length > 0);
}

async function produce(prefix: string, count: number, properties = {}): Promise<void> {
  const options = { prefix, count, hasKeys: true, client: { ...ONE_BATCH, ...properties } };
  for (const topic of topics)
    expect((await session.produce(topic, options)).acknowledged).toEqual([[0, count - 1]]);
}

async function createTopics(suffix: string): Promise<void> {
  topics = Object.keys(CLEANUPS).map((kind) => `${kind}-${suffix}`);
  for (const [kind, cleanup] of Object.entries(CLEANUPS)) {
    const configs = { ...cleanup, "segment.ms": "1", "min.insync.replicas": "2" };
    await quorum.client.topics.create({
      topic_name: `${kind}-${suffix}`,
      replicas_assignments: { 0: IDS },
      configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    });
  }
  await produce(OLD, 100);
}

/** Writes the messages that must survive, and stops the others when they have no old ones. */
async function leaveBehind(staleId: number): Promise<void> {
  await produce("new", 100);
  await produce("last", 1);
  for (const topic of topics) {
    const logOf = (id: number) => Buffer.concat(segmentsOf(id, topic));
    const isCleaned = (id: number) =>
      !logOf(id).includes(OLD) && logOf(id).length < logOf(staleId).length;
    await expect.poll(() => without(staleId).every(isCleaned), POLL).toBe(true);
  }
  for (const id of without(staleId)) await broker(id).stop();
}

/** Starts all brokers, one on a new disk, and runs the command that `quorate status` prints. */
async function loseDiskAndElect(id: number) {
  const { dataFolder } = broker(id);
  for (const name of readdirSync(dataFolder)) rmSync(join(dataFolder, name), { recursive: true });
  writeFileSync(
    join(dataFolder, "meta.properties"),
    `version=1\ncluster.id=${quorum.clusterId}\nnode.id=${id}\ndirectory.id=${randomKafkaId()}\n`,
  );
  await start(...IDS);
  const problems = async () => {
    const offline = await quorum.client.partitions.listByState("offline").all();
    return new Set(offline.map((one) => one.disk_problems?.[0]?.problem));
  };
  await expect.poll(problems, POLL).toEqual(new Set(["emptied"]));
  const printed = async () =>
    /replica-emptied\..*?`quorate (.*?)`/.exec((await quorate("status")).output)?.[1];
  await expect.poll(printed, POLL).toBeDefined();
  return await quorate(`${await printed()} --yes`);
}

async function expectAllMessages(): Promise<void> {
  await untilPartitions({ isr: expect.arrayContaining(IDS) });
  for (const topic of topics) {
    const { received } = await session.consume(topic, { group: topic, count: 101 });
    expect(received).toEqual({ new: [[0, 99]], last: [[0, 0]] });
    await session.deleteTopic(topic);
  }
  await expect
    .poll(() => quorum.client.partitions.listByState("under_replicated").all(), POLL)
    .toEqual([]);
}

describe.each(["3.9.2", NEWEST_VERSION])("brokers %s", (version) => {
  beforeAll(async () => {
    cluster = new MovingCluster(await freeTriple());
    await startControllers();
    session = await cluster.startBrokers(
      quorum.clusterId,
      IDS.map(() => version),
      BROKER_PROPERTIES,
    );
  });
  afterAll(() => cluster.close());

  test("a diverged follower with the longest log is not elected, and the advice finds the complete one", async () => {
    await createTopics("diverged");
    // Without controllers the ISR cannot shrink, so the leader never commits these messages.
    await cluster.stopControllers();
    for (const id of [12, 13]) await broker(id).kill();
    await produce("uncommitted", 500, { acks: "1", "enable.idempotence": "false" });
    await broker(11).kill();
    await startControllers();
    await untilPartitions({ leader_id: -1, isr: [13] });
    await start(12, 13);
    await untilPartitions({ isr: expect.arrayContaining([12, 13]) });
    await leaveBehind(11);

    const { status, output } = await loseDiskAndElect(13);
    expect(status).toBe(2);
    const [, forced] = /highest partitionLeaderEpoch.*?`quorate (.*?)`/.exec(output)!;
    for (const topic of topics) {
      expect(output).toContain(`${topic}/0 11 600 `);
      expect(output).toContain(`${topic}/0 12 201 `);
      expect(output).toContain(`${topic} 0 still offline: each of brokers 11, 12 may have`);
      const lastEpoch = (id: number) => segmentsOf(id, topic).at(-1)!.readInt32BE(12);
      const id = lastEpoch(11) >= lastEpoch(12) ? "11" : "12";
      const line = forced!.replace("<topic> <partition>", `${topic} 0`).replace("<id>", id);
      expect(await quorate(`${line} --yes`)).toMatchObject({ status: 0 });
    }
    await expectAllMessages();
  });

  test.for([11, 13])(
    "after a lost disk, one command passes over the stale broker %i",
    async (staleId) => {
      const [completeId, lostId] = without(staleId);
      await createTopics(`disk-${staleId}`);
      await broker(staleId).stop();
      await leaveBehind(staleId);
      const { status, output } = await loseDiskAndElect(lostId!);
      for (const topic of topics)
        expect(output).toContain(`${topic} 0 elected broker ${completeId} by the log end offsets`);
      expect(status).toBe(0);
      await expectAllMessages();
    },
  );

  test.for([11, 13])(
    "after a recovery from a backup, the steps of the plan pass over the stale broker %i",
    async (staleId) => {
      const [backup, data] = [cluster.path("backup"), cluster.path("quorate")];
      await createTopics(`backup-${staleId}`);
      expect(await quorate(`backup ${backup}`)).toMatchObject({ status: 0 });
      await broker(staleId).stop();
      await leaveBehind(staleId);
      await cluster.stopControllers();
      const copies = IDS.map((id) => join(broker(id).dataFolder, "__cluster_metadata-0"));
      for (const folder of [data, ...copies]) rmSync(folder, { recursive: true });
      const plan = await runQuorate(
        "recover",
        backup,
        "--data",
        data,
        "--accept",
        "unverified",
        "--execute",
      );
      expect(plan).toMatchObject({ status: 0 });
      await startControllers();
      await untilPartitions({ leader_id: -1 });

      await start(...without(staleId));
      for (const line of printedSteps(plan.output, staleId))
        expect(await quorate(line)).toMatchObject({ status: 0 });
      await start(staleId);
      await expectAllMessages();
    },
  );
});
