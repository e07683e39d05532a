/** The states of a cluster in which the longest turn of a controller is measured. */

import {
  type Cost,
  LargeCluster,
  type LargeClusterOptions,
} from "../../harness/controller/large-cluster.ts";
import { errorName } from "../../src/base/error-code.ts";

/** The topics of a cluster. Large requests name at most as many topics or other resources. */
export interface Shape {
  readonly topics: number;
  readonly partitionsOfEach: number;
}

export type Turns = Pick<Cost, "events" | "longestMs" | "longEvents">;

/** Creates one or more states, one after the other, and measures the turns in each. */
export interface Scenario {
  /** The states, in order. */
  readonly states: readonly string[];
  run(clusters: Clusters, onMeasured: (state: string, turns: Turns) => void): void;
}

/** Creates each kind of cluster once; scenarios get copies. */
export class Clusters {
  readonly shape: Shape;
  readonly #originals = new Map<string, LargeCluster>();

  constructor(shape: Shape) {
    this.shape = shape;
  }

  copyOf(options: LargeClusterOptions, isEmpty: boolean): LargeCluster {
    if (isEmpty) return new LargeCluster(options);
    const key = JSON.stringify(options);
    let original = this.#originals.get(key);
    if (original === undefined) {
      original = new LargeCluster(options);
      original.create(this.shape.topics, this.shape.partitionsOfEach);
      this.#originals.set(key, original);
    }
    return original.copy();
  }
}

/** A state of the active controller. */
export function state(
  name: string,
  happens: (cluster: LargeCluster, shape: Shape) => void,
  {
    prepare,
    isEmpty = false,
    ...options
  }: Partial<LargeClusterOptions> & {
    /** Whether the cluster has no topics. */
    readonly isEmpty?: boolean;
    /** Runs before the measurement. */
    readonly prepare?: (cluster: LargeCluster, shape: Shape) => void;
  } = {},
): Scenario {
  return {
    states: [name],
    run(clusters, onMeasured) {
      const cluster = clusters.copyOf({ brokers: 3, elr: true, ...options }, isEmpty);
      try {
        prepare?.(cluster, clusters.shape);
        const turns = cluster.measure(() => {
          happens(cluster, clusters.shape);
          // A response can precede the application of its records.
          cluster.finish();
        });
        onMeasured(name, turns);
      } finally {
        cluster.close();
      }
    },
  };
}

const MAX_REPETITIONS = 2000;

/** Repeats a request as a broker does, until its response says that the controller has finished. */
export function repeat(isFinished: () => boolean): void {
  for (let i = 0; i < MAX_REPETITIONS; i++) if (isFinished()) return;
  throw new Error(`not finished after ${MAX_REPETITIONS} requests`);
}

/** Throws when one of the results is an error. */
export function accept(results: readonly { readonly errorCode: number }[]): void {
  const refused = results.find(({ errorCode }) => errorCode !== 0);
  if (refused !== undefined) throw new Error(`refused: ${errorName(refused.errorCode)}`);
}
