/**
 * The interface of a benchmark case: how it is measured, and which of its values are compared with
 * goals.
 */

import type { Samples, SideName } from "../../harness/sample.ts";
import type { Cluster } from "../../harness/side/cluster.ts";
import type { Load } from "../load/load.ts";
import type { Plan } from "../plan.ts";
import type { Profiled } from "../profiled.ts";
import type { Recorder } from "../recorder.ts";
import type { EtcdSide } from "../side/etcd-side.ts";

export interface Measuring {
  readonly samples: Samples;
  readonly recorder: Recorder;
  /** The systems that are measured besides Quorate. */
  readonly against: readonly string[];
  readonly load: Load;
  readonly plan: Plan;
  /** Starts at 0. */
  readonly round: number;
}

/** A row of the table: the value of Quorate, the one it is compared with, and the goal. */
export interface RowSpec {
  readonly metric: string;
  /** The side to compare with; null for a value without comparison. */
  readonly against: SideName | null;
  /**
   * "more" when higher values are better: then the ratio is quorate / other, otherwise other /
   * quorate.
   */
  readonly better: "more" | "less";
  readonly goal: Goal | null;
}

export type Goal =
  /** Minimum ratio by which Quorate must be better. */
  | { readonly kind: "times"; readonly atLeast: number }
  /** Maximum multiple of the other side's value. */
  | { readonly kind: "at-most-times"; readonly atMost: number }
  /** Maximum value of Quorate. */
  | { readonly kind: "limit"; readonly atMost: number };

export interface Case {
  /** Its name on the command line and in the results. */
  readonly id: string;
  readonly title: string;
  /** Such a case runs only if the command line names it. */
  readonly isOnRequest?: true;
  rows(plan: Plan): readonly RowSpec[];
  /** Runs on a cluster with few topics, once per round, on each side in turn. */
  round?(cluster: Cluster, measuring: Measuring): Promise<void>;
  /** Whether it is also compared with Apache without its linger. */
  readonly alsoWithoutLinger?: true;
  /**
   * A load on Quorate during which a CPU profile of the active controller is taken; `what` names
   * it.
   */
  readonly profiled?: {
    readonly what: string;
    start(inspectorPorts: readonly number[], load: Load): Promise<Profiled>;
  };
  /** The same on etcd, where the work is comparable. */
  etcdRound?(etcd: EtcdSide, measuring: Measuring): Promise<void>;
  /** Runs once per round, without a cluster. */
  alone?(measuring: Measuring): Promise<void>;
  /**
   * Runs once for each side. Every call of `withCluster` starts a new cluster of that side and
   * stops it.
   */
  apart?(withCluster: WithCluster, measuring: Measuring): Promise<void>;
  /** Runs on a cluster that has just grown to `size` partitions. Cases run in their order. */
  atSize?(cluster: Cluster, size: number, measuring: Measuring): Promise<void>;
  /** Runs after growing; has the number of created partitions and the duration. */
  grown?(cluster: Cluster, growth: Growth, measuring: Measuring): void;
}

/** `heapMb` is the maximum heap of an Apache controller, by default that of the plan. */
export type WithCluster = (
  use: (cluster: Cluster) => Promise<void>,
  heapMb?: number,
) => Promise<void>;

interface Growth {
  readonly size: number;
  readonly partitions: number;
  readonly elapsedMs: number;
}
