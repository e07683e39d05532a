/** The cases that use the Kafka protocol, divided into turns. They keep the order and the load of `npm run bench`. */

import { Cluster } from "../../harness/side/cluster.ts";
import { duringOneLeadership } from "../../harness/side/kafka-side.ts";
import type { Measuring } from "../case/case.ts";
import { KILLED, msAfterKill, msAfterPause, PAUSED } from "../case/p1-unavailability.ts";
import { topicsMetric } from "../case/p2-topics.ts";
import { msAfterRestart, restartMetric } from "../case/p3-restart.ts";
import { heapMetric, liveHeapMb, rssMb, rssMetric } from "../case/p4-memory.ts";
import {
  addFenced,
  fencingMetric,
  LARGE_BROKER,
  SMALL_BROKER,
  unfenceAndFence,
} from "../case/p5-fencing.ts";
import { LATENCY, medianCommitMs, writeFor } from "../case/p6-commit.ts";
import { fillingMetric } from "../case/p8-filling.ts";
import { GROWN_CLIENTS, grownMetric } from "../case/p9-growth.ts";
import { createTopics, warmUp, warmUpAndDelete } from "../topic-load.ts";
import { quorateSideOf } from "./checkout.ts";
import type { Step, Suite } from "./interleave.ts";

type Workload = Pick<Measuring, "load" | "plan">;

/** A measurement of `plan.loadMs` is divided into this many turns. */
const TURNS = 10;

/** P2, P6 and P1, on a cluster that starts without topics. */
export function smallClusterSuite(workload: Workload): Suite<Cluster> {
  const { plan } = workload;
  const steps: Step<Cluster>[] = [
    ...plan.clients.map((clients, index) => ({
      ...creation("P2", topicsMetric(clients), clients, workload),
      ...(index === 0 && { prepare: (cluster: Cluster) => warmUp(cluster, workload) }),
    })),
    {
      case: "P6",
      better: "less",
      turns: TURNS,
      prepare: (cluster) => writeFor(cluster, plan.warmUpMs),
      measure: async (cluster) => ({ [LATENCY]: await medianCommitMs(cluster, plan.smallWrites) }),
    },
    {
      case: "P1",
      better: "less",
      turns: plan.kills,
      measure: async (cluster) => ({ [KILLED]: await msAfterKill(cluster) }),
    },
    {
      case: "P1",
      better: "less",
      turns: plan.pauses,
      measure: async (cluster) => ({ [PAUSED]: await msAfterPause(cluster) }),
    },
  ];
  return { start: startCluster, steps };
}

/** P8, P3, P4, P5 and P9, on a cluster that grows to `size` partitions. */
export function grownClusterSuite(workload: Workload, size: number): Suite<Cluster> {
  const { plan } = workload;
  const atSize: Step<Cluster>[] = [
    {
      case: "P3",
      better: "less",
      turns: 2 * TURNS,
      measure: async (cluster) => ({ [restartMetric(size)]: await msAfterRestart(cluster) }),
    },
    memory(size, workload),
    fencing({ brokerId: SMALL_BROKER, partitions: plan.fencedSmall }, size),
    fencing({ brokerId: LARGE_BROKER, partitions: plan.fencedLarge }, size),
    {
      ...creation("P9", grownMetric(size), GROWN_CLIENTS, workload),
      prepare: (cluster) => warmUpAndDelete(cluster, workload),
    },
  ];
  // The cluster must also grow when P8 is not selected.
  const filled = (step: Step<Cluster>): Step<Cluster> => ({
    ...step,
    async prepare(cluster) {
      await cluster.fill(size);
      await step.prepare?.(cluster);
    },
  });
  return { start: startCluster, steps: [filling(size), ...atSize.map(filled)] };
}

async function startCluster(checkoutPath: string): Promise<Cluster> {
  const { startQuorate } = await quorateSideOf(checkoutPath);
  return Cluster.on(await startQuorate());
}

function creation(
  caseId: string,
  metric: string,
  clients: number,
  { load, plan }: Workload,
): Step<Cluster> {
  const job = { clients, durationMs: plan.loadMs / TURNS, prefix: "bench", keepsConnections: true };
  return {
    case: caseId,
    better: "more",
    turns: TURNS,
    async measure(cluster) {
      const { latenciesMs, elapsedMs } = await createTopics(load, cluster, job);
      return { [metric]: (latenciesMs.length / elapsedMs) * 1000 };
    },
  };
}

function filling(size: number): Step<Cluster> {
  const partitions = Math.ceil(size / TURNS);
  return {
    case: "P8",
    better: "more",
    turns: TURNS,
    async measure(cluster) {
      const startMs = performance.now();
      await cluster.fill(cluster.partitions + partitions);
      const perSecond = (partitions / (performance.now() - startMs)) * 1000;
      return { [fillingMetric(size)]: perSecond };
    },
  };
}

function memory(size: number, workload: Workload): Step<Cluster> {
  return {
    case: "P4",
    better: "less",
    turns: 1,
    async measure(cluster) {
      await warmUpAndDelete(cluster, workload);
      const { pid } = await cluster.active();
      if (pid === null) throw new Error("The active controller does not run");
      return {
        [rssMetric(size)]: rssMb(pid),
        [heapMetric(size)]: (await liveHeapMb(cluster, pid, workload)) ?? Number.NaN,
      };
    },
  };
}

function fencing(
  { brokerId, partitions }: { readonly brokerId: number; readonly partitions: number },
  size: number,
): Step<Cluster> {
  return {
    case: "P5",
    better: "less",
    turns: TURNS,
    prepare: (cluster) => addFenced(cluster, brokerId, partitions),
    async measure(cluster) {
      const [unfenceMs, fenceMs] = await duringOneLeadership(cluster.side, () => {
        return unfenceAndFence(cluster, brokerId, partitions);
      });
      return {
        [fencingMetric("fence", partitions, size)]: fenceMs,
        [fencingMetric("unfence", partitions, size)]: unfenceMs,
      };
    },
  };
}
