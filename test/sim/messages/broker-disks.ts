/** The two log directories of a simulated broker, with the logs of its replicas. */

import type { Prng } from "../../../src/base/prng.ts";
import { randomUuid } from "../../../src/base/uuid.ts";
import { ReplicaLog } from "./replica-log.ts";

/**
 * DirectoryId.MIGRATING and DirectoryId.UNASSIGNED (KIP-858). They count as online at every broker.
 */
export const UNKNOWN_DIRS = ["AAAAAAAAAAAAAAAAAAAAAA", "AAAAAAAAAAAAAAAAAAAAAQ"];

/** The key of a partition in the logs of a broker. */
export function partitionKey(topicId: string, partitionIndex: number): string {
  return `${topicId}-${partitionIndex}`;
}

interface Disks {
  readonly directories: readonly string[];
  readonly logs: Map<string, ReplicaLog>;
}

export class BrokerDisks {
  /** True once the first disks were replaced or swapped. */
  isReplaced = false;
  /** True once a single disk was lost. */
  hasLostOne = false;
  readonly #prng: Prng;
  #mounted: Disks;
  /** Disks that were taken out, and come back with the next swap. */
  #unmounted: Disks | null = null;

  constructor(prng: Prng) {
    this.#prng = prng;
    this.#mounted = this.#emptyDisks();
  }

  get directories(): readonly string[] {
    return this.#mounted.directories;
  }

  /** By `partitionKey`. */
  get logs(): Map<string, ReplicaLog> {
    return this.#mounted.logs;
  }

  /** The logs of a partition on all disks that exist, mounted or not. */
  copiesOf(key: string): ReplicaLog[] {
    return [this.#mounted, this.#unmounted].flatMap((disks) => disks?.logs.get(key) ?? []);
  }

  /**
   * The log of a replica. Like a stock broker, creates a missing one in the assigned directory if
   * it has that.
   */
  open(key: string, assigned: string): ReplicaLog {
    const { directories, logs } = this.#mounted;
    const log =
      logs.get(key) ?? new ReplicaLog(directories.includes(assigned) ? assigned : directories[0]!);
    logs.set(key, log);
    return log;
  }

  flush(): void {
    for (const log of this.logs.values()) log.flushedOffset = log.endOffset;
  }

  loseUnflushed(): void {
    for (const { messages, flushedOffset } of this.logs.values()) messages.splice(flushedOffset);
  }

  /** Destroys both disks, and mounts empty ones. */
  replace(): void {
    this.isReplaced = true;
    this.#mounted = this.#emptyDisks();
  }

  /** Destroys the first disk, and mounts an empty one. Missing logs are created on the other. */
  loseOne(): void {
    this.hasLostOne = true;
    const { directories, logs } = this.#mounted;
    for (const [key, log] of logs) if (log.directory === directories[0]) logs.delete(key);
    this.#mounted = { directories: [...directories.slice(1), randomUuid(this.#prng)], logs };
  }

  /** Mounts empty disks, or those that the previous swap took out. */
  swap(): void {
    this.isReplaced = true;
    const returning = this.#unmounted;
    this.#unmounted = returning === null ? this.#mounted : null;
    this.#mounted = returning ?? this.#emptyDisks();
  }

  /** Moves the logs of the first directory intact to a new one, and retires it. */
  moveToNewDirectory(): void {
    const { directories, logs } = this.#mounted;
    const added = randomUuid(this.#prng);
    for (const log of logs.values()) if (log.directory === directories[0]) log.directory = added;
    this.#mounted = { directories: [added, ...directories.slice(1)], logs };
  }

  #emptyDisks(): Disks {
    return { directories: [randomUuid(this.#prng), randomUuid(this.#prng)], logs: new Map() };
  }
}
