/**
 * The abstract problem that the planner solves, first for replicas and then for preferred leaders:
 * each partition "chooses" some brokers. In order of priority, a good solution:
 * 1. spreads each partition over the racks;
 * 2. spreads each topic evenly over the brokers;
 * 3. gives the brokers equal totals;
 * 4. changes few choices.
 *
 * Brokers, racks and partitions are numbered from 0 here. These numbers are not their IDs.
 */

/** What one partition may choose. */
export interface Choice {
  /** The number of brokers to choose. */
  readonly size: number;
  /** Brokers that must remain chosen. */
  readonly fixed: readonly number[];
  /** Candidates that cost nothing, because they have the replica or the leadership already. */
  readonly free: readonly number[];
  readonly candidates: readonly number[];
}

/** The partitions of a topic; `end` is exclusive. */
export interface TopicRange {
  readonly start: number;
  readonly end: number;
}

export interface Distribution {
  /** The rack of each broker. Racks with destinations have the lowest numbers. */
  readonly racks: readonly number[];
  readonly destinations: readonly number[];
  /** How many partitions of the cluster have chosen each broker. */
  readonly totals: Counts;
  topics(): Iterable<TopicRange>;
  choiceOf(partition: number): Choice;
  /** The current choice. It starts as the brokers before the plan, which may violate the goal. */
  chosenBy(partition: number): readonly number[];
  /** Replaces a partition's choice, and updates `totals`. */
  choose(partition: number, brokers: readonly number[]): void;
}

/** A number for each broker or rack. */
export class Counts {
  readonly #values: number[] = [];

  of(index: number): number {
    return index < this.#values.length ? (this.#values[index] ?? 0) : 0;
  }

  add(index: number, change: number): void {
    while (this.#values.length <= index) this.#values.push(0);
    this.#values[index] = this.of(index) + change;
  }

  addAll(indexes: readonly number[], change: number): void {
    for (const index of indexes) this.add(index, change);
  }

  clear(): void {
    this.#values.fill(0);
  }

  /** The counts above 0, the largest first. */
  descending(): number[] {
    return this.#values.filter((value) => value > 0).sort((a, b) => b - a);
  }
}
