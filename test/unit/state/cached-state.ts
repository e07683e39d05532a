/** A state whose views take over the caches of earlier views, as they do in a controller. */

import { ApplyingLog, type LogView } from "../../../src/controller/engine/metadata/applying-log.ts";
import { encodeRecord, type NewRecord } from "../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch } from "../../../src/protocol/record-batch.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";

export class CachedState {
  readonly log = new ApplyingLog(new MemoryLog(), new MemoryVersionedStore());
  #view: LogView | null = null;

  /** Appends one batch, and throws if it cannot be applied. */
  apply(...appended: readonly NewRecord[]): this {
    const records = appended.map((one) => ({ key: null, value: encodeRecord(one) }));
    const header = { baseOffset: this.log.endOffset, leaderEpoch: 1, timestampMs: 0 };
    this.log.append(readBatch(encodeBatch({ ...header, control: false, records }))!);
    this.log.applyAll();
    return this;
  }

  view(offset = this.log.endOffset - 1) {
    this.#view = this.log.view(offset, this.#view);
    return this.#view.reader;
  }
}
