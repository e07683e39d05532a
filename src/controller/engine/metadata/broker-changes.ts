/**
 * Remembers which brokers have changed recently, so that a new view of the state rereads only
 * those. Otherwise each registration would decode every broker, and starting a large cluster would
 * take quadratic time.
 */

import type { MetadataRecord } from "../../../protocol/metadata-record.ts";
import { changedBrokerId } from "../../../state/record-effects.ts";

/** How many changes we remember. One event makes fewer than this. */
const MAX_CHANGES = 256;

export class BrokerChanges {
  readonly #changes: { readonly offset: number; readonly brokerId: number }[] = [];
  /** The highest offset of the changes that are no longer listed. */
  #forgottenOffset = -1;

  /** Notes the records of an applied batch. */
  add(records: readonly MetadataRecord[], lastOffset: number): void {
    for (const record of records) {
      const brokerId = changedBrokerId(record);
      if (brokerId !== null) this.#changes.push({ offset: lastOffset, brokerId });
    }
    for (const { offset } of this.#changes.splice(0, this.#changes.length - MAX_CHANGES))
      this.#forgottenOffset = Math.max(this.#forgottenOffset, offset);
  }

  /**
   * The brokers that may have changed after `offset`. Null if we no longer remember that far back.
   */
  idsAfter(offset: number): number[] | null {
    if (offset < this.#forgottenOffset) return null;
    return this.#changes.filter((one) => one.offset > offset).map(({ brokerId }) => brokerId);
  }
}
