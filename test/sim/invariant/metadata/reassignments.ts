/**
 * A partition keeps all its replicas while it is reassigned. The reassignment completes only when
 * all new replicas are in the ISR, and nothing else changes the replicas (KIP-455), unless an
 * operator elects a broker that has no replica.
 */

import type { MetadataRecord } from "../../../../src/protocol/metadata-record.ts";
import {
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type UncleanElection,
} from "../../world/observation.ts";
import { UncleanConsent } from "../../world/unclean-consent.ts";

interface Partition {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly adding: readonly number[];
  readonly removing: readonly number[];
}

type DataOf<N extends MetadataRecord["type"]> = Extract<MetadataRecord, { type: N }>["data"];

export class Reassignments implements Invariant {
  readonly name = "reassignments";
  readonly #partitions = new Map<string, Partition>();
  readonly #consent = new UncleanConsent();

  onUncleanElectionRequested(election: UncleanElection): void {
    this.#consent.onRequested(election);
  }

  onUncleanElectionDone(id: number): void {
    this.#consent.onDone(id);
  }

  onCommitted(entry: CommittedEntry): void {
    const { records, baseOffset } = entry;
    this.#consent.apply(entry);
    for (const { type, data } of records) {
      if (type === "partition") {
        this.#partitions.set(`${data.topicId}-${data.partitionId}`, {
          replicas: data.replicas,
          isr: data.isr,
          adding: data.addingReplicas,
          removing: data.removingReplicas,
        });
      } else if (type === "partitionChange") this.#change(data, baseOffset);
      else if (type === "removeTopic") this.#remove(data.topicId);
    }
  }

  #change(data: DataOf<"partitionChange">, at: number): void {
    const key = `${data.topicId}-${data.partitionId}`;
    const before = this.#partitions.get(key);
    if (before === undefined) return;
    const after: Partition = {
      replicas: data.replicas ?? before.replicas,
      isr: data.isr ?? before.isr,
      adding: data.addingReplicas ?? before.adding,
      removing: data.removingReplicas ?? before.removing,
    };
    // As in Apache, one record can complete a reassignment with the previous ISR, and then elect
    // another replica uncleanly.
    const isUnclean =
      data.isr?.length === 1 && data.isr[0] === data.leader && !before.isr.includes(data.leader);
    // If the config allows that election, it can also replace an ISR that the leader has just
    // reported with the new replicas.
    const isr = this.#consent.isEnabled(data.topicId, at)
      ? [...before.isr, ...before.adding.filter((id) => id !== data.leader)]
      : before.isr;
    const isCompletedFirst = isUnclean && problemOf(before, { ...after, isr }) === null;
    const isRestartedEmpty =
      isUnclean &&
      !before.replicas.includes(data.leader) &&
      this.#consent.isRequested({ topicId: data.topicId, partitionIndex: data.partitionId });
    const problem = isCompletedFirst || isRestartedEmpty ? null : problemOf(before, after);
    if (problem !== null) {
      const fact = `partition ${key} at offset ${at}: ${problem}; before ${format(before)}, after ${format(after)}`;
      throw new InvariantBroken(this.name, fact);
    }
    this.#partitions.set(key, after);
  }

  #remove(topicId: string): void {
    for (const key of this.#partitions.keys())
      if (key.startsWith(`${topicId}-`)) this.#partitions.delete(key);
  }
}

function problemOf(before: Partition, after: Partition): string | null {
  const { replicas, adding, removing } = after;
  if (!includesAll(replicas, [...adding, ...removing]))
    return "an adding or removing replica is not among the replicas";
  if (replicas.length === 0) return "no replica is left";
  if (isReassigning(after)) {
    return includesAll(replicas, before.replicas)
      ? null
      : "a replica is removed before the reassignment is complete";
  }
  if (!isReassigning(before) && sameSet(replicas, before.replicas)) return null;
  return isDone(before, after) || isCancelled(before, after)
    ? null
    : "the replicas or the reassignment changed, but it was neither completed nor cancelled";
}

/**
 * All added replicas are in the ISR; also all remaining ones if more replicas are removed than
 * added.
 */
function isDone({ replicas, adding }: Partition, after: Partition): boolean {
  const removed = replicas.filter((id) => !after.replicas.includes(id));
  return (
    after.isr.length > 0 &&
    includesAll(replicas, after.replicas) &&
    includesAll(after.isr, adding) &&
    (adding.length >= removed.length || includesAll(after.isr, after.replicas))
  );
}

function isCancelled({ replicas, adding }: Partition, after: Partition): boolean {
  return sameSet(
    after.replicas,
    replicas.filter((id) => !adding.includes(id)),
  );
}

function isReassigning({ adding, removing }: Partition): boolean {
  return adding.length > 0 || removing.length > 0;
}

function includesAll(all: readonly number[], some: readonly number[]): boolean {
  return some.every((id) => all.includes(id));
}

function sameSet(a: readonly number[], b: readonly number[]): boolean {
  return includesAll(a, b) && includesAll(b, a);
}

function format({ replicas, isr, adding, removing }: Partition): string {
  return `replicas ${replicas}, ISR ${isr}, adding ${adding}, removing ${removing}`;
}
