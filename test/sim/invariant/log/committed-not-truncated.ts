/**
 * No controller truncates committed batches: neither below its own high watermark (KAFKA-12460),
 * nor batches that it had and that were committed in its epoch or before, even if it does not know
 * that yet.
 */

import { CommittedHistory, isSameEntry } from "../../world/committed-history.ts";
import {
  type CommittedEntry,
  type Invariant,
  InvariantBroken,
  type LogOfEntries,
  type ReplicaView,
} from "../../world/observation.ts";

interface Before {
  readonly instance: number;
  readonly epoch: number;
  readonly highWatermark: number;
  /** End of the part of its log that equals the committed log. */
  readonly sameEndOffset: number;
}

export class CommittedNotTruncated implements Invariant {
  readonly name = "committed-not-truncated";
  readonly #committedHistory = new CommittedHistory();
  /** By base offset: the epoch in which a batch was first reported as committed. */
  readonly #committedIn = new Map<number, number>();
  readonly #before = new Map<number, Before>();

  onReplica({ id, instance, epoch, highWatermark, log, changes }: ReplicaView): void {
    const known = this.#before.get(id);
    const before = known?.instance === instance ? known : null;
    let sameEndOffset = before?.sameEndOffset ?? 0;
    for (const change of changes) {
      if (change.kind !== "truncated" || before === null) continue;
      this.#check(id, change.endOffset, before);
      sameEndOffset = Math.min(sameEndOffset, change.endOffset);
    }
    sameEndOffset = this.#compare(log, sameEndOffset);
    this.#before.set(id, { instance, epoch, highWatermark, sameEndOffset });
  }

  onCommitted(entry: CommittedEntry, by: ReplicaView): void {
    this.#committedHistory.add(entry);
    this.#committedIn.set(entry.baseOffset, by.epoch);
  }

  #check(id: number, endOffset: number, { epoch, highWatermark, sameEndOffset }: Before): void {
    const cuts = `${id} truncates its log to ${endOffset}`;
    if (endOffset < highWatermark) {
      this.#fail(`${cuts}, below its high watermark ${highWatermark}`);
    }
    // A follower of a leader of an older epoch may have to truncate batches that a newer epoch has
    // committed.
    const committedIn = this.#committedIn.get(endOffset) ?? Number.POSITIVE_INFINITY;
    if (endOffset < sameEndOffset && committedIn <= epoch) {
      this.#fail(`${cuts} in epoch ${epoch}, which was committed in epoch ${committedIn}`);
    }
  }

  /** End of the common part of this log and the committed log, which are equal up to `from`. */
  #compare(log: LogOfEntries, from: number): number {
    let endOffset = from;
    for (;;) {
      const committed = this.#committedHistory.entryAt(endOffset);
      if (committed === null || !isSameEntry(log.entryAt(endOffset), committed)) return endOffset;
      endOffset = committed.lastOffset + 1;
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}
