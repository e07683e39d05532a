/**
 * A partition whose original replicas are all in sync accepts `acks=all`, by the rule of stock
 * brokers. Only a topic with its own min.insync.replicas or with a short partition is exempt.
 * Neither the start of a copy nor the end of a hold may stop producers even for a moment. After any
 * other change the controller has some time to take the hold.
 */

import { Grace } from "../../world/grace.ts";
import { isHeld, LoggedMinimums, MIN_ISR } from "../../world/logged-minimums.ts";
import type { LoggedPartition } from "../../world/logged-partitions.ts";
import {
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type ReplicaView,
} from "../../world/observation.ts";

export class CopiesSpareProducers implements Invariant {
  readonly name = "copies-spare-producers";
  readonly #minimums = new LoggedMinimums();
  readonly #grace = new Grace();

  onCommitted(entry: CommittedEntry, by: Pick<ReplicaView, "atMs">): void {
    const minimums = this.#minimums;
    // The controller decides on the state before the batch.
    const exempt = new Set(this.#affectedTopics(entry).filter((one) => !minimums.canBeHeld(one)));
    const stopped: { readonly topic: string; readonly fact: string }[] = [];
    const released: string[] = [];
    for (const record of entry.records) {
      const { type, data } = record;
      if (type === "config" && data.name === MIN_ISR && isHeld(minimums.valueOf(data.resourceName)))
        released.push(data.resourceName);
      const change = minimums.apply(record);
      if (!change?.after.adding.some((id) => !change.before.replicas.includes(id))) continue;
      // A broker applies the records in order, so the hold must precede this one.
      const topic = minimums.nameOf(change.after.topicId);
      for (const fact of this.#refusals([change.after]))
        stopped.push({ topic, fact: `${fact}, when a copy starts` });
    }
    for (const topic of released) {
      for (const fact of this.#refusals(minimums.partitionsOf(topic)))
        stopped.push({ topic, fact: `${fact}, when its hold changes` });
    }
    const first = stopped.find(({ topic }) => !exempt.has(topic) && minimums.canBeHeld(topic));
    if (first !== undefined) this.#fail(`${first.fact} at offset ${entry.baseOffset}`);
    const facts = [...minimums.involvedTopics()]
      .filter((topic) => minimums.canBeHeld(topic))
      .flatMap((topic) => this.#refusals(minimums.partitionsOf(topic)));
    const overdue = this.#grace.afterBatch(entry, by.atMs, facts);
    if (overdue !== undefined)
      this.#fail(`${overdue}, and still does at offset ${entry.baseOffset}`);
  }

  onQuiet(atMs: number): void {
    const overdue = this.#grace.whenQuiet(atMs);
    if (overdue !== undefined) this.#fail(`${overdue}, and still does after the faults`);
  }

  #affectedTopics({ records }: CommittedEntry): string[] {
    return records.flatMap(({ type, data }) => {
      if (type === "config" && data.name === MIN_ISR) return data.resourceName;
      const isReassigned = type === "partitionChange" && data.replicas !== null;
      return isReassigned ? this.#minimums.nameOf(data.topicId) : [];
    });
  }

  /**
   * Describes the partitions that refuse producers although all their original replicas are in
   * sync.
   */
  #refusals(partitions: readonly LoggedPartition[]): string[] {
    const minimums = this.#minimums;
    return partitions.flatMap((partition) => {
      const { topicId, partitionIndex, leader, isr, adding } = partition;
      const minimum = minimums.minimumOf(partition);
      if (leader < 0 || adding.length === 0 || isr.length >= minimum) return [];
      if (!minimums.originalsOf(partition).every((id) => isr.includes(id))) return [];
      const name = `${minimums.nameOf(topicId)}-${partitionIndex}`;
      return `${name} refuses acks=all with ISR ${isr}, adding ${adding} and the minimum ${minimum}`;
    });
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
