/** Stock brokers catch up from snapshots. */

import { globSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Broker, createBroker } from "../harness/kafka/broker.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import { NEWEST_VERSION } from "../harness/kafka/releases.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { KEEPS_LEADER } from "../harness/keeps-leader.ts";
import { Quorate } from "../harness/quorate.ts";

const WAIT_MS = 60_000;
const folder = makeTestFolder("snapshots");
const brokers: Broker[] = [];
let quorate: Quorate;

beforeAll(async () => {
  quorate = await Quorate.startInOneProcess({
    release: "3.9",
    properties: {
      ...KEEPS_LEADER,
      "metadata.max.retention.bytes": "0",
      "quorate.cleaning.interval.ms": "100",
    },
  });
  await quorate.client().accessTokens.create({ principal: "User:extension-record" });
});

afterAll(async () => {
  await Promise.all(brokers.map((broker) => broker.kill()));
  await quorate?.close();
  folder.remove();
});

async function cleanLog(): Promise<void> {
  const { snapshots } = quorate.client();
  const { end_offset: endOffset } = (await snapshots.create()).value;
  await waitUntil(
    "the log is cleaned",
    WAIT_MS,
    async () => (await snapshots.list().first()).value.log_start_offset >= endOffset,
  );
}

async function run(broker: Broker): Promise<void> {
  await broker.start();
  await broker.waitRunning();
}

function filesOf(broker: Broker, pattern: string): string[] {
  return globSync(pattern, { cwd: broker.dataFolder }).sort();
}

async function createTopic(name: string, replicas: readonly Broker[]): Promise<void> {
  await quorate.client().topics.create({
    topic_name: name,
    replicas_assignments: { 0: replicas.map(({ nodeId }) => nodeId) },
  });
  const running = replicas.filter(({ isAlive }) => isAlive);
  await waitUntil(`${name} is on disk`, WAIT_MS, () =>
    running.every((broker) => filesOf(broker, `${name}-0`).length > 0),
  );
}

test("new brokers of the oldest and the newest release join from a snapshot", async () => {
  await cleanLog();
  const { clusterId, bootstrapControllers: controllers } = quorate;
  const properties = { "controller.quorum.fetch.snapshot.max.bytes": "500" };
  for (const [i, version] of ["3.9.2", NEWEST_VERSION].entries()) {
    brokers.push(
      await createBroker({
        version,
        nodeId: 11 + i,
        controllers,
        clusterId,
        folder: folder.path,
        properties,
      }),
    );
  }
  await Promise.all(brokers.map(run));
  await createTopic("topic-a", brokers);
  expect(brokers.map((broker) => filesOf(broker, "*/*.checkpoint").length)).toEqual([1, 1]);
});

test("a broker that was offline while the log was cleaned catches up from a snapshot", async () => {
  const [broker] = brokers as [Broker];
  await broker.stop();
  await createTopic("topic-b", brokers);
  await cleanLog();
  const { name } = (await quorate.client().snapshots.create()).value;
  await run(broker);
  expect(filesOf(broker, "*/*.checkpoint")).toEqual([`__cluster_metadata-0/${name}`]);
  expect(filesOf(broker, "topic-*")).toEqual(["topic-a-0", "topic-b-0"]);
});

test("a broker that has lost its metadata keeps the partitions that are newer than the latest snapshot", async () => {
  const [, broker] = brokers as [Broker, Broker];
  await createTopic("topic-c", brokers);
  await broker.stop();
  rmSync(join(broker.dataFolder, "__cluster_metadata-0"), { recursive: true });
  await run(broker);
  expect((await quorate.client().snapshots.list().all()).at(-1)?.reason).toBe("new-broker");
  expect(filesOf(broker, "topic-*")).toEqual(["topic-a-0", "topic-b-0", "topic-c-0"]);
});
