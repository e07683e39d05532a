/**
 * All controllers agree on the batch at each committed offset, and it never changes (Raft's state
 * machine safety).
 */

import { CommittedHistory, isSameEntry } from "../../world/committed-history.ts";
import {
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type ReplicaView,
} from "../../world/observation.ts";

export class CommittedAgreement implements Invariant {
  readonly name = "committed-agreement";
  readonly #committedHistory = new CommittedHistory();
  /** By controller: the instance, and the end of the compared part of its log. */
  readonly #compared = new Map<number, { instance: number; endOffset: number }>();

  onReplica({ id, instance, log, highWatermark, changes }: ReplicaView): void {
    let compared = this.#compared.get(id);
    if (compared?.instance !== instance) {
      compared = { instance, endOffset: 0 };
      this.#compared.set(id, compared);
    }
    for (const change of changes) {
      if (change.kind === "truncated" && change.endOffset < compared.endOffset) {
        this.#fail(
          `${id} truncates its log to ${change.endOffset}, committed up to ${compared.endOffset}`,
        );
      }
    }
    const endOffset = Math.min(highWatermark, this.#committedHistory.endOffset);
    for (let offset = compared.endOffset; offset < endOffset;) {
      const committed = this.#committedHistory.entryAt(offset);
      const own = log.entryAt(offset);
      if (committed === null || !isSameEntry(own, committed)) {
        this.#fail(`${id} has a different committed batch at ${offset}`);
      }
      offset = committed.lastOffset + 1;
    }
    compared.endOffset = Math.max(compared.endOffset, endOffset);
  }

  onCommitted(entry: CommittedEntry): void {
    this.#committedHistory.add(entry);
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
