/** The brokers of the case `broker-calls`, some of which wait for changes. */

import { REPLICATION_FACTOR } from "../../harness/side/cluster.ts";
import { Arrivals, type Controllers, FIRST_BROKER_ID, type Replicas } from "./calls.ts";

export interface ClusterSize {
  readonly brokers: number;
  /** How many of the brokers wait for changes. */
  readonly waiting: number;
  /** Not counting those of the topics that are timed. */
  readonly partitions: number;
}

const PARTITIONS_PER_TOPIC = 1000;

export class Fleet {
  readonly #controllers: Controllers;
  readonly #waiting: Arrivals[] = [];
  #brokers = 0;
  #partitions = 0;

  constructor(controllers: Controllers) {
    this.#controllers = controllers;
  }

  async growTo({ brokers, waiting, partitions }: ClusterSize): Promise<void> {
    const controllers = this.#controllers;
    while (this.#brokers < brokers) await controllers.join(FIRST_BROKER_ID + this.#brokers++);
    const caller = await controllers.connect();
    try {
      const replicas = spread(PARTITIONS_PER_TOPIC, brokers);
      for (; this.#partitions < partitions; this.#partitions += PARTITIONS_PER_TOPIC)
        await caller.createTopic(`fill-${this.#partitions}`, replicas);
    } finally {
      caller.close();
    }
    while (this.#waiting.length < waiting) {
      const arrivals = new Arrivals();
      await controllers.follow(FIRST_BROKER_ID + this.#waiting.length, arrivals);
      this.#waiting.push(arrivals);
    }
  }

  /** Ends all fetches, for example because their leader is about to change. */
  stopWaiting(): void {
    for (const arrivals of this.#waiting.splice(0)) arrivals.close();
  }

  /** The smallest topic that has a replica on every waiting broker. */
  get replicas(): Replicas {
    return spread(Math.ceil(this.#waiting.length / REPLICATION_FACTOR), this.#brokers);
  }

  /** Resolves when all waiting brokers know that the topic is committed. Call it beforehand. */
  async untilFetched(topicName: string): Promise<void> {
    await Promise.all(this.#waiting.map((arrivals) => arrivals.until(topicName)));
  }
}

/** Gives the replicas to the brokers in turn. */
function spread(partitions: number, brokers: number): Replicas {
  return Array.from({ length: partitions }, (_, partition) =>
    Array.from(
      { length: REPLICATION_FACTOR },
      (_, replica) => FIRST_BROKER_ID + ((partition * REPLICATION_FACTOR + replica) % brokers),
    ),
  );
}
