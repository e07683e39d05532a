/**
 * A snapshot contains exactly the committed state at its offset, and a cleaned log starts at a
 * snapshot.
 */

import {
  type FinalWorld,
  type Invariant,
  InvariantBroken,
  type ReplicaView,
} from "../../world/observation.ts";

export class Snapshots implements Invariant {
  readonly name = "snapshots";

  onReplica({ id, logStartOffset, oldestSnapshotOffset }: ReplicaView): void {
    if (logStartOffset === 0 || logStartOffset === oldestSnapshotOffset) return;
    throw new InvariantBroken(
      this.name,
      `the log of ${id} starts at ${logStartOffset}, its oldest snapshot ends at ${oldestSnapshotOffset}`,
    );
  }

  onEnd({ wrongSnapshots: [fact] }: FinalWorld): void {
    if (fact !== undefined) throw new InvariantBroken(this.name, fact);
  }
}
