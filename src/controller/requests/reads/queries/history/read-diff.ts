/**
 * Computes the difference between the states at two offsets. We walk the records in between to find
 * out which rows to compare (`subjects.ts`), so the cost does not depend on the size of the
 * cluster. A row is reported only at the last batch that wrote it. Each item therefore appears
 * once, without one page having to know about the others.
 */

import * as v from "valibot";
import { ByteReader } from "../../../../../base/byte-reader.ts";
import { countSteps, isPause, PAUSE, type Pause } from "../../../../../base/steps.ts";
import { flag, integer, keyOf, listOf } from "../../../../../limits/call-input.ts";
import { decodeRecord, type MetadataRecord } from "../../../../../protocol/metadata-record.ts";
import { type Batch, readRecords } from "../../../../../protocol/record-batch.ts";
import type { MetadataView } from "../../../../../state/model/metadata-view.ts";
import { MAX_PAGE_SIZE, measuring } from "../../../../../state/model/text-size.ts";
import { pageOf } from "../../../../../state/table/rows/partition-page.ts";
import { PAGE } from "../../../../call-data/api.ts";
import type { ImageItem, MetadataChange } from "../../../../call-data/read-result.ts";
import { InvalidPositionError, PositionReader, positionText } from "../page-position.ts";
import { readAllMetadata } from "../read-permissions.ts";
import { type Past, pastRead, UnreadableOffsetError } from "./past.ts";
import { subjectsOf } from "./record-subjects.ts";
import { changesOf, lastWriteOf, type Subject } from "./subjects.ts";

const READ_BYTES = 65_536;
/** A page ends after this many compared rows or examined records, also without a change. */
const MAX_COMPARED = 4000;
const MAX_RECORDS = 10_000;
const SKIPPED_PER_STEP = 16;
/**
 * PartitionRecord and PartitionChangeRecord begin with three bytes of frame, the partition index
 * and the topic id.
 */
const INDEX_START = 3;
const INDEX_END = 7;
const TOPIC_ID_END = 23;

/**
 * A step in the walk: the `index`th subject of a batch, counting from 1. The first place that we
 * yield for a batch has no subject.
 */
interface Place {
  readonly batch: Batch;
  readonly index: number;
  readonly subject: Subject | null;
}

const ITEM_KIND = keyOf<ImageItem["kind"]>({
  feature: 0,
  controller: 0,
  broker: 0,
  topic: 0,
  partition: 0,
  config: 0,
  quota: 0,
  "scram-credential": 0,
  "delegation-token": 0,
  acl: 0,
  "producer-ids": 0,
});

export const diffReads = {
  diff: pastRead({
    input: {
      fromOffset: integer(-1),
      toOffset: integer(-1),
      /** Null for all kinds. */
      kinds: v.nullable(listOf(ITEM_KIND)),
      /** Leaves out the partitions of topics that exist at only one of the offsets. */
      omitsImplied: flag,
      page: PAGE,
    },
    permission: readAllMetadata,
    *run(past, read) {
      const { fromOffset, toOffset, kinds, page } = read;
      const low = Math.min(fromOffset, toOffset);
      const high = Math.max(fromOffset, toOffset);
      past.requireState(fromOffset);
      past.requireState(toOffset);
      const position = new PositionReader(page.after ?? positionText([low + 1, 0]));
      const start = { offset: position.offset(), index: position.number() };
      if (start.offset <= low || start.offset > high + 1) throw new InvalidPositionError();
      const views = { before: past.view(fromOffset), after: past.view(toOffset) };
      const [older, newer] =
        fromOffset < toOffset ? [views.before, views.after] : [views.after, views.before];
      const isOmitted = ({ page: at }: Subject): boolean =>
        read.omitsImplied === true &&
        at !== undefined &&
        (older.topicById(at.topicId) === null || newer.topicById(at.topicId) === null);
      const isLastWrite = (subject: Subject, offset: number): boolean => {
        const topicId = subject.page?.topicId;
        // If a deleted topic shared its row with others, the row does not show when it was deleted.
        const isDeleted = topicId !== undefined && newer.topicById(topicId) === null;
        return isDeleted
          ? past.view(offset).topicById(topicId) === null
          : lastWriteOf(subject, newer) === offset;
      };
      const changes: MetadataChange[] = [];
      const pageUntil = (offset: number, next: string | null) => {
        past.requireState(low);
        return { changes, examinedRecords: offset - low - 1, next };
      };
      let compared = 0;
      let size = 0;
      let endOffset = start.offset;
      for (const place of placesFrom(past, start, high)) {
        yield;
        if (isPause(place)) continue;
        const { subject, index } = place;
        const { baseOffset, lastOffset } = place.batch;
        endOffset = lastOffset + 1;
        if (compared >= MAX_COMPARED || changes.length >= page.limit || size >= MAX_PAGE_SIZE) {
          return pageUntil(baseOffset, positionText([baseOffset, index]));
        }
        if (subject === null || kinds?.includes(subject.kind) === false) continue;
        compared += 1;
        if (isOmitted(subject) || !isLastWrite(subject, lastOffset)) continue;
        const found = yield* changesOf(subject, views, lastOffset);
        changes.push(...found);
        yield* countSteps(found.length);
        for (const change of found) size += yield* measuring(change);
      }
      endOffset = Math.min(past.busyRange(endOffset).startOffset, high + 1);
      return pageUntil(endOffset, endOffset > high ? null : positionText([endOffset, 0]));
    },
  }),
};

