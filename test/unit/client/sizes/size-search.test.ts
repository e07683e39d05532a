/**
 * The search of `rebalance --by size`. QUORATE_ROUNDS sets the number of random clusters of each
 * shape, and prints their quality.
 */

import { expect, test } from "vitest";
import { evenOutBytes, type SizeProblem } from "../../../../cli/sizes/size-search.ts";
import { grownCluster, qualityOf, SHAPES, withReplicas } from "./skewed-clusters.ts";

const ROUNDS = Number(process.env.QUORATE_ROUNDS ?? 10);

/** Broker n is in the rack `racks[n]`. */
function problemOf(racks: string, ...partitions: [number, ...number[]][]): SizeProblem {
  return {
    racks: new Map([...racks].entries()),
    brokerIds: [...Array(racks.length).keys()],
    partitions: partitions.map(([bytes, ...replicas]) => ({ bytes, replicas, isFixed: false })),
    canTake: () => true,
  };
}

test.each(Object.keys(SHAPES).flatMap((shape) => [3, 2].map((factor) => [shape, factor] as const)))(
  "with %s and %i replicas, the bytes get even with few copies, each replica has its own rack, and a second plan is empty",
  (shape, replicationFactor) => {
    const results = Array.from({ length: ROUNDS }, (_, seed) => {
      const problem = grownCluster(SHAPES[shape]!, seed, { replicationFactor });
      const planned = evenOutBytes(problem);
      const rackCounts = planned.map((ids) => new Set(ids.map((id) => id % 3)).size);
      expect(new Set(rackCounts)).toEqual(new Set([replicationFactor]));
      expect(evenOutBytes(withReplicas(problem, planned)).join(";")).toBe(planned.join(";"));
      return qualityOf(problem, planned);
    });
    const quantiles = (name: "fullest" | "copied") => {
      const values = results.map((one) => one[name]).sort((a, b) => a - b);
      return [0.5, 0.9, 1].map((part) => Number(values[Math.ceil(part * ROUNDS) - 1]!.toFixed(3)));
    };
    const [fullest, copied] = [quantiles("fullest"), quantiles("copied")];
    if (process.env.QUORATE_ROUNDS)
      process.stdout.write(`${JSON.stringify({ shape, replicationFactor, fullest, copied })}\n`);
    expect(fullest[1]).toBeLessThanOrEqual(1.05);
    expect(copied[1]).toBeLessThanOrEqual(1.2);
  },
);

test("two replicas are exchanged if no single move helps", () => {
  const planned = evenOutBytes(problemOf("aa", [60, 0], [60, 0], [35, 1], [35, 1]));
  expect(planned).toEqual([[1], [0], [0], [1]]);
});

test("a large exchange for a small gain is not made", () => {
  const planned = evenOutBytes(problemOf("aa", [60, 0], [60, 0], [55, 1], [55, 1]));
  expect(planned).toEqual([[0], [0], [1], [1]]);
});

test("no replica joins another one in a rack, even if the bytes stay uneven", () => {
  const planned = evenOutBytes(problemOf("abb", [10, 0, 1], [10, 0, 1], [10, 0, 2], [10, 0, 2]));
  expect(planned.map(([first]) => first)).toEqual([0, 0, 0, 0]);
});

test("a broker gets no more than it can take, and a fixed partition stays", () => {
  const problem = problemOf("aa", [40, 0], [30, 0], [20, 0], [10, 0]);
  const partitions = problem.partitions.map((one) => ({ ...one, isFixed: one.bytes === 30 }));
  const planned = evenOutBytes({ ...problem, partitions, canTake: (_, { bytes }) => bytes < 40 });
  expect(planned).toEqual([[0], [0], [1], [1]]);
});
