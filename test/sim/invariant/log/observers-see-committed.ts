/** Brokers receive committed batches only, unchanged. */

import { CommittedHistory, isSameEntry } from "../../world/committed-history.ts";
import {
  type CommittedEntry,
  type Entry,
  type Invariant,
  InvariantBroken,
} from "../../world/observation.ts";

export class ObserversSeeCommitted implements Invariant {
  readonly name = "observers-see-committed";
  readonly #committedHistory = new CommittedHistory();

  onCommitted(entry: CommittedEntry): void {
    this.#committedHistory.add(entry);
  }

  /** No offset is used again, so the known batches stay valid. */
  onRestored(): void {}

  onServed(entry: Entry, toBroker: number): void {
    const committed = this.#committedHistory.entryAt(entry.baseOffset);
    if (committed !== null && isSameEntry(entry, committed)) return;
    const what = committed === null ? "which is not committed" : "which is not what was committed";
    const fact = `broker ${toBroker} is sent offset ${entry.baseOffset} of epoch ${entry.epoch}, ${what}`;
    throw new InvariantBroken(this.name, fact);
  }
}
