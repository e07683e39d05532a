/** Creates and deletes topics with small limits, and prints the size of the storage over time. */

import { globSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { LargeCluster } from "../../harness/controller/large-cluster.ts";
import { Quorate } from "../../harness/quorate.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";
import { short } from "../table.ts";
import { accept } from "../turns/state.ts";

const properties = {
  "metadata.log.max.record.bytes.between.snapshots": "200000",
  "metadata.max.retention.bytes": "1000000",
  "quorate.history.records": "5000",
  "quorate.cleaning.interval.ms": "5000",
};
const TOPICS_PER_SECOND = 50;
const LIFETIME_SECONDS = 20;
const ROWS = 10;

function namesOf(second: number): { name: string }[] {
  return Array.from({ length: second < 0 ? 0 : TOPICS_PER_SECOND }, (_, i) => ({
    name: `t-${second}-${i}`,
  }));
}

function requestsOf(second: number) {
  const topics = namesOf(second).map(({ name }) => ({
    name,
    numPartitions: 3,
    replicationFactor: 1,
  }));
  return {
    creation: { topics, timeoutMs: 30_000 },
    deletion: { topics: namesOf(second - LIFETIME_SECONDS), timeoutMs: 30_000 },
  };
}

/** One controller in this process on a virtual clock, so that each event can be measured. */
export function churnInProcess(minutes: number): void {
  console.log(
    "| minute | records | database, MB | longest event, ms | most work in an event |\n|---|---|---|---|---|",
  );
  const cluster = new LargeCluster({ brokers: 1, properties });
  for (let row = 1, second = 0; row <= ROWS; row++) {
    const { longestMs, work } = cluster.measure(() => {
      for (; second < (60 * minutes * row) / ROWS; second++) {
        const { creation, deletion } = requestsOf(second);
        accept(cluster.call("createTopics", creation).topics);
        accept(cluster.call("deleteTopics", deletion).responses);
        cluster.run(1000, [1]);
      }
    });
    const cells = [
      second / 60,
      cluster.parts.log.endOffset,
      short(cluster.databaseBytes / 1e6),
      short(longestMs),
      Math.round(work),
    ];
    console.log(`| ${cells.join(" | ")} |`);
  }
}

/** Three workerd processes in real time. */
export async function churnWithProcesses(minutes: number): Promise<void> {
  console.log("| minute | records | epoch | databases, MB |\n|---|---|---|---|");
  const quorate = await Quorate.start({ properties });
  const broker = await SimulatedBroker.start(quorate, 101);
  try {
    const startMs = performance.now();
    for (let row = 1, second = 0; row <= ROWS; row++) {
      for (; second < (60 * minutes * row) / ROWS; second++) {
        const { creation, deletion } = requestsOf(second);
        const client = await quorate.connect();
        await client.call("createTopics", creation);
        await client.call("deleteTopics", deletion);
        client.close();
        await wait(Math.max(startMs + 1000 * (second + 1) - performance.now(), 0));
      }
      const { offset, epoch } = await quorate.client().quorum.get();
      const sizes = quorate.controllers.map(({ id }) => {
        const files = globSync(join(quorate.dataPath, `controller-${id}/**/*.sqlite`));
        return short(files.reduce((sum, file) => sum + statSync(file).size, 0) / 1e6);
      });
      console.log(`| ${second / 60} | ${offset} | ${epoch} | ${sizes.join(", ")} |`);
    }
  } finally {
    await broker.stop();
    await quorate.close();
  }
}
