/**
 * Builds the state from a snapshot. The records are applied in parts at the offsets 0, 1, 2 and so
 * on, so that the store can write them like any others. The store reaches the last offset of the
 * snapshot only with the last part. An interrupted load is therefore recognized by a store that
 * ends before the snapshot.
 */

import type { Steps } from "../../base/steps.ts";
import { decodeRecord, type MetadataRecord } from "../../protocol/metadata-record.ts";
import { type Batch, readRecords } from "../../protocol/record-batch.ts";
import { applyingSteps } from "../metadata-writer.ts";
import { RowEdits } from "../table/row-edits.ts";
import type { VersionedStore } from "../table/versioned-store.ts";
import { applyDetails, decodeDetails, type RecordDetails, withHistory } from "./record-details.ts";

interface Entry {
  readonly record: MetadataRecord;
  details: RecordDetails | null;
}

const PART_BYTES = 65_536;

/**
 * Discards the state at once. The returned steps load the snapshot, whose last offset becomes the
 * oldest readable one. They throw MalformedError for a record that cannot be decoded.
 */
export function loadingSnapshot(
  store: VersionedStore,
  batches: Iterable<Batch>,
  endOffset: number,
): Steps<void> {
  store.truncate(0);
  store.setOldestOffset(endOffset - 1);
  return loading(store, batches, endOffset - 1);
}

function* loading(
  store: VersionedStore,
  batches: Iterable<Batch>,
  lastOffset: number,
): Steps<void> {
  // Let the store finish deleting the rows of the previous state.
  yield* writing(store);
  const part: Entry[] = [];
  let size = 0;
  let offset = 0;
  for (const batch of batches) {
    for (const { value } of batch.control ? [] : readRecords(batch)) {
      const record = decodeRecord(value);
      const previous = part.at(-1);
      if (record.type === "noOp" && previous !== undefined) {
        previous.details ??= decodeDetails(value);
        continue;
      }
      if (size >= PART_BYTES && offset < lastOffset) {
        yield* applying(store, part.splice(0), offset++);
        size = 0;
      }
      part.push({ record, details: null });
      size += value.length;
      yield;
    }
  }
  yield* applying(store, part, lastOffset);
  store.requestWrite?.(lastOffset + 1);
  yield* writing(store);
}

function* applying(store: VersionedStore, part: readonly Entry[], lastOffset: number): Steps<void> {
  const records = part.map(({ record, details }) => withHistory(record, details));
  yield* applyingSteps(store, { lastOffset, records });
  const edits = new RowEdits(store, lastOffset);
  for (const { record, details } of part) applyDetails(edits, record, details);
  edits.flush();
  store.onCommit?.(lastOffset + 1);
  yield* writing(store);
}

function* writing(store: VersionedStore): Steps<void> {
  while (store.isWriteDue === true) {
    yield;
    store.writeDue?.();
  }
}
