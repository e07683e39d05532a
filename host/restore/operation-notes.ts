// What happens to an operation that moves replicas when other controllers take over the metadata.

import type { MetadataView } from "../../src/state/model/metadata-view.ts";
import { isInProgress } from "../../src/state/model/operation-state.ts";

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
