/** Partitions created per second while the cluster grows to its largest size. */

import { sizeName } from "../plan.ts";
import type { Case } from "./case.ts";

const fillingMetric = (size: number): string => `growing to ${sizeName(size)}, partitions/s`;

export const filling: Case = {
  id: "filling",
  title: "creating topics with 2,000 partitions, one after the other",
  rows: ({ sizes }) =>
    sizes.slice(1).map((size) => ({
      metric: fillingMetric(size),
      against: "apache" as const,
      better: "more" as const,
      goal: size === 1_000_000 ? ({ kind: "times", atLeast: 1 } as const) : null,
    })),
  grown(cluster, { size, partitions, elapsedMs }, { samples, round }) {
    const value = (partitions / elapsedMs) * 1000;
    const side = cluster.side.name;
    samples.add({ case: "filling", metric: fillingMetric(size), side, round, value, unit: "/s" });
  },
};
