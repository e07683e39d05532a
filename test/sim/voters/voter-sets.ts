/** Reads the voter sets of a log, without the code that a controller uses to follow them. */

import { readBatches } from "../../../src/protocol/record-batch.ts";
import { type ReplicaKey, votersIn } from "../../../src/raft/membership/voter-set.ts";
import type { IndexedLog } from "../storage/indexed-log.ts";
import type { Entry, LoggedVoters } from "../world/observation.ts";
import type { World } from "../world/world.ts";

const decoded = new WeakMap<Entry, readonly ReplicaKey[] | null>();

/**
 * The initial voters at offset -1, and in a plan with changes the voter sets of `log`, oldest
 * first.
 */
export function voterSetsOf({ plan, document }: World, log: IndexedLog): LoggedVoters[] {
  const { voterChanges } = plan;
  const initial = document.controllers.slice(0, voterChanges?.initialVoters);
  const sets: LoggedVoters[] = [{ offset: -1, voters: initial }];
  if (voterChanges === undefined) return sets;
  for (const entry of log.entries) {
    const voters = entry.control ? votersAt(log, entry) : null;
    if (voters !== null) sets.push({ offset: entry.baseOffset, voters });
  }
  return sets;
}

function votersAt(log: IndexedLog, entry: Entry): readonly ReplicaKey[] | null {
  if (!decoded.has(entry)) {
    const [batch] = readBatches(log.read(entry.baseOffset, 1, entry.lastOffset + 1));
    decoded.set(entry, batch === undefined ? null : votersIn(batch));
  }
  return decoded.get(entry) ?? null;
}

/** Identifies a replica in a set or a map. */
export function nameOf({ id, directoryId }: ReplicaKey): string {
  return `${id}/${directoryId}`;
}
