/** Memory of the active controller when it is idle, and at each cluster size. */

import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { Inspector } from "../../harness/inspector.ts";
import type { Cluster } from "../../harness/side/cluster.ts";
import { activeMember, type Member } from "../../harness/side/kafka-side.ts";
import { untilLevel } from "../level.ts";
import { sizeName } from "../plan.ts";
import { treePssMb, treeRssMb } from "../processes.ts";
import { SMALL_HEAP_MB } from "../side/apache-side.ts";
import { warmUpAndDelete } from "../topic-load.ts";
import type { Case, Measuring } from "./case.ts";

const MB = 1_048_576;
/** Maximum size of SQLite's cache per database: the default, which workerd does not change. */
const SQLITE_CACHE_MB = 2;
const OBJECT_LIMIT_MB = 128;
/** Node returns the memory of its start within this time. */
const IDLE_MS = 45_000;
const IDLE_RSS = "idle, RSS in MB";
/**
 * PSS has no goal: it divides the code among the three controllers, which normally do not share a
 * machine.
 */
const IDLE_METRICS = { [IDLE_RSS]: treeRssMb, "idle, PSS in MB": treePssMb };
const rssMetric = (size: number): string => `${sizeName(size)}, RSS in MB`;
const object = (size: number): string =>
  `${sizeName(size)}, heap, buffers and SQLite's cache in MB`;
const heapMetric = (size: number): string => `${sizeName(size)}, live heap in MB`;

export const memory: Case = {
  id: "memory",
  title: "memory of the active controller",
  rows: ({ sizes }) => [
    ...Object.keys(IDLE_METRICS).map((metric) => ({
      metric,
      against: "apache" as const,
      better: "less" as const,
      goal: metric === IDLE_RSS ? ({ kind: "times", atLeast: 1 } as const) : null,
    })),
    ...sizes.map((size) => ({
      metric: rssMetric(size),
      against: "apache" as const,
      better: "less" as const,
      goal: size === 1_000_000 ? ({ kind: "times", atLeast: 10 } as const) : null,
    })),
    ...sizes.map((size) => ({
      metric: heapMetric(size),
      against: "apache" as const,
      better: "less" as const,
      goal: null,
    })),
    ...sizes.map((size) => ({
      metric: object(size),
      against: null,
      better: "less" as const,
      goal: { kind: "limit", atMost: OBJECT_LIMIT_MB } as const,
    })),
  ],
  apart: (withCluster, { samples, round, plan }) =>
    withCluster(async (cluster) => {
      if (!plan.smoke) await sleep(IDLE_MS);
      const side = cluster.side.name;
      const { pid } = await cluster.active();
      if (pid === null) throw new Error("The active controller does not run");
      for (const [metric, measure] of Object.entries(IDLE_METRICS))
        samples.add({ case: "memory", metric, side, round, value: measure(pid), unit: "MB" });
    }, SMALL_HEAP_MB),
  async atSize(cluster, size, measuring) {
    const { samples, round, plan } = measuring;
    const side = cluster.side.name;
    const add = (metric: string, value: number): void =>
      samples.add({ case: "memory", metric, side, round, value, unit: "MB" });
    // Processes that have just started have not allocated their working memory yet.
    await warmUpAndDelete(cluster, measuring);
    const { pid } = await cluster.active();
    if (pid === null) throw new Error("The active controller does not run");
    add(rssMetric(size), treeRssMb(pid));
    // Only once, because the processes are restarted for it.
    if (plan.smoke && size !== plan.sizes[0]) return;
    const live = await liveHeapMb(cluster, pid, measuring);
    if (live !== null) add(heapMetric(size), live);
    if (side === "quorate" && live !== null) add(object(size), live + SQLITE_CACHE_MB);
  },
};

/** After a garbage collection; null when it is not available. */
async function liveHeapMb(
  cluster: Cluster,
  pid: number,
  measuring: Pick<Measuring, "load" | "plan">,
): Promise<number | null> {
  const { restartInspected } = cluster.side;
  if (restartInspected !== null) return inspectedHeapMb(cluster, restartInspected, measuring);
  try {
    // The histogram counts reachable objects, so the JVM collects garbage first.
    const { stdout } = await promisify(execFile)("jcmd", [String(pid), "GC.class_histogram"], {
      maxBuffer: 64 * MB,
      timeout: 120_000,
    });
    const bytes = /^Total\s+\d+\s+(\d+)/m.exec(stdout)?.[1];
    return bytes === undefined ? null : Number(bytes) / MB;
  } catch {
    return null;
  }
}

/**
 * The live heap of the leader, after all controllers were restarted with an inspector and warmed
 * up.
 */
async function inspectedHeapMb(
  cluster: Cluster,
  restart: (member: Member) => Promise<number>,
  measuring: Pick<Measuring, "load" | "plan">,
): Promise<number> {
  const { side } = cluster;
  const ports = new Map<number, number>();
  for (const member of side.members) {
    ports.set(member.id, await restart(member));
    await untilLevel(side);
  }
  await warmUpAndDelete(cluster, measuring);
  const { id } = await activeMember(side);
  const inspector = await Inspector.open(ports.get(id) ?? 0);
  const bytes = await inspector.usedHeapBytes().finally(() => inspector.close());
  for (const member of side.members) {
    await member.kill();
    await member.start();
    await untilLevel(side);
  }
  return bytes / MB;
}
