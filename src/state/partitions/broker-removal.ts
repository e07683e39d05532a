/**
 * Removes a broker from its partitions, in steps. The records are those of an Apache controller,
 * which makes all changes in one event. The cost depends on the partitions of the broker, not of
 * the cluster.
 */

import { isPause } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { WorkBudget } from "../../base/work-budget.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { hashOrder, partitionHashCode } from "../java/hash-order.ts";
import {
  FIRST_PARTITION,
  type MetadataView,
  type PartitionAt,
  type PartitionPosition,
  type PartitionState,
} from "../model/metadata-view.ts";
import { isActive, isDirectoryOnline } from "./leader-election.ts";
import { partitionChange } from "./partition-change.ts";
import { partitionStep } from "./partition-steps.ts";
import { TopicRuleCache } from "./topic-rules.ts";

/**
 * - `inactive`: the broker is fenced or shuts down. It leaves the ISRs, and other leaders are
 *   elected.
 * - `replaceable`: the same, except for the partitions that no other member of the ISR can lead.
 * - `unregistered`: like `inactive`. It stays in ELRs, because it has not lost its data.
 * - `unclean-shutdown`: the broker may have lost records, so it leaves the ELRs as well (KIP-966).
 * - `offline-dirs`: the broker leaves the ISRs of the replicas in these log directories (KIP-858).
 */
export type Removal =
  | { readonly kind: "inactive" | "replaceable" | "unregistered" | "unclean-shutdown" }
  | { readonly kind: "offline-dirs"; readonly dirs: readonly Uuid[] };

/** Where a removal continues. Some removals pass over the partitions more than once. */
export interface RemovalPosition {
  readonly pass: number;
  readonly from: PartitionPosition;
}

export const REMOVAL_START: RemovalPosition = { pass: 0, from: FIRST_PARTITION };

interface RemovalStep {
  readonly records: readonly NewRecord[];
  /** Null when the removal is complete. */
  readonly next: RemovalPosition | null;
  /** A `replaceable` removal has left out a partition in this step. */
  readonly hasSpared: boolean;
}

/** Removes the broker from partitions until the budget is spent, from at least one. */
export function removalStep(
  view: MetadataView,
  brokerId: number,
  removal: Removal,
  { position, budget }: { readonly position: RemovalPosition; readonly budget: WorkBudget },
): RemovalStep {
  const change = new BrokerChange(view, brokerId, removal.kind === "unclean-shutdown");
  const passes = passesOf(view, brokerId, removal);
  const records: NewRecord[] = [];
  let { from } = position;
  let hasSpared = false;
  for (let pass = position.pass; pass < passes.length; pass++) {
    if (pass > position.pass && budget.isSpent) return { records, next: { pass, from }, hasSpared };
    const matches = passes[pass];
    const step = partitionStep(view.searchBroker(brokerId, from), { budget }, (at) => {
      if (matches?.(at.partition) !== true) return null;
      const isSpared =
        removal.kind === "replaceable" && !hasOtherLeader(view, at.partition, brokerId);
      hasSpared ||= isSpared;
      return isSpared ? null : change.recordWithout(at);
    });
    records.push(...step.records);
    if (step.next !== null) return { records, next: { pass, from: step.next }, hasSpared };
    from = FIRST_PARTITION;
  }
  return { records, next: null, hasSpared };
}

function hasOtherLeader(view: MetadataView, partition: PartitionState, brokerId: number): boolean {
  return partition.isr.some(
    (id) => id !== brokerId && isActive(view, id) && isDirectoryOnline(view, partition, id),
  );
}

/** Returns a filter for each pass, which selects the partitions that the pass changes. */
function passesOf(
  view: MetadataView,
  brokerId: number,
  removal: Removal,
): readonly ((partition: PartitionState) => boolean)[] {
  if (removal.kind === "offline-dirs") {
    return removal.dirs.map(
      (dir) =>
        ({ directories }) =>
          directories.includes(dir),
    );
  }
  const isInIsr = ({ isr }: PartitionState): boolean => isr.includes(brokerId);
  const isInElr = ({ elr }: PartitionState): boolean => elr.includes(brokerId);
  if (removal.kind === "inactive" || removal.kind === "replaceable") return [isInIsr];
  // We can skip the second pass if no partition has an ELR. To keep this check short, a search that
  // pauses counts as having found one.
  const [firstResult] = view.searchMarked("elr");
  return firstResult === undefined ? [isInIsr] : [isInIsr, isInElr];
}

/**
 * True when the broker leads a partition. Also true when the budget is spent before that is known.
 */
export function mayLeadPartitions(
  view: MetadataView,
  brokerId: number,
  budget: WorkBudget,
): boolean {
  for (const at of view.searchBroker(brokerId)) {
    if ((!isPause(at) && at.partition.leader === brokerId) || budget.isSpent) return true;
  }
  return false;
}

/**
 * Removes the broker from the ISRs of partitions whose replica it has just assigned to a failed
 * directory. Each partition occurs once.
 */
export function recordsForLostReplicas(
  view: MetadataView,
  brokerId: number,
  lost: readonly PartitionAt[],
): NewRecord[] {
  const change = new BrokerChange(view, brokerId, false);
  const hashCodeOf = ({ topicId, partitionIndex }: PartitionAt): number =>
    partitionHashCode(topicId, partitionIndex);
  return hashOrder(lost, hashCodeOf).flatMap((at) => change.recordWithout(at) ?? []);
}

class BrokerChange {
  readonly #brokerId: number;
  readonly #uncleanShutdown: readonly number[];
  readonly #rules: TopicRuleCache;

  constructor(view: MetadataView, brokerId: number, isUncleanShutdown: boolean) {
    this.#brokerId = brokerId;
    this.#uncleanShutdown = isUncleanShutdown ? [brokerId] : [];
    this.#rules = new TopicRuleCache(view);
  }

  recordWithout({ topicId, partitionIndex, partition }: PartitionAt): NewRecord | null {
    const isr = partition.isr.filter((id) => id !== this.#brokerId);
    return partitionChange(
      partition,
      { topicId, partitionIndex, isr, uncleanShutdown: this.#uncleanShutdown },
      this.#rules.changeRules(topicId, partition, { assumedInactive: this.#brokerId }),
    );
  }
}
