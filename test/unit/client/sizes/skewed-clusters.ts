/**
 * Clusters of six brokers in three racks that have just grown to nine, with partitions of very
 * different sizes.
 */

import type { SizedPartition, SizeProblem } from "../../../../cli/sizes/size-search.ts";
import { Prng } from "../../../../src/base/prng.ts";

const GIB = 2 ** 30;

function uniform(prng: Prng): number {
  return (prng.below(2 ** 30) + 1) / 2 ** 30;
}

function logNormal(prng: Prng, sigma: number): number {
  const normal = Math.sqrt(-2 * Math.log(uniform(prng))) * Math.cos(2 * Math.PI * uniform(prng));
  return Math.exp(sigma * normal);
}

/**
 * The sizes of the partitions of `count` topics. The sigmas are those between topics, and between
 * the partitions of one.
 */
function topics(prng: Prng, count: number, partitions: () => number, sigmas: [number, number]) {
  return Array.from({ length: count }, () => {
    const bytes = GIB * logNormal(prng, sigmas[0]);
    return Array.from({ length: partitions() }, () => bytes * logNormal(prng, sigmas[1]));
  });
}

function empty(prng: Prng): number[][] {
  return Array.from({ length: 150 }, () => Array(1 + prng.below(6)).fill(0));
}

export const SHAPES: Record<string, (prng: Prng) => number[][]> = {
  "5 large topics": (prng) => [...topics(prng, 5, () => 24, [0.5, 0.05]), ...empty(prng)],
  "uneven keys": (prng) => [...topics(prng, 5, () => 24, [0.5, 1]), ...empty(prng)],
  "long tail": (prng) => topics(prng, 200, () => 1 + prng.below(12), [2, 0.3]),
  "12 huge topics": (prng) => [
    ...topics(prng, 12, () => 1 + prng.below(3), [0.5, 0.1]),
    ...empty(prng),
  ],
};

/**
 * Broker n is in rack n % 3. Like Kafka, the placement puts consecutive partitions on consecutive
 * brokers.
 */
export function grownCluster(
  sizes: (prng: Prng) => number[][],
  seed: number,
  { before = 6, after = 9, replicationFactor = 3 } = {},
): SizeProblem {
  const prng = Prng.fromNumber(seed);
  const brokerIds = Array.from({ length: after }, (_, id) => id);
  const partitions = sizes(prng).flatMap((topic) => {
    const firstRack = prng.below(3);
    const starts = [0, 1, 2].map(() => prng.below(before / 3));
    return topic.map((bytes, index): SizedPartition => {
      const replicas = Array.from({ length: replicationFactor }, (_, position) => {
        const rack = (firstRack + index + position) % 3;
        return rack + 3 * ((starts[rack]! + index) % (before / 3));
      });
      return { bytes: Math.round(bytes), replicas, isFixed: false };
    });
  });
  const racks = new Map(brokerIds.map((id) => [id, `rack-${id % 3}`]));
  return { racks, brokerIds, partitions, canTake: () => true };
}

export function withReplicas(problem: SizeProblem, planned: readonly (readonly number[])[]) {
  const partitions = problem.partitions.map((one, i) => ({ ...one, replicas: planned[i]! }));
  return { ...problem, partitions };
}

/** Ascending. */
export function brokerBytes({ brokerIds, partitions }: SizeProblem): number[] {
  const bytes = new Map(brokerIds.map((id) => [id, 0]));
  for (const one of partitions)
    for (const id of one.replicas) bytes.set(id, bytes.get(id)! + one.bytes);
  return [...bytes.values()].sort((a, b) => a - b);
}

/**
 * The lower bound is the fewest bytes that turn the brokers' bytes into any permutation of those
 * after the plan.
 */
export function qualityOf(problem: SizeProblem, planned: readonly (readonly number[])[]) {
  const before = brokerBytes(problem);
  const after = brokerBytes(withReplicas(problem, planned));
  const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
  const copied = problem.partitions.map(
    ({ bytes, replicas }, i) => bytes * planned[i]!.filter((id) => !replicas.includes(id)).length,
  );
  return {
    fullest: (after.at(-1)! * after.length) / sum(after),
    copied: sum(copied) / sum(after.map((bytes, i) => Math.max(bytes - before[i]!, 0))),
  };
}
