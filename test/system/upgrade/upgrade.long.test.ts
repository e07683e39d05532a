/** Three real processes change their build one at a time while a client creates topics. */

import { expect, onTestFinished, test } from "vitest";
import { metricByController } from "../../../cli/command/controllers.ts";
import { MAIN } from "../../harness/command.ts";
import { CommandProcess } from "../../harness/controller-process.ts";
import { formatControllers } from "../../harness/controllers.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import {
  copyWithOtherLayout,
  extractRevision,
  type PreviousBuild,
  previousRevision,
} from "../../harness/previous-build.ts";
import { Quorate } from "../../harness/quorate.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";
import { testFolder } from "../../support/command.ts";

const WAIT_MS = 60_000;
const TIMEOUT_MS = 900_000;
const properties = {
  "metadata.log.max.record.bytes.between.snapshots": "50000",
  "metadata.max.retention.bytes": "0",
  "quorate.cleaning.interval.ms": "200",
  "broker.session.timeout.ms": String(TIMEOUT_MS),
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
  return metricByController((await quorate.client(id).gateway.metrics()).value, name).get(id) ?? -1;
}

async function startQuorum(program: string, onLine: (id: number, line: string) => void) {
  const folder = testFolder();
  const { clusterId, controllers: hosted } = await formatControllers({
    folder,
    ids: [1, 2, 3],
    properties,
  });
  for (const controller of hosted) {
    controller.program = program;
    controller.onLine = (line) => onLine(controller.id, line);
  }
  const controllers = hosted.map((controller) => new CommandProcess(controller));
  const close = async (): Promise<void> => {
    await Promise.all(controllers.map((controller) => controller.kill()));
  };
  onTestFinished(close);
  await Promise.all(controllers.map((controller) => controller.restart()));
  return { hosted, quorate: new Quorate(clusterId, folder, { controllers, close }) };
}

async function upgradeAndDowngrade(previous: PreviousBuild): Promise<void> {
  const rebuilt = new Set<number>();
  const aborts: string[] = [];
  const onLine = (id: number, line: string): void => {
    if (line.includes('"rebuild-finished"')) rebuilt.add(id);
    if (line.includes('"controller-aborted"')) aborts.push(line);
  };
  const { hosted, quorate } = await startQuorum(previous.program, onLine);
  await (await SimulatedBroker.start(quorate, 101)).stop();
  const { load, done, progress } = startLoad(quorate);
  await progress(150);
  for (const program of [MAIN, previous.program]) {
    for (const controller of hosted) {
      const { id } = controller;
      load.gatewayId = (id % 3) + 1;
      await progress(2);
      await quorate.controller(id).kill();
      await progress(5);
      rebuilt.delete(id);
      controller.program = program;
      await quorate.controller(id).restart();
      if (previous.hasOtherLayout)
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

test(
  "a cluster of an earlier revision is upgraded and downgraded under load, one controller at a time",
  async () => {
    await upgradeAndDowngrade(extractRevision(previousRevision(), testFolder()));
  },
  TIMEOUT_MS,
);

test(
  "the controllers rebuild their state under load if the other build has another layout",
  async () => {
    await upgradeAndDowngrade(copyWithOtherLayout(testFolder()));
  },
  TIMEOUT_MS,
);
