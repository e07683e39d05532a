/**
 * `npm run bench -- watch broker-failure`: one HTTP broker of a large cluster crashes and returns,
 * under `npm start`. Each event is measured until every broker has its result.
 */

import { readFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { table } from "../../../tools/reference/markdown.ts";
import { currentCommit } from "../../harness/current-commit.ts";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { thisMachine } from "../machine.ts";
import { count } from "../options.ts";
import { processTree } from "../processes.ts";
import { type Started, withNpmStart } from "../start/npm-start.ts";
import { Fleet } from "./fleet.ts";
import { values } from "./options.ts";

const BROKERS = count("--brokers", values.brokers ?? "30");
const PARTITIONS = count("--partitions", values.partitions);
const PARTITIONS_PER_TOPIC = 1000;
const REPLICATION_FACTOR = 3;
const FAILING_ID = 101;
const BROKER_IDS = Array.from({ length: BROKERS }, (_, index) => FAILING_ID + index);
const TIMEOUT_MS = 600_000;
const POLL_MS = 250;

const until = (what: string, check: () => boolean) => waitUntil(what, TIMEOUT_MS, check, POLL_MS);

/** Returns a clock for the CPU time of the thread that runs the gateway and all controllers. */
function cpuClockOf({ pid }: Started): () => number {
  const isWorkerd = (id: number) => readFileSync(`/proc/${id}/comm`, "utf8").startsWith("workerd");
  const path = `/proc/${processTree(pid).find(isWorkerd)}/schedstat`;
  return () => Number.parseInt(readFileSync(path, "utf8"), 10) / 1e6;
}

async function createPartitions(client: QuorateClient, fleet: Fleet): Promise<void> {
  let lastOffset = 0;
  for (let created = 0; created < PARTITIONS; created += PARTITIONS_PER_TOPIC) {
    const { offset } = await client.topics.create({
      topic_name: `topic-${created}`,
      partitions_count: Math.min(PARTITIONS_PER_TOPIC, PARTITIONS - created),
      replication_factor: REPLICATION_FACTOR,
    });
    lastOffset = offset ?? 0;
  }
  await until("all brokers have their partitions", () =>
    fleet.sessions().every(({ cache }) => cache.offset >= lastOffset),
  );
}

async function crashBroker(fleet: Fleet): Promise<void> {
  fleet.crash(FAILING_ID);
  await until(
    "the broker is fenced and has left all ISRs",
    () =>
      fleet.sessions().every(({ cache }) => cache.broker(FAILING_ID)?.is_fenced) &&
      fleet.everyReplica(({ isr }) => !isr.includes(FAILING_ID)),
  );
}

async function restartBroker(fleet: Fleet): Promise<void> {
  const brokerEpoch = await fleet.start(FAILING_ID);
  await until("the broker is in all its ISRs", () => {
    fleet.expandIsrs(FAILING_ID, brokerEpoch);
    return fleet.everyReplica(
      ({ isr, replicaIds }) => isr.includes(FAILING_ID) || !replicaIds.includes(FAILING_ID),
    );
  });
}

async function measureEvents(started: Started): Promise<void> {
  const access = { url: started.clusterUrl.origin, token: started.token };
  const fleet = new Fleet(access);
  const cpuMs = cpuClockOf(started);
  const rowOf = async (name: string, run: () => Promise<void>): Promise<string[]> => {
    const [startCpuMs, startMs] = [cpuMs(), performance.now()];
    await run();
    const timesMs = [cpuMs() - startCpuMs, performance.now() - startMs];
    return [name, ...timesMs.map((ms) => `${(ms / 1000).toFixed(1)} s`)];
  };
  try {
    await Promise.all(BROKER_IDS.map((id) => fleet.start(id)));
    const client = new QuorateClient(access);
    const rows = [
      await rowOf("All partitions are created", () => createPartitions(client, fleet)),
      await rowOf("A broker crashes and is fenced", () => crashBroker(fleet)),
      await rowOf("It restarts and returns to its ISRs", () => restartBroker(fleet)),
    ];
    console.log(`${BROKERS} brokers and ${PARTITIONS} partitions under npm start\n`);
    console.log(table(["event", "CPU time", "elapsed time"], rows));
    console.log(`\nhealthy brokers that were fenced: ${fleet.wronglyFencedIds.size}`);
    console.log(`errors of the sessions: ${fleet.errors.length}`);
    if (fleet.errors.length > 0) console.log(`the first one: ${fleet.errors[0]}`);
    if (fleet.wronglyFencedIds.size > 0) process.exitCode = 1;
  } finally {
    for (const id of BROKER_IDS) fleet.crash(id);
  }
}

process.once("exit", cleanUpOnExit());
// In a long run, the periodic election of preferred leaders would add to one of the events.
const property = "auto.leader.rebalance.enable=false";
await withNpmStart({ checkout: join(import.meta.dirname, "../../.."), property }, measureEvents);
const { cores, cpu } = thisMachine();
const date = new Date().toISOString().slice(0, 10);
console.log(
  `\nMeasured on ${date} with build ${currentCommit()} on ${cores} cores (${cpu}), at a load average of ${loadavg()[0]?.toFixed(1)}.`,
);
