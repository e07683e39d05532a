/**
 * Which brokers the latest records have changed. A new view reads only those again. Otherwise each
 * registration would decode all brokers, and the start of a fleet would take quadratic time.
 */

import type { MetadataRecord } from "../../../protocol/metadata-record.ts";
import { changedBrokerId } from "../../../state/record-effects.ts";

/** More than one event changes. */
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

  /** At least the brokers that have changed after an offset; null if they are unknown. */
  idsAfter(offset: number): number[] | null {
    if (offset < this.#forgottenOffset) return null;
    return this.#changes.filter((one) => one.offset > offset).map(({ brokerId }) => brokerId);
  }
}
