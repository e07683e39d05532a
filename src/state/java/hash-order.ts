/**
 * Reproduces the iteration order of Java's and Kafka's hash tables. Apache's controller writes
 * records and response entries in whatever order its tables yield them, and we match its output.
 */

import { mapSteps, type Steps } from "../../base/steps.ts";
import { type Uuid, uuidToBytes } from "../../base/uuid.ts";

/** Reused, because a new buffer costs more than the hash code. */
const UUID_BYTES = new Uint8Array(16);
const UUID_VIEW = new DataView(UUID_BYTES.buffer);

const DEFAULT_CAPACITY = 16;
const LOAD = 0.75;
/** The halves of 2^64 divided by the golden ratio: Fibonacci hashing. */
const MULTIPLIER_HIGH = 0x9e3779b9;
const MULTIPLIER_LOW = 0x7f4a7c15;

/**
 * Distinct members in the iteration order of a java.util.HashMap or HashSet into which they were
 * inserted one by one: by bucket, and within a bucket by insertion. `initialCapacity` is the
 * argument of the Java constructor.
 */
export function hashOrder<T>(
  members: Iterable<T>,
  hashCodeOf: (member: T) => number,
  initialCapacity = DEFAULT_CAPACITY,
): T[] {
  const all = [...members];
  if (all.length < 2) return all;
  const capacity = tableCapacity(all.length, initialCapacity);
  return all
    .map((member) => {
      const hashCode = hashCodeOf(member);
      return { member, bucket: (hashCode ^ (hashCode >>> 16)) & (capacity - 1) };
    })
    .sort((a, b) => a.bucket - b.bucket)
    .map(({ member }) => member);
}

/** The number of buckets of such a table after this many insertions. */
export function tableCapacity(members: number, initialCapacity = DEFAULT_CAPACITY): number {
  let capacity = 1;
  while (capacity < initialCapacity || members > capacity * LOAD) capacity *= 2;
  return capacity;
}

/**
 * Distinct members in the iteration order of Kafka's timeline hash tables, whose slots are the high
 * bits of a multiplicative hash. Members of the same slot are sorted by the rest of the hash; in
 * Kafka their order depends on the history of the table.
 */
export function timelineOrder<T>(members: Iterable<T>, hashCodeOf: (member: T) => number): T[] {
  return [...members]
    .map((member) => ({ member, hash: multiplicativeHash(hashCodeOf(member)) }))
    .sort((a, b) => a.hash - b.hash)
    .map(({ member }) => member);
}

/** Shorter lists are ordered in one step. */
const MIN_STEPWISE = 1000;
const MEMBERS_PER_STEP = 50;
const BUCKET_BITS = 10;

/** Like `timelineOrder`, in steps. */
export function* timelineOrderInSteps<T>(
  members: readonly T[],
  hashCodeOf: (member: T) => number,
): Steps<T[]> {
  if (members.length < MIN_STEPWISE) return timelineOrder(members, hashCodeOf);
  const buckets = Array.from({ length: 1 << BUCKET_BITS }, (): T[] => []);
  for (const [index, member] of members.entries()) {
    if (index % MEMBERS_PER_STEP === 0) yield;
    buckets[slotOf(hashCodeOf(member), BUCKET_BITS)]?.push(member);
  }
  const ordered = yield* mapSteps(buckets, (bucket) => timelineOrder(bucket, hashCodeOf));
  return ordered.flat();
}

/**
 * Sorts some of a topic's `count` partitions as Kafka's timeline table would: by slot, and within a
 * slot the highest index first. That is its order once all partitions have been inserted one by
 * one, and one of them has changed.
 */
export function partitionOrder(count: number, indexes: Iterable<number>): number[] {
  const bits = slotBitsOf(count);
  return Array.from(indexes, (index) => ({ index, slot: slotOf(index, bits) }))
    .sort((a, b) => a.slot - b.slot || b.index - a.index)
    .map(({ index }) => index);
}

function slotBitsOf(count: number): number {
  let bits = 1;
  while ((count + 1) * LOAD > 2 ** bits) bits += 1;
  return bits;
}

/**
 * The 64-bit product as a fraction from 0 to 1. Its high 53 bits suffice for the order, and need no
 * bigint.
 */
function multiplicativeHash(hashCode: number): number {
  const high = Math.imul(hashCode, MULTIPLIER_HIGH) + (hashCode * MULTIPLIER_LOW) / 2 ** 32;
  const turns = high / 2 ** 32;
  return turns - Math.floor(turns);
}

function slotOf(hashCode: number, bits: number): number {
  return Math.floor(multiplicativeHash(hashCode) * 2 ** bits);
}

/** String.hashCode. */
export function stringHashCode(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash;
}

/** Uuid.hashCode. */
export function uuidHashCode(uuid: Uuid): number {
  uuidToBytes(uuid, UUID_BYTES);
  const high = UUID_VIEW.getInt32(0) ^ UUID_VIEW.getInt32(8);
  const low = UUID_VIEW.getInt32(4) ^ UUID_VIEW.getInt32(12);
  return high ^ low;
}

/** The hash code of a TopicIdPartition record. */
export function partitionHashCode(topicId: Uuid, partitionIndex: number): number {
  return (Math.imul(uuidHashCode(topicId), 31) + partitionIndex) | 0;
}
