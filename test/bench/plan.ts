/** The amount of measurements: the full plan, or a short one. */

import type { FailuresPlan } from "./failures/measure.ts";
import { STATE_NAMES } from "./scenarios/measure.ts";

export interface Plan {
  readonly rounds: number;
  /** Duration of one measurement under load. */
  readonly loadMs: number;
  readonly warmUpMs: number;
  readonly clients: readonly number[];
  /** Partitions at which the growing cluster is measured, ascending. */
  readonly sizes: readonly number[];
  /** Kills of the active controller per round. */
  readonly kills: number;
  readonly pauses: number;
  /** Partitions of the two brokers that are fenced. */
  readonly fencedSmall: number;
  readonly fencedLarge: number;
  readonly fences: number;
  readonly smallWrites: number;
  /** Maximum heap of an Apache controller. */
  readonly apacheHeapMb: number;
  /** The clusters in which brokers stop, fail and return. */
  readonly failures: readonly FailuresPlan[];
  /**
   * The states in which the leader changes of three processes are counted, and their number of
   * topics.
   */
  readonly stability: { readonly states: readonly string[]; readonly topics: number };
  /** The cluster of `most-partitions`. */
  readonly largest: { readonly partitions: number; readonly brokers: number };
  /** Restricts `applications` to these faults. */
  readonly faults?: readonly string[];
  /** Restricts `applications` to these kinds of controllers. */
  readonly controllers?: readonly string[];
  readonly smoke: boolean;
}

export const FULL: Plan = {
  rounds: 3,
  loadMs: 4000,
  warmUpMs: 4000,
  clients: [1, 8, 32, 128, 384],
  sizes: [1000, 10_000, 100_000, 1_000_000],
  kills: 3,
  pauses: 1,
  fencedSmall: 1000,
  fencedLarge: 10_000,
  fences: 5,
  smallWrites: 500,
  apacheHeapMb: 4096,
  failures: [
    { topics: 30_000, loadMs: 20_000, timeoutMs: 60_000 },
    { topics: 60_000, loadMs: 20_000, timeoutMs: 60_000 },
    { topics: 100_000, loadMs: 20_000, timeoutMs: 60_000 },
  ],
  stability: { states: STATE_NAMES, topics: 100_000 },
  largest: { partitions: 2_000_000, brokers: 100 },
  smoke: false,
};

/** Takes seconds per case: shows that every case works, not its speed. */
export const SMOKE: Plan = {
  rounds: 1,
  loadMs: 300,
  warmUpMs: 300,
  clients: [1, 8],
  sizes: [200, 400],
  kills: 1,
  pauses: 1,
  fencedSmall: 50,
  fencedLarge: 100,
  fences: 1,
  smallWrites: 20,
  apacheHeapMb: 512,
  failures: [{ topics: 30, loadMs: 1000, timeoutMs: 30_000 }],
  stability: { states: ["one of three brokers stops"], topics: 30 },
  largest: { partitions: 2000, brokers: 6 },
  smoke: true,
};

/** Whether the load and the clusters are those that the performance page describes. */
export function isFullSize(plan: Plan): boolean {
  return !plan.smoke && plan.largest.partitions === FULL.largest.partitions;
}

export function sizeName(size: number): string {
  if (size >= 1_000_000) return `${size / 1_000_000} M partitions`;
  return size >= 1000 ? `${size / 1000} k partitions` : `${size} partitions`;
}
