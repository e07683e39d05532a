/**
 * Fences and unfences a broker that is the only ISR member of many partitions, so all of them
 * change.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Cluster } from "../../harness/side/cluster.ts";
import { describeQuorum, duringOneLeadership } from "../../harness/side/kafka-side.ts";
import { sizeName } from "../plan.ts";
import type { Case } from "./case.ts";

const SMALL_BROKER = 105;
const LARGE_BROKER = 104;
const TIMEOUT_MS = 30_000;

export function fencingMetric(what: "fence" | "unfence", own: number, size: number): string {
  return `${what} with ${own.toLocaleString("en")} partitions of ${sizeName(size)}, ms`;
}

export const fencing: Case = {
  id: "fencing",
  title: "fencing and unfencing a broker",
  rows: ({ sizes, fencedSmall, fencedLarge }) =>
    sizes.flatMap((size, index) => [
      ...pair(fencedSmall, size),
      ...(index === 0 ? [] : pair(fencedLarge, size)),
    ]),
  async atSize(cluster, size, { samples, plan }) {
    const index = plan.sizes.indexOf(size);
    if (index === 0) await addFenced(cluster, SMALL_BROKER, plan.fencedSmall);
    else if (index === 1) await addFenced(cluster, LARGE_BROKER, plan.fencedLarge);
    const brokers = [{ id: SMALL_BROKER, own: plan.fencedSmall }];
    if (index > 0) brokers.push({ id: LARGE_BROKER, own: plan.fencedLarge });
    const side = cluster.side.name;
    for (const { id, own } of brokers) {
      for (let i = 0; i < plan.fences; i++) {
        const [unfenceMs, fenceMs] = await duringOneLeadership(cluster.side, () => {
          return unfenceAndFence(cluster, id, own);
        });
        const sample = { case: "fencing", side, round: i, unit: "ms" } as const;
        samples.add({ ...sample, metric: fencingMetric("unfence", own, size), value: unfenceMs });
        samples.add({ ...sample, metric: fencingMetric("fence", own, size), value: fenceMs });
      }
    }
  },
};

/**
 * The ms until the changes of all partitions are committed, for each of the two. The response can
 * come earlier.
 */
async function unfenceAndFence(
  cluster: Cluster,
  brokerId: number,
  partitions: number,
): Promise<readonly [number, number]> {
  const broker = cluster.broker(brokerId);
  // Opens the connection to the active controller, and fences the broker, before the measurement
  // starts.
  await broker.sendHeartbeat(true);
  const client = await cluster.connect();
  const highWatermark = async () => Number((await describeQuorum(client))?.highWatermark);
  const measure = async (fenced: boolean): Promise<number> => {
    const endOffset = (await highWatermark()) + partitions + 1;
    const startMs = performance.now();
    const isComplete = (await broker.requestFenced(fenced)) === fenced;
    while ((await highWatermark()) < endOffset) {
      if (performance.now() - startMs > TIMEOUT_MS)
        throw new Error(`offset ${endOffset} is not committed`);
      await sleep(1);
    }
    // Each batch of a long fencing has a record with its cause, so the offset can be reached before
    // the last one.
    if (!isComplete) await broker.sendHeartbeat(fenced);
    return performance.now() - startMs;
  };
  try {
    return [await measure(false), await measure(true)];
  } finally {
    client.close();
  }
}

/** The broker is fenced between measurements, so that no other replicas are placed on it. */
async function addFenced(cluster: Cluster, id: number, partitions: number): Promise<void> {
  const broker = await cluster.addBroker(id);
  await cluster.createOn(id, partitions);
  await broker.sendHeartbeat(true);
}

function pair(own: number, size: number) {
  return (["fence", "unfence"] as const).map((what) => ({
    metric: fencingMetric(what, own, size),
    against: "apache" as const,
    better: "less" as const,
    goal: own === 10_000 ? ({ kind: "times", atLeast: 1 } as const) : null,
  }));
}
