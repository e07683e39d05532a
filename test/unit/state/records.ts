/** Builds metadata records as the log returns them, and applies them. */

import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../src/protocol/metadata-record.ts";
import { applyBatch } from "../../../src/state/metadata-writer.ts";
import { MetadataReader } from "../../../src/state/table/metadata-reader.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";

type DataOf<N extends NewRecord["type"]> = Extract<NewRecord, { type: N }>["data"];

/** A record of the given version, by default 0. */
export function record<N extends NewRecord["type"]>(
  type: N,
  data: DataOf<N>,
  version = 0,
): NewRecord {
  return { type, version, data } as unknown as NewRecord;
}

/** A state that grows by batches, as from a log; offsets begin at 0. */
export class StateUnderTest {
  readonly store = new MemoryVersionedStore();
  endOffset = 0;

  /** Encodes, decodes and applies one batch; returns its last offset. */
  apply(...records: readonly NewRecord[]): number {
    const lastOffset = this.endOffset + records.length - 1;
    const decoded = records.map((each) => decodeRecord(encodeRecord(each)));
    applyBatch(this.store, { lastOffset, records: decoded });
    this.endOffset = lastOffset + 1;
    return lastOffset;
  }

  view(offset = this.endOffset - 1): MetadataReader {
    return new MetadataReader(this.store, offset);
  }

  /** The keys of all live rows. */
  keys(): string[] {
    return this.store.scan({ start: " ", end: "~" }, this.endOffset, 100_000).map(({ key }) => key);
  }
}
