/**
 * Follows the committed records for the invariants that need the partitions, and which brokers have
 * changed their disks.
 */

import { partitionKey, UNKNOWN_DIRS } from "../messages/broker-disks.ts";
import type { CommittedEntry } from "./observation.ts";

type LoggedRecord = CommittedEntry["records"][number];
type DataOf<N extends LoggedRecord["type"]> = Extract<LoggedRecord, { type: N }>["data"];

export interface LoggedPartition {
  readonly topicId: string;
  readonly partitionIndex: number;
  readonly replicas: readonly number[];
  readonly directories: readonly string[];
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly adding: readonly number[];
  readonly removing: readonly number[];
  /** The replicas that a reassignment has added, and that have never been in the ISR. */
  readonly unfinished: readonly number[];
  readonly leader: number;
  /** The current or last leader; -1 if a ClearElrRecord has erased it while there was none. */
  readonly lastLeader: number;
  readonly leaderEpoch: number;
  /**
   * The replicas whose brokers have lost or retired any directory since the replica last joined the
   * ISR, or assigned it to a failed one.
   */
  readonly doubted: readonly number[];
}

export interface LoggedChange {
  readonly key: string;
  readonly before: LoggedPartition;
  readonly after: LoggedPartition;
}

const NO_CHANGE = -2;

export class LoggedPartitions {
  /** By `partitionKey`. */
  readonly partitions = new Map<string, LoggedPartition>();
  readonly registeredIds = new Set<number>();
  /** By topic id. */
  readonly topicNames = new Map<string, string>();
  /** By broker: the online directories of its last registration. */
  readonly #directories = new Map<number, readonly string[]>();
  readonly #failed = new Set<string>();
  /** The brokers that have reported a failed directory since they registered. */
  readonly #impairedIds = new Set<number>();

  /** Returns the change of a partition, if the record is one. */
  apply({ type, data }: LoggedRecord): LoggedChange | null {
    if (type === "partitionChange") return this.#change(data);
    if (type === "partition") this.#create(data);
    else if (type === "topic") this.topicNames.set(data.topicId, data.name);
    else if (type === "clearElr") this.#clearElr(data.topicName);
    else if (type === "removeTopic") this.#remove(data.topicId);
    else if (type === "unregisterBroker") this.registeredIds.delete(data.brokerId);
    else if (type === "registerBroker") {
      this.registeredIds.add(data.brokerId);
      this.#impairedIds.delete(data.brokerId);
      this.#setDirectories(data.brokerId, data.logDirs);
      for (const directory of data.logDirs) this.#failed.delete(directory);
    } else if (type === "brokerRegistrationChange" && data.logDirs.length > 0) {
      this.#impairedIds.add(data.brokerId);
      for (const directory of this.#setDirectories(data.brokerId, data.logDirs))
        this.#failed.add(directory);
    }
    return null;
  }

  hasFailedDirectory(brokerId: number): boolean {
    return this.#impairedIds.has(brokerId);
  }

  /** Whether the replica is assigned to a directory that its broker has not registered. */
  lacksDirectory(partition: LoggedPartition, brokerId: number): boolean {
    const assigned = directoryOf(partition, brokerId);
    return !UNKNOWN_DIRS.includes(assigned) && !this.#directories.get(brokerId)?.includes(assigned);
  }

  /** Returns the directories that the broker no longer has. */
  #setDirectories(brokerId: number, directories: readonly string[]): string[] {
    const gone = (this.#directories.get(brokerId) ?? []).filter(
      (one) => !directories.includes(one),
    );
    this.#directories.set(brokerId, directories);
    if (gone.length === 0) return gone;
    for (const [key, partition] of this.partitions) {
      if (!partition.replicas.includes(brokerId) || partition.doubted.includes(brokerId)) continue;
      this.partitions.set(key, { ...partition, doubted: [...partition.doubted, brokerId] });
    }
    return gone;
  }

  #create(data: DataOf<"partition">): void {
    const { topicId, partitionId: partitionIndex, replicas, directories, isr, leader } = data;
    const partition = { topicId, partitionIndex, replicas, directories, isr, leader };
    const key = partitionKey(topicId, partitionIndex);
    const none = { elr: [], adding: [], removing: [], unfinished: [], doubted: [] };
    this.partitions.set(key, { ...partition, ...none, lastLeader: leader, leaderEpoch: 0 });
  }

  #clearElr(topicName: string): void {
    for (const [key, partition] of this.partitions) {
      if (topicName !== "" && topicName !== this.topicNames.get(partition.topicId)) continue;
      this.partitions.set(key, { ...partition, elr: [], lastLeader: partition.leader });
    }
  }

  #change(data: DataOf<"partitionChange">): LoggedChange | null {
    const key = partitionKey(data.topicId, data.partitionId);
    const before = this.partitions.get(key);
    if (before === undefined) return null;
    const replicas = data.replicas ?? before.replicas;
    const isr = data.isr ?? before.isr;
    // An election proves nothing about the data, but the report of a leader does.
    const isCleared = (id: number) =>
      before.leader >= 0 &&
      isr.includes(id) &&
      !before.isr.includes(id) &&
      !this.#failed.has(directoryOf(before, id));
    const isUnfinished = (id: number) =>
      !isr.includes(id) && (before.unfinished.includes(id) || !before.replicas.includes(id));
    const after = {
      ...before,
      replicas,
      isr,
      directories: data.directories ?? before.directories,
      elr: data.eligibleLeaderReplicas ?? before.elr,
      adding: data.addingReplicas ?? before.adding,
      removing: data.removingReplicas ?? before.removing,
      unfinished: replicas.filter(isUnfinished),
      lastLeader: data.leader >= 0 ? data.leader : before.lastLeader,
      leader: data.leader === NO_CHANGE ? before.leader : data.leader,
      leaderEpoch: before.leaderEpoch + (data.leader === NO_CHANGE ? 0 : 1),
      doubted: before.doubted.filter((id) => replicas.includes(id) && !isCleared(id)),
    };
    const failed = replicas.filter((id) => this.#failed.has(directoryOf(after, id)));
    after.doubted = [...new Set([...after.doubted, ...failed])];
    this.partitions.set(key, after);
    return { key, before, after };
  }

  #remove(topicId: string): void {
    for (const [key, partition] of this.partitions)
      if (partition.topicId === topicId) this.partitions.delete(key);
  }
}

/** The directory of a replica in the metadata. */
export function directoryOf(
  { replicas, directories }: Pick<LoggedPartition, "replicas" | "directories">,
  brokerId: number,
): string {
  return directories[replicas.indexOf(brokerId)] ?? "";
}