/** The places of one page, up to `high`. */
function* placesFrom(
  past: Past,
  start: { readonly offset: number; readonly index: number },
  high: number,
): Iterable<Place | Pause> {
  let lastOffset = Math.min(high, start.offset + MAX_RECORDS - 1);
  for (let { offset } = start; ;) {
    const busy = past.busyRange(offset);
    // Idle batches do not count towards the limit.
    lastOffset = Math.min(high, lastOffset + busy.startOffset - offset);
    offset = busy.startOffset;
    if (offset > lastOffset) return;
    const batches = past.batches(offset, READ_BYTES, busy.endOffset);
    if (batches.length === 0) {
      const { oldestOffset, logStartOffset } = past.retained();
      const allowed = Math.max(oldestOffset, logStartOffset - 1);
      throw new UnreadableOffsetError(
        `The records between these offsets are no longer in the log. Allowed: offsets from ${allowed}.`,
      );
    }
    for (const batch of batches.filter(({ baseOffset }) => baseOffset <= lastOffset)) {
      if (batch.baseOffset !== offset) throw new InvalidPositionError();
      yield* placesIn(past.view(offset - 1), batch, offset === start.offset ? start.index : 0);
      offset = batch.lastOffset + 1;
    }
  }
}

/** The distinct subjects of a batch, from an index on. `before` is the state before the batch. */
export function* placesIn(
  before: MetadataView,
  batch: Batch,
  fromIndex: number,
): Iterable<Place | Pause> {
  yield { batch, index: fromIndex, subject: null };
  if (batch.control) return;
  const seen = new Set<string>();
  for (const record of distinctRecords(batch)) {
    yield PAUSE;
    if (isPause(record)) continue;
    for (const subject of subjectsOf(record, before)) {
      const isNew = !isPause(subject) && !seen.has(subject.rows.start);
      if (isNew) seen.add(subject.rows.start);
      yield isNew && seen.size >= fromIndex ? { batch, index: seen.size, subject } : PAUSE;
    }
  }
}

/** Decodes a batch's records, but only the first of consecutive partitions that share a page. */
function* distinctRecords(batch: Batch): Iterable<MetadataRecord | Pause> {
  let previous: Uint8Array | null = null;
  for (const [index, { value }] of readRecords(batch).entries()) {
    if (previous === null || !isOnSamePage(previous, value)) {
      const record = decodeRecord(value);
      previous = record.type === "partition" || record.type === "partitionChange" ? value : null;
      yield record;
    } else if (index % SKIPPED_PER_STEP === 0) yield PAUSE;
  }
}

/**
 * Whether two encoded records have the same type, topic and page, and hence the same subjects. We
 * compare bytes to avoid decoding them.
 */
function isOnSamePage(partitionRecord: Uint8Array, other: Uint8Array): boolean {
  for (let at = 0; at < TOPIC_ID_END; at++) {
    if (partitionRecord[at] !== other[at] && (at < INDEX_START || at >= INDEX_END)) return false;
  }
  const pageIn = (value: Uint8Array) => pageOf(new ByteReader(value, INDEX_START).int32());
  return pageIn(partitionRecord) === pageIn(other);
}
