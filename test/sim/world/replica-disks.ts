/**
 * Follows the log to find out which replicas have lost their disks, and in which order the replicas left the ISR. Independent of the
 * code that makes elections.
 */

import type { CommittedEntry } from "./observation.ts";

type Change = Extract<CommittedEntry["records"][number], { type: "partitionChange" }>["data"];

interface Replica {
  readonly id: number;
  /** The directory in the metadata. */
  assigned: string;
  /** The directory with the messages; null if the log does not say. */
  holder: string | null;
  /** Counts the changes up to the one in which it left the ISR; 0 if it never did. */
  leftAt: number;
}

interface Partition {
  replicas: readonly Replica[];
  isr: readonly number[];
  elr: readonly number[];
  lastKnownElr: readonly number[];
  adding: readonly number[];
  leader: number;
}

/** The replicas of a partition, as an election must see them. */
export interface Standing {
  readonly emptied: readonly number[];
  /** The other replicas, the probably most complete ones first. Those in one group are equally good. */
  readonly survivors: readonly (readonly number[])[];
  /** The ISR, else the ELR, else the last known leader. */
  readonly eligible: readonly number[];
}

export interface Election extends Standing {
  readonly leader: number;
  /** The replicas outside the ISR whose brokers and directories were online. */
  readonly online: readonly number[];
}

/** DirectoryId.MIGRATING and DirectoryId.UNASSIGNED (KIP-858). They count as online at every broker. */
export const UNKNOWN_DIRS = ["AAAAAAAAAAAAAAAAAAAAAA", "AAAAAAAAAAAAAAAAAAAAAQ"];
const NO_CHANGE = -2;

export class ReplicaDisks {
  /** True once a broker has registered with none of its earlier directories. */
  hasReplacedDisk = false;
  /** The changes that have emptied a replica, and left it in an ISR with other members. */
  readonly keptInSync = new WeakSet<Change>();
  readonly #partitions = new Map<string, Partition>();
  readonly #brokers = new Map<number, { online: readonly string[]; all: readonly string[] }>();
  readonly #topicIds = new Map<string, string>();
  #changes = 0;

  /** Returns the changes of the batch that elect a new leader. */
  apply({ records }: CommittedEntry): Map<Change, Election> {
    const elections = new Map<Change, Election>();
    for (const { type, data } of records) {
      if (type === "registerBroker") {
        const known = this.#brokers.get(data.brokerId)?.all ?? [];
        this.hasReplacedDisk ||= known.some((dir) => !data.logDirs.includes(dir));
        this.#brokers.set(data.brokerId, { online: data.logDirs, all: data.logDirs });
      } else if (type === "unregisterBroker") this.#brokers.delete(data.brokerId);
      else if (type === "brokerRegistrationChange" && data.logDirs.length > 0) {
        const all = this.#brokers.get(data.brokerId)?.all ?? [];
        this.#brokers.set(data.brokerId, { online: data.logDirs, all });
      } else if (type === "partition") {
        const replicas = data.replicas.map((id, i) => newReplica(id, data.directories[i]));
        const lists = { isr: data.isr, elr: [], lastKnownElr: [], adding: [] };
        const key = `${data.topicId}-${data.partitionId}`;
        this.#partitions.set(key, { replicas, ...lists, leader: data.leader });
      } else if (type === "partitionChange") this.#change(data, elections);
      else if (type === "topic") this.#topicIds.set(data.name, data.topicId);
      else if (type === "clearElr") this.#clearElr(this.#topicIds.get(data.topicName));
    }
    return elections;
  }

  standing(topicId: string, partitionIndex: number): Standing | null {
    const partition = this.#partitions.get(`${topicId}-${partitionIndex}`);
    return partition === undefined ? null : standingOf(partition);
  }

