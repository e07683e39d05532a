// What happens to an operation that moves replicas when other controllers take over the metadata.

import { listed } from "../../src/base/name-list.ts";
import type { MetadataView } from "../../src/state/model/metadata-view.ts";
import { isInProgress } from "../../src/state/model/operation-state.ts";
import { heldTopics } from "../../src/state/partitions/min-isr-hold.ts";

/**
 * Sentences for the plan of a restore, an export or a revert; none without an operation in progress
 * or a decommissioned broker.
 */
export function operationNotes(view: MetadataView): string[] {
  const operation = view.operation();
  if (operation === null) return [];
  const { description, leavingBrokerIds } = operation;
  const notes: string[] = [];
  if (isInProgress(operation)) {
    notes.push(
      `An operation is in progress: ${description}. After a restore it waits for \`quorate reassignment resume\`. Apache's controllers neither continue it nor remove its throttles: run \`quorate reassignment cancel\` before you move to them.`,
    );
  }
  if (leavingBrokerIds.length > 0) {
    notes.push(
      `Apache's controllers would place new replicas on decommissioned brokers (${leavingBrokerIds.join(", ")}) until these are unregistered.`,
    );
  }
  return notes;
}

/**
 * The line for the plan of an export that ends holds of min.insync.replicas; none without a hold.
 */
export function holdAdvice(view: MetadataView): string[] {
  const topics = heldTopics(view);
  if (topics.length === 0) return [];
  return [
    `Note: These topics get the cluster's min.insync.replicas back: ${listed(topics)}. Under Apache's controllers, their partitions that are being copied refuse acks=all and hide new messages until the copy ends.`,
  ];
}

/** Throws if a topic is held. A revert cannot add to the log, so it cannot end the hold. */
export function requireNoHolds(view: MetadataView): void {
  const topics = heldTopics(view);
  if (topics.length === 0) return;
  throw new Error(
    `The min.insync.replicas of these topics is lowered for a copy, and Apache's controllers would never restore it: ${listed(topics)}. With this controller running, finish or cancel their reassignments, and then repeat the command. Nothing was changed.`,
  );
}
