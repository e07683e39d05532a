/** A controller whose clock is far ahead of all others deletes nothing by that clock. */

import {
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type ReplicaView,
} from "../../world/observation.ts";

export class DeletesByRightClock implements Invariant {
  readonly name = "deletes-by-right-clock";

  onReplica(view: ReplicaView): void {
    this.#check(`${view.id} deletes a snapshot`, view.snapshotExpiryMs, view);
  }

  onCommitted({ records, baseOffset }: CommittedEntry, by: ReplicaView): void {
    for (const { type, data } of records) {
      if (type !== "forgetAnswers") continue;
      this.#check(`offset ${baseOffset} deletes responses`, Number(data.throughTimestamp), by);
    }
  }

  #check(what: string, timeMs: number, { latestRightTimeMs }: ReplicaView): void {
    if (timeMs <= latestRightTimeMs) return;
    const fact = `${what} by a time ${timeMs - latestRightTimeMs} ms after that of every right clock`;
    throw new InvariantBroken(this.name, fact);
  }
}
