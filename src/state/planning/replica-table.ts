/**
 * Stores every partition's replicas before and after a plan. To fit a large cluster in memory, it
 * uses typed arrays: 7 bytes per partition, 5 per replica and 20 per topic. Partitions are numbered
 * consecutively across all topics, and each replica occupies one "slot".
 */

import { type Uuid, uuidFromBytes, uuidToBytes } from "../../base/uuid.ts";
import { Column } from "./column.ts";
import type { TopicRange } from "./distribution.ts";

/** What a goal allows for an existing replica. */
export const Role = { STAYS: 0, MAY_LEAVE: 1, LEAVES: 2 } as const;
export type Role = (typeof Role)[keyof typeof Role];

/** Marks an empty slot. Every real broker number is smaller. */
export const NO_BROKER = 0xffff;

const UUID_BYTES = 16;

export class ReplicaTable {
  readonly #topicIds = new Column(Uint8Array);
  /** By topic: where its partitions end (exclusive). */
  readonly #topicEnds = new Column(Uint32Array);

  /** By partition: the replication factor after the plan. */
  readonly sizes = new Column(Uint8Array);
  /** By partition: the preferred leader after the plan. */
  readonly leaders = new Column(Uint16Array);
  /**
   * By partition: where its slots end (exclusive). It has enough slots for the larger of its old
   * and new replication factors.
   */
  readonly #slotEnds = new Column(Uint32Array);

  readonly #before = new Column(Uint16Array);
  readonly #roles = new Column(Uint8Array);
  readonly #after = new Column(Uint16Array);

  get bytes(): number {
    const ofTopics = this.#topicIds.bytes + this.#topicEnds.bytes;
    const ofPartitions = this.sizes.bytes + this.leaders.bytes + this.#slotEnds.bytes;
    return ofTopics + ofPartitions + this.#before.bytes + this.#roles.bytes + this.#after.bytes;
  }

  /** Adds a partition whose replicas and preferred leader do not change yet. */
  addPartition(brokers: readonly number[], roles: readonly Role[], size: number): void {
    for (let i = 0; i < Math.max(brokers.length, size); i++) {
      this.#before.push(brokers[i] ?? NO_BROKER);
      this.#after.push(brokers[i] ?? NO_BROKER);
      this.#roles.push(roles[i] ?? Role.LEAVES);
    }
    this.#slotEnds.push(this.#before.length);
    this.sizes.push(size);
    this.leaders.push(brokers[0] ?? NO_BROKER);
  }

  /** Assigns the partitions since the last call to a topic. */
  endTopic(topicId: Uuid): void {
    const bytes = new Uint8Array(UUID_BYTES);
    uuidToBytes(topicId, bytes);
    for (const byte of bytes) this.#topicIds.push(byte);
    this.#topicEnds.push(this.sizes.length);
  }

  *topics(): Iterable<TopicRange> {
    for (let topic = 0; topic < this.#topicEnds.length; topic++) {
      yield { start: startOf(this.#topicEnds, topic), end: this.#topicEnds.get(topic) };
    }
  }

  identify(partition: number): { topicId: Uuid; partitionIndex: number } {
    let topic = 0;
    for (let last = this.#topicEnds.length - 1; topic < last;) {
      const middle = (topic + last) >> 1;
      if (this.#topicEnds.get(middle) <= partition) topic = middle + 1;
      else last = middle;
    }
    const id = new Uint8Array(UUID_BYTES).map((_, i) => this.#topicIds.get(topic * UUID_BYTES + i));
    return {
      topicId: uuidFromBytes(id),
      partitionIndex: partition - startOf(this.#topicEnds, topic),
    };
  }

  before(partition: number): number[] {
    return this.#brokersIn(this.#before, partition);
  }

  /** The role of the replica at a position of `before`. */
  role(partition: number, position: number): Role {
    return this.#roles.get(startOf(this.#slotEnds, partition) + position) as Role;
  }

  /** The partition's brokers after the plan, in no particular order. */
  after(partition: number): number[] {
    return this.#brokersIn(this.#after, partition);
  }

  setAfter(partition: number, brokers: readonly number[]): void {
    const start = startOf(this.#slotEnds, partition);
    const end = this.#slotEnds.get(partition);
    for (let slot = start; slot < end; slot++)
      this.#after.set(slot, brokers[slot - start] ?? NO_BROKER);
  }

  #brokersIn(column: Column, partition: number): number[] {
    const start = startOf(this.#slotEnds, partition);
    let end = this.#slotEnds.get(partition);
    while (end > start && column.get(end - 1) === NO_BROKER) end -= 1;
    // Allocate the exact size. `push` would reserve 17 elements, and a large plan creates millions
    // of these arrays.
    const brokers = new Array<number>(end - start);
    for (let slot = start; slot < end; slot++) brokers[slot - start] = column.get(slot);
    return brokers;
  }
}

function startOf(ends: Column, index: number): number {
  return index === 0 ? 0 : ends.get(index - 1);
}
