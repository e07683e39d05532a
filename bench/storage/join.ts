/** Measures how long a new stock broker takes to join a cluster with a long history. */

import { createBroker } from "../../harness/kafka/broker.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { bundleRevision } from "../../harness/previous-build.ts";
import { Quorate } from "../../harness/quorate.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";
import { short } from "../table.ts";
import { accept } from "../turns/state.ts";

const PARTITIONS = 5000;
const BROKERS = 3;

export async function measureJoin(records: number, revision: string | undefined): Promise<void> {
  const folder = makeTestFolder("join");
  const quorate = await Quorate.start(
    revision === undefined ? {} : { workerSource: bundleRevision(revision) },
  );
  const simulated = await SimulatedBroker.start(quorate, 101);
  let nodeId = 200;
  const measure = async (history: string): Promise<void> => {
    const seconds: string[] = [];
    for (let i = 0; i < BROKERS; i++)
      seconds.push(short(await joinSeconds(quorate, nodeId++, folder.path)));
    console.log(`| ${history} | ${seconds.join(", ")} |`);
  };
  try {
    console.log("| history | seconds from the start of Java until the broker serves |\n|---|---|");
    await measure("empty");
    await writeHistory(quorate, records);
    await measure(`${records} records`);
  } finally {
    await simulated.stop();
    await quorate.close();
    folder.remove();
  }
}

/** Creates large topics, and deletes all but the last one. */
async function writeHistory(quorate: Quorate, records: number): Promise<void> {
  const client = await quorate.connect();
  for (let i = 0; i * PARTITIONS < records; i++) {
    const topics = [{ name: `t${i}`, numPartitions: PARTITIONS, replicationFactor: 1 }];
    accept((await client.call("createTopics", { topics, timeoutMs: 60_000 })).topics);
    if (i > 0)
      await client.call("deleteTopics", { topics: [{ name: `t${i - 1}` }], timeoutMs: 60_000 });
  }
  client.close();
}

async function joinSeconds(quorate: Quorate, nodeId: number, folder: string): Promise<number> {
  const { clusterId, bootstrapControllers: controllers } = quorate;
  const broker = await createBroker({ version: "4.3.1", nodeId, controllers, clusterId, folder });
  try {
    await broker.start();
    const startMs = performance.now();
    await broker.waitRunning();
    return (performance.now() - startMs) / 1000;
  } finally {
    await broker.kill();
    await quorate.client().brokers.unregister(nodeId);
  }
}
