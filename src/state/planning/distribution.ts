/**
 * The problem that the planner solves twice, for replicas and then for preferred leaders: each
 * partition chooses some brokers. In order of priority, a solution spreads each partition over
 * racks, evens out each topic, evens out the totals, and has few new choices. Brokers, racks and
 * partitions are numbered from 0.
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
  /** At first these are the brokers before the plan, which need not satisfy the choice. */
  chosenBy(partition: number): readonly number[];
  /** Also updates `totals`. */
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