  #change(data: Change, elections: Map<Change, Election>): void {
    const partition = this.#partitions.get(`${data.topicId}-${data.partitionId}`);
    if (partition === undefined) return;
    this.#changes += 1;
    const ids = data.replicas ?? partition.replicas.map(({ id }) => id);
    // A completed reassignment must not delete the last survivors.
    const removed = partition.replicas.filter(
      ({ id }) => !ids.includes(id) && !partition.adding.includes(id),
    );
    partition.replicas = ids.map((id, i) => {
      const directory = data.directories?.[i];
      const replica = partition.replicas.find((one) => one.id === id) ?? newReplica(id, directory);
      if (directory === undefined || directory === replica.assigned) return replica;
      this.#assign(replica, directory);
      const isr = data.isr ?? partition.isr;
      if (isEmptied(replica) && this.#has(replica, "online") && isr.includes(id) && isr.length > 1)
        this.keptInSync.add(data);
      return replica;
    });
    partition.adding = [...partition.adding, ...(data.addingReplicas ?? [])];
    const leader = data.leader === NO_CHANGE ? partition.leader : data.leader;
    if (leader >= 0 && leader !== partition.leader) {
      const online = partition.replicas
        .filter((one) => !partition.isr.includes(one.id) && this.#has(one, "online"))
        .map(({ id }) => id);
      const standing = standingOf({ ...partition, replicas: [...partition.replicas, ...removed] });
      elections.set(data, { ...standing, leader, online });
    }
    const isr = data.isr ?? partition.isr;
    for (const replica of partition.replicas) {
      const wasInSync = partition.isr.includes(replica.id);
      if (wasInSync && !isr.includes(replica.id)) replica.leftAt = this.#changes;
      const hasJoined = !wasInSync && isr.includes(replica.id);
      if (hasJoined || (replica.id === leader && isEmptied(replica)))
        replica.holder = this.#has(replica, "all") ? holderOf(replica.assigned) : null;
    }
    Object.assign(partition, {
      isr,
      leader,
      elr: data.eligibleLeaderReplicas ?? partition.elr,
      lastKnownElr: data.lastKnownElr ?? partition.lastKnownElr,
      adding: data.addingReplicas ?? partition.adding,
    });
  }

  /** The empty id stands for all topics. */
  #clearElr(topicId = ""): void {
    for (const [key, partition] of this.#partitions)
      if (key.startsWith(topicId)) Object.assign(partition, { elr: [], lastKnownElr: [] });
  }

  /** The messages move along if the broker has them at the time. */
  #assign(replica: Replica, directory: string): void {
    const isIntact = replica.holder === replica.assigned && this.#has(replica, "online");
    if (replica.holder === null || isIntact) replica.holder = holderOf(directory);
    replica.assigned = directory;
  }

  #has({ id, assigned }: Replica, which: "online" | "all"): boolean {
    const directories = this.#brokers.get(id)?.[which];
    return UNKNOWN_DIRS.includes(assigned) || (directories?.includes(assigned) ?? false);
  }
}

function newReplica(id: number, assigned = UNKNOWN_DIRS[0]!): Replica {
  return { id, assigned, holder: holderOf(assigned), leftAt: 0 };
}

function holderOf(directory: string): string | null {
  return UNKNOWN_DIRS.includes(directory) ? null : directory;
}

function isEmptied({ holder, assigned }: Replica): boolean {
  return holder !== null && holder !== assigned;
}

function standingOf({ replicas, isr, elr, lastKnownElr, adding }: Partition): Standing {
  const others = replicas.filter((one) => !isEmptied(one));
  const [inSync, outside] = [true, false].map((isIn) =>
    others.filter(({ id }) => isr.includes(id) === isIn),
  ) as [Replica[], Replica[]];
  const former = outside.filter(({ leftAt }) => leftAt > 0).sort((a, b) => b.leftAt - a.leftAt);
  const never = outside.filter(({ leftAt }) => leftAt === 0);
  const groups = [
    inSync,
    ...Map.groupBy(former, ({ leftAt }) => leftAt).values(),
    ...never.filter(({ id }) => !adding.includes(id)).map((one) => [one]),
    ...never.filter(({ id }) => adding.includes(id)).map((one) => [one]),
  ];
  const eligible = isr.length > 0 ? isr : elr.length > 0 ? elr : lastKnownElr;
  return {
    emptied: replicas.filter(isEmptied).map(({ id }) => id),
    survivors: groups.filter((group) => group.length > 0).map((group) => group.map(({ id }) => id)),
    eligible: eligible.filter((id) => replicas.some((one) => one.id === id)),
  };
}

/** True when all replicas that Apache could elect are emptied, and another one is not. */
export function needsSurvivor({ emptied, survivors, eligible }: Standing): boolean {
  return (
    survivors.length > 0 && eligible.length > 0 && eligible.every((id) => emptied.includes(id))
  );
}
