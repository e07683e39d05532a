/** Kills and restarts all controllers, and measures the time until the first accepted write. */

import { median } from "../../harness/sample.ts";
import type { Cluster } from "../../harness/side/cluster.ts";
import { msUntilFirstWrite } from "../first-write.ts";
import { untilLevel } from "../level.ts";
import { sizeName } from "../plan.ts";
import type { Case } from "./case.ts";

const SMALL = 100_000;
const BASE = 10_000;
export const restartMetric = (size: number): string =>
  `${sizeName(size)}, ms until the first write`;
const GROWTH = "1 M partitions, times our own time with 10 k";

export const restart: Case = {
  id: "restart",
  title: "restart of all controllers",
  rows: ({ sizes }) => [
    ...sizes.map((size) => ({
      metric: restartMetric(size),
      against: "apache" as const,
      better: "less" as const,
      goal: size === 1_000_000 ? ({ kind: "times", atLeast: 50 } as const) : null,
    })),
    { metric: GROWTH, against: null, better: "less", goal: { kind: "limit", atMost: 2 } },
  ],
  async atSize(cluster, size, { samples, plan, round }) {
    const { side } = cluster;
    // Only once, because a JVM starts slowly.
    if (plan.smoke && size !== plan.sizes[0]) return;
    const times = plan.smoke ? 1 : size < SMALL ? 3 : 2;
    for (let i = 0; i < times; i++) {
      const value = await msAfterRestart(cluster);
      samples.add({
        case: "restart",
        metric: restartMetric(size),
        side: side.name,
        round,
        value,
        unit: "ms",
      });
    }
    if (size !== 1_000_000 || side.name !== "quorate" || !plan.sizes.includes(BASE)) return;
    const at = (base: number): number =>
      median(samples.of("restart", restartMetric(base), side.name).map((sample) => sample.value));
    const value = at(size) / at(BASE);
    samples.add({ case: "restart", metric: GROWTH, side: side.name, round, value, unit: "times" });
  },
};

/** Kills all controllers, and measures the time from their start until the first write. */
export async function msAfterRestart(cluster: Cluster): Promise<number> {
  const { side } = cluster;
  await Promise.all(side.members.map((member) => member.kill()));
  const startMs = performance.now();
  const started = Promise.all(side.members.map((member) => member.start()));
  const elapsedMs = await msUntilFirstWrite(side.members, cluster.newPrefix("restarted"), startMs);
  await started;
  await untilLevel(side);
  return elapsedMs;
}
