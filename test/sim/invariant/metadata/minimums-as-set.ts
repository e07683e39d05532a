/**
 * Outside a hold, each topic has the min.insync.replicas that its users have set. Only a client's
 * request sets or deletes a topic's own value, and a client that writes a held value back does not
 * make it the topic's own. A hold never begins beside a short partition, and it lasts only a moment
 * longer than its copies need it.
 */

import { Grace } from "../../world/grace.ts";
import { isHeld, LoggedMinimums, MIN_ISR } from "../../world/logged-minimums.ts";
import {
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type MinimumRequest,
  type ReplicaView,
} from "../../world/observation.ts";

const TOPIC = 2;

export class MinimumsAsSet implements Invariant {
  readonly name = "minimums-as-set";
  readonly #minimums = new LoggedMinimums();
  readonly #grace = new Grace();
  /** The requests without a known outcome. */
  readonly #requests = new Set<MinimumRequest>();

  onMinimumRequested(request: MinimumRequest): void {
    this.#requests.add(request);
  }

  onMinimumAnswered(request: MinimumRequest): void {
    this.#requests.delete(request);
  }

  onCommitted(entry: CommittedEntry, by: Pick<ReplicaView, "atMs">): void {
    const minimums = this.#minimums;
    const at = `at offset ${entry.baseOffset}`;
    const created = entry.records.flatMap(({ type, data }) => (type === "topic" ? data.name : []));
    const lowered: string[] = [];
    for (const record of entry.records) {
      const { type, data } = record;
      if (type === "config" && data.resourceType === TOPIC && data.name === MIN_ISR) {
        const { resourceName: topic, value } = data;
        const problem = created.includes(topic) ? null : this.#problemOf(topic, value);
        if (problem !== null) this.#fail(`${topic} ${problem} ${at}`);
        const before = minimums.valueOf(topic) ?? minimums.usersMinimum(topic);
        if (isHeld(value) && Number(value) < Number(before)) lowered.push(topic);
      }
      minimums.apply(record);
    }
    // The same batch can end a shortage, for example by removing the lagging replica.
    for (const topic of lowered) this.#checkNoneIsShort(topic, at);
    const overdue = this.#grace.afterBatch(entry, by.atMs, this.#needlessHolds());
    if (overdue !== undefined) this.#fail(`${overdue}, and still is ${at}`);
  }

  onQuiet(atMs: number): void {
    const overdue = this.#grace.whenQuiet(atMs);
    if (overdue !== undefined) this.#fail(`${overdue}, and still is after the faults`);
  }

  /** What is wrong with giving the topic this value; null if nothing is. */
  #problemOf(topic: string, value: string | null): string | null {
    const minimums = this.#minimums;
    const before = minimums.valueOf(topic);
    if (value === before || (value === null && isHeld(before))) return null;
    if (isHeld(value))
      return minimums.hasOwnValue(topic) ? `loses its own value ${before} to a hold` : null;
    const number = value === null ? null : Number(value);
    const requests = [...this.#requests].filter(
      (one) => one.topic === topic && one.value === number,
    );
    if (requests.length === 0) return `changes from ${before} to ${value} without a request`;
    const isWriteBack =
      isHeld(before) && Number(before) === number && !requests.some(({ isAlone }) => isAlone);
    return isWriteBack ? `gets its held value ${before} as its own from a write-back` : null;
  }

  #checkNoneIsShort(topic: string, at: string): void {
    const short = this.#minimums.shortPartitionOf(topic);
    if (short === undefined) return;
    const held = Number(this.#minimums.valueOf(topic));
    const state = `partition ${short.partitionIndex} has ISR ${short.isr} and ELR ${short.elr}`;
    this.#fail(`${topic} is held at ${held} although ${state} ${at}`);
  }

  /** A hold that is too high for a copy is a matter for `copies-spare-producers`. */
  #needlessHolds(): string[] {
    const minimums = this.#minimums;
    return [...minimums.involvedTopics()].flatMap((topic) => {
      const value = minimums.valueOf(topic);
      if (!isHeld(value)) return [];
      const needed = minimums.neededHold(topic);
      if (needed !== null && needed <= Number(value)) return [];
      const short = minimums.shortPartitionOf(topic);
      const why = short === undefined ? "no copy needs that" : "a partition is short";
      return `${topic} is held at ${Number(value)} although ${why}`;
    });
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
