/**
 * Follows min.insync.replicas and the partitions through the committed records, and states the rule
 * for holds (docs/internals/operations.md) without the controller's code.
 */

import { type LoggedChange, type LoggedPartition, LoggedPartitions } from "./logged-partitions.ts";
import type { CommittedEntry } from "./observation.ts";

export const MIN_ISR = "min.insync.replicas";
export const ELR_FEATURE = "eligible.leader.replicas.version";
const TOPIC = 2;
const BROKER = 4;

/** The controller writes a held value with a leading zero. */
export function isHeld(value: string | null): boolean {
  return value?.startsWith("0") === true;
}

export class LoggedMinimums {
  readonly log = new LoggedPartitions();
  /** By topic name. */
  readonly #values = new Map<string, string>();
  #clusterMinimum = 1;

  /** Returns the change of a partition, if the record is one. */
  apply(record: CommittedEntry["records"][number]): LoggedChange | null {
    const { type, data } = record;
    if (type === "removeTopic") this.#values.delete(this.nameOf(data.topicId));
    else if (type === "config" && data.name === MIN_ISR) {
      const { resourceType, resourceName, value } = data;
      if (resourceType === BROKER && resourceName === "") this.#clusterMinimum = Number(value ?? 1);
      else if (resourceType === TOPIC && value === null) this.#values.delete(resourceName);
      else if (resourceType === TOPIC) this.#values.set(resourceName, String(value));
    }
    return this.log.apply(record);
  }

  nameOf(topicId: string): string {
    return this.log.topicNames.get(topicId) ?? "";
  }

  /** The config of the topic itself, whether it is held or a user's. */
  valueOf(topic: string): string | null {
    return this.#values.get(topic) ?? null;
  }

  hasOwnValue(topic: string): boolean {
    const value = this.valueOf(topic);
    return value !== null && !isHeld(value);
  }

  /** The value that users have set. */
  usersMinimum(topic: string): number {
    return this.hasOwnValue(topic) ? Number(this.valueOf(topic)) : this.#clusterMinimum;
  }

  /**
   * The ISR that a stock leader needs for `acks=all`. It counts the replicas that are being added.
   */
  minimumOf({ topicId, replicas }: LoggedPartition): number {
    const configured = Number(this.valueOf(this.nameOf(topicId)) ?? this.#clusterMinimum);
    return Math.min(configured, replicas.length);
  }

  /** The replicas that a partition has apart from its copies. */
  originalsOf({ topicId, replicas, adding, unfinished }: LoggedPartition): number[] {
    const copies = isHeld(this.valueOf(this.nameOf(topicId))) ? [...adding, ...unfinished] : adding;
    return replicas.filter((id) => !copies.includes(id));
  }

  /** The topics that have an adding replica or a hold. */
  involvedTopics(): Set<string> {
    const topics = new Set([...this.#values.keys()].filter((name) => isHeld(this.valueOf(name))));
    for (const { topicId, adding } of this.log.partitions.values())
      if (adding.length > 0) topics.add(this.nameOf(topicId));
    return topics;
  }

  partitionsOf(topic: string): LoggedPartition[] {
    const all = [...this.log.partitions.values()];
    return all.filter(({ topicId }) => this.nameOf(topicId) === topic);
  }

  /** A partition whose producers are refused without any copy. A hold would weaken it. */
  shortPartitionOf(topic: string): LoggedPartition | undefined {
    const minimum = this.usersMinimum(topic);
    return this.partitionsOf(topic).find((partition) => {
      const { leader, isr, elr } = partition;
      if (leader < 0) return false;
      return elr.length > 0 || isr.length < Math.min(minimum, this.originalsOf(partition).length);
    });
  }

  /** False in the two cases in which a copy may stop producers. */
  canBeHeld(topic: string): boolean {
    return !this.hasOwnValue(topic) && this.shortPartitionOf(topic) === undefined;
  }

  /** The value at which the copies of the topic need it to be held; null for no hold. */
  neededHold(topic: string): number | null {
    const counts = this.partitionsOf(topic)
      .filter(({ adding }) => adding.length > 0)
      .map((partition) => Math.max(this.originalsOf(partition).length, 1));
    const fewest = Math.min(...counts);
    return fewest < this.usersMinimum(topic) && this.canBeHeld(topic) ? fewest : null;
  }
}
