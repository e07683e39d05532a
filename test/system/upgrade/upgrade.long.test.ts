/** Three real processes change their build one at a time while a client creates topics. */

import { expect, onTestFinished, test } from "vitest";
import { builtWorker } from "#worker";
import { metricByController } from "../../../cli/command/controllers.ts";
import { waitUntil } from "../../../harness/kafka/deadline.ts";
import {
  bundleRevision,
  previousRevision,
  storageDifferences,
  withOtherLayout,
} from "../../../harness/previous-build.ts";
import { Quorate } from "../../../harness/quorate.ts";
import { SimulatedBroker } from "../../../harness/simulated-broker.ts";

const WAIT_MS = 60_000;
const properties = {
  "metadata.log.max.record.bytes.between.snapshots": "50000",
  "metadata.max.retention.bytes": "0",
  "quorate.cleaning.interval.ms": "200",
  "broker.session.timeout.ms": "120000",
};

/** Creates topics through the gateway of `gatewayId`. The client retries; any error fails the test. */
function startLoad(quorate: Quorate) {
  const load = { gatewayId: 1, created: [] as string[], isRunning: true };
  const run = async (): Promise<void> => {
    while (load.isRunning) {
      const name = `t${String(load.created.length).padStart(6, "0")}`;
      await quorate
        .client(load.gatewayId)
        .topics.create({ topic_name: name, partitions_count: 10 }, { timeoutMs: WAIT_MS });
      load.created.push(name);
    }
  };
  const done = run();
  const progress = (topics: number) => {
    const wanted = load.created.length + topics;
    return Promise.race([
      done,
      waitUntil("topics are created", WAIT_MS, () => load.created.length >= wanted),
    ]);
  };
  return { load, done, progress };
}

async function metric(quorate: Quorate, name: string, id: number): Promise<number> {
  return metricByController((await quorate.client().gateway.metrics()).value, name).get(id) ?? -1;
}

async function upgradeAndDowngrade(previous: string, current: string): Promise<void> {
  expect(previous === current, "the builds are equal").toBe(false);
  const { hasOtherLayout, refusesDowngrade } = storageDifferences(previous, current);
  const rebuilt = new Set<number>();
  const aborts: string[] = [];
  const onLine = (id: number, line: string): void => {
    if (line.includes('"rebuild-finished"')) rebuilt.add(id);
    if (line.includes('"controller-aborted"')) aborts.push(line);
  };
  const quorate = await Quorate.start({ workerSource: previous, properties, onLine });
  onTestFinished(() => quorate.close());
  await (await SimulatedBroker.start(quorate, 101)).stop();
  const { load, done, progress } = startLoad(quorate);
  await progress(150);
  for (const source of refusesDowngrade ? [current] : [current, previous]) {
    for (const controller of quorate.controllers) {
      const { id } = controller;
      load.gatewayId = (id % 3) + 1;
      await progress(2);
      await controller.kill();
      await progress(5);
      rebuilt.delete(id);
      controller.replaceWorker(source);
      await controller.restart();
      if (hasOtherLayout)
        await waitUntil(`${id} has rebuilt its state`, WAIT_MS, () => rebuilt.has(id));
      const { length } = load.created;
      const topicCount = () =>
        metric(quorate, "kafka_controller_kafkacontroller_globaltopiccount", id);
      await waitUntil(`${id} has all topics`, WAIT_MS, async () => (await topicCount()) >= length);
    }
  }
  load.isRunning = false;
  await done;
  const minOffset = (await quorate.client().quorum.get()).offset ?? 0;
  for (const { id } of quorate.controllers) {
    const topics = await quorate.client(id).topics.list({ minOffset }).all();
    expect(topics.map(({ topic_name }) => topic_name)).toEqual(load.created);
    await waitUntil(
      `${id} has cleaned its log`,
      WAIT_MS,
      async () => (await metric(quorate, "quorate_log_start_offset", id)) > 0,
    );
  }
  expect(aborts).toEqual([]);
}

test("a cluster of an earlier revision is upgraded and downgraded under load, one controller at a time", async ({
  skip,
}) => {
  const revision = previousRevision() ?? skip("the clone lacks the history");
  await upgradeAndDowngrade(bundleRevision(revision), await builtWorker());
});

test("the controllers rebuild their state under load if the other build has another layout", async () => {
  const current = await builtWorker();
  await upgradeAndDowngrade(withOtherLayout(current), current);
});
