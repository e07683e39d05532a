/**
 * `npm run bench -- operations`: plans a decommission and a rebalance in a large cluster on three
 * controller processes, and executes the rebalance for a while. The brokers are in three racks, and
 * a tenth of them is new.
 */

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Worker } from "node:worker_threads";
import type { PlanGoal } from "../../../client/quorate-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { Inspector } from "../../harness/inspector.ts";
import { Cluster } from "../../harness/side/cluster.ts";
import { leaderOf } from "../../harness/side/kafka-side.ts";
import { PartitionImage } from "../../harness/side/partition-image.ts";
import { startQuorate } from "../../harness/side/quorate-side.ts";
import { untilLevel } from "../level.ts";
import type { ProbeTarget } from "../scenarios/probe-thread.ts";

const FIRST_BROKER_ID = 101;
const RACKS = 3;
/** Kafka's default. */
const HEARTBEAT_INTERVAL_MS = 2000;
const POLL_MS = 200;
const HEAP_SAMPLE_MS = 500;

const { values } = parseArgs({
  options: {
    brokers: { type: "string", default: "100" },
    partitions: { type: "string", default: "200000" },
    "partitions-per-topic": { type: "string", default: "100" },
    seconds: { type: "string", default: "45" },
  },
});

const inspectorPorts = await freePorts(3);
const side = await startQuorate({ inspectorPorts });
const cluster = await Cluster.on(side, []);
const image = new PartitionImage(side);
const { operations } = side.client();
let probe: Worker | undefined;
try {
  await createCluster();
  const workerData: ProbeTarget = {
    clusterId: side.clusterId,
    ports: side.members.map(({ port }) => port),
  };
  probe = new Worker(new URL("../scenarios/probe-thread.ts", import.meta.url), { workerData });
  await once(probe, "message");
  const { epoch } = await leaderOf(side);
  await measurePlan({ goal: "decommission", broker_ids: [FIRST_BROKER_ID] });
  await measurePlan({ goal: "rebalance" });
  await printHeartbeatWait(probe, "while planning");
  await execute(1000 * Number(values.seconds));
  await printHeartbeatWait(probe, "while planning and executing");
  console.log(`leader changes of the quorum: ${(await leaderOf(side)).epoch - epoch}`);
  await measureMemory();
} finally {
  await Promise.all([probe?.terminate(), cluster.close()]);
}

async function createCluster(): Promise<void> {
  const growTo = async (count: number): Promise<void> => {
    for (let i = cluster.brokerIds.length; i < count; i++) {
      await cluster.addBroker(FIRST_BROKER_ID + i, {
        rack: `rack-${i % RACKS}`,
        intervalMs: HEARTBEAT_INTERVAL_MS,
      });
    }
  };
  await growTo(Math.floor(0.9 * Number(values.brokers)));
  // Once a controller has a snapshot, it refers a fetch from offset 0 to that.
  await image.catchUp();
  await cluster.fill(Number(values.partitions), Number(values["partitions-per-topic"]));
  await growTo(Number(values.brokers));
  await image.catchUp();
  await untilLevel(side);
  console.log(`${values.brokers} brokers, ${cluster.partitions} partitions`);
}

async function measurePlan(goal: PlanGoal): Promise<void> {
  // A large plan waits for a moment in case the previous one is still being read.
  await sleep(1000);
  const startMs = performance.now();
  const { value: plan } = await operations.plan(goal).first();
  const durationMs = Math.round(performance.now() - startMs);
  console.log(
    `plan of a ${goal.goal}: ${durationMs} ms (target 5000), ${plan.move_count} moves, ${plan.copies} copies, lower bound ${plan.copies_lower_bound}`,
  );
}

async function printHeartbeatWait(thread: Worker, when: string): Promise<void> {
  thread.postMessage(null);
  const [longestMs] = (await once(thread, "message")) as [number];
  console.log(`longest wait of a heartbeat ${when}: ${Math.round(longestMs)} ms (target 500)`);
}

async function execute(durationMs: number): Promise<void> {
  const startMs = performance.now();
  await operations.start({ goal: "rebalance" });
  let firstCopyMs: number | undefined;
  for (; performance.now() - startMs < durationMs; await sleep(POLL_MS)) {
    if ((await finishCopies()) > 0) firstCopyMs ??= Math.round(performance.now() - startMs);
  }
  const { value } = await operations.current();
  if (firstCopyMs === undefined) throw new Error(`No copy has started: ${JSON.stringify(value)}`);
  console.log(
    `execution: first copy after ${firstCopyMs} ms, ${value?.finished_moves} moves in ${durationMs} ms`,
  );
}

/** Lets the leaders report all new replicas as in sync. Returns the number of partitions. */
async function finishCopies(): Promise<number> {
  await image.catchUp();
  const copying = [...image.partitions()].filter((at) => at.partition.addingReplicas.length > 0);
  const withEpoch = (brokerId: number) => ({
    brokerId,
    brokerEpoch: cluster.broker(brokerId).epoch,
  });
  const client = await cluster.connect();
  for (const [leader, led] of Map.groupBy(copying, (at) => at.partition.leader)) {
    const topics = led.map(({ topicId, partitionIndex, partition }) => {
      const { leaderEpoch, partitionEpoch, replicas } = partition;
      const newIsrWithEpochs = replicas.map(withEpoch);
      return {
        topicId,
        partitions: [{ partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs }],
      };
    });
    await client.call("alterPartition", { ...withEpoch(leader), topics });
  }
  client.close();
  return copying.length;
}

/** Each sample forces a garbage collection, so this runs after the measurements of time. */
async function measureMemory(): Promise<void> {
  const { member } = await leaderOf(side);
  const inspector = await Inspector.open(inspectorPorts[side.members.indexOf(member)] ?? 0);
  const planned = operations.plan({ goal: "rebalance" }).first();
  let peakBytes = 0;
  do peakBytes = Math.max(peakBytes, await inspector.usedHeapBytes());
  while ((await Promise.race([planned, sleep(HEAP_SAMPLE_MS)])) === undefined);
  inspector.close();
  console.log(
    `peak of the live heap and buffers, with a second plan during the execution: ${Math.round(peakBytes / 1e6)} MB (limit 128)`,
  );
}
