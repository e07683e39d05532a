/**
 * Computes which metadata items each committed batch changes, and caches the result for all
 * watchers (docs/internals/watches.md).
 *
 * A record says only what is different, but a watcher receives whole items. So the first
 * `PartBuilder` to reach a batch compares the metadata before and after it. The result is one page
 * of changes, or several for a large batch. Pages do not depend on the watcher or its filter.
 */

import { BoundedCache } from "../../../../../base/bounded-cache.ts";
import { countSteps, isPause, type Steps } from "../../../../../base/steps.ts";
import { decodeRecord, recordTypeOf } from "../../../../../protocol/metadata-record.ts";
import { type Batch, readRecords } from "../../../../../protocol/record-batch.ts";
import { MAX_PAGE_SIZE, SIZE_PER_STEP, textSize } from "../../../../../state/model/text-size.ts";
import { isInTransactionAfter } from "../../../../engine/metadata/spanning-transactions.ts";
import { type Past, UnreadableOffsetError } from "../history/past.ts";
import { placesIn } from "../history/read-diff.ts";
import { changesOf } from "../history/subjects.ts";
import { ChangePacker, type PackedChanges } from "./packed-changes.ts";
import { PageCache } from "./page-cache.ts";
import { Placement, type TopicBrokersCache, type WatchedChange } from "./watched-change.ts";

const LOG_READ_BYTES = 16_384;

// These three sizes decide where a page ends, and the positions that clients hold refer to pages.
/** Roughly the length of an item's JSON, without its names and other strings. */
const ITEM_SIZE = 400;
/** What the batch and each compared row add to the size of a page, even if nothing has changed. */
const EXAMINED_SIZE = 256;
/** What each broker of a change adds. */
const ID_SIZE = 4;

/** Enough for about 100,000 changed partitions of large topics, or 30,000 of different topics. */
const CACHED_PAGES_BYTES = 4 * 1024 * 1024;
/** Enough for the JSON of two full pages and some small ones. */
const CACHED_JSON_BYTES = 3 * MAX_PAGE_SIZE;
/** The memory of a cached page, apart from its changes. */
const PAGE_BYTES = 256;
/** Enough for 500 pages that concern a few brokers each, or about a million changes. */
const CACHED_SUMMARIES_BYTES = 256 * 1024;
/** The memory of a summary, apart from its broker IDs. */
const SUMMARY_BYTES = 512;
/** Smaller pages are cheap to compute, and their summaries would displace the useful ones. */
const MIN_SUMMARIZED_CHANGES = 64;
const CACHED_BROKER_IDS = 2048;
/** However small the cache has become, one read covers dozens of small batches. */
const MIN_STRIDE_BYTES = 64 * 1024;

const PERMISSION_RECORDS: ReadonlySet<string> = new Set([
  "accessControlEntry",
  "removeAccessControlEntry",
  "accessToken",
  "removeAccessToken",
]);

/** The changes of one batch of the log, or a part of them. */
export interface ChangePage {
  /** Identifies the page in the caches. */
  readonly key: string;
  /** The end (exclusive) and the time of the batch. */
  readonly endOffset: number;
  readonly timestampMs: number;
  readonly changes: PackedChanges;
  /** Where the next page of this batch begins, or null if this is its last page. */
  readonly nextIndex: number | null;
  /**
   * Whether a metadata transaction (KIP-868) is open after the batch. Null if the batch neither
   * begins nor ends a transaction.
   */
  readonly isInTransaction: boolean | null;
  /** Whether the batch changes an access token or an ACL. */
  readonly changesPermissions: boolean;
  /** Roughly the length of the page's JSON, plus an amount for each row that was compared. */
  readonly size: number;
}

/** What a broker needs to pass a page that does not concern it. It outlasts the cached page. */
interface Summary {
  readonly concernedBrokers: Int32Array;
  /** The page without its changes. */
  readonly emptyPage: ChangePage;
}

const NO_CHANGES = new ChangePacker().finish();

export class ChangePages {
  /** A committed batch never changes, so a cached page is never out of date. */
  readonly #pages = new PageCache<ChangePage>(CACHED_PAGES_BYTES);
  readonly #summaries = new PageCache<Summary>(CACHED_SUMMARIES_BYTES);
  readonly #json = new PageCache<(string | undefined)[]>(CACHED_JSON_BYTES);
  readonly #topicBrokers: TopicBrokersCache = new BoundedCache(CACHED_BROKER_IDS);
  /** Batches left over from the last read of the log. A lagging watcher needs them next. */
  #following: Batch[] = [];
  /** The end of the batch that was compared last. We know that another batch begins there. */
  #comparedEndOffset = -1;

  /**
   * How many bytes of cached pages one read may pass. Watchers take turns, so this keeps them close
   * enough together to share pages, even if the change is much larger than the cache.
   */
  get strideBytes(): number {
    return Math.max(this.#pages.capacityBytes / 4, MIN_STRIDE_BYTES);
  }

  /**
   * The result of an earlier call of `page` with this offset and index, if it is still cached. If
   * none of its changes concern the broker `brokerId`, they may be left out. Null asks for all.
   */
  cached(baseOffset: number, index: number, brokerId: number | null): ChangePage | undefined {
    const key = keyOf(baseOffset, index);
    if (brokerId !== null) {
      const summary = this.#summaries.get(key);
      if (summary?.concernedBrokers.includes(brokerId) === false) return summary.emptyPage;
    }
    return this.#pages.get(key);
  }

  /**
   * Computes and caches a page of the batch at `baseOffset`. `index` is 0 for the first page, and
   * otherwise the `nextIndex` of the previous page. Throws an UnreadableOffsetError unless a
   * retained batch begins at the offset.
   */
  *page(past: Past, baseOffset: number, index: number): Steps<ChangePage> {
    if (baseOffset !== this.#comparedEndOffset) past.requireState(baseOffset - 1);
    past.requireRetained(baseOffset - 1);
    if (this.#following[0]?.baseOffset !== baseOffset)
      this.#following = past.batches(baseOffset, LOG_READ_BYTES);
    const batch = this.#following.shift();
    if (batch === undefined)
      throw new UnreadableOffsetError(`Offset ${baseOffset} is no longer in the log.`);
    const page: ChangePage = {
      ...(yield* this.#compare(past, batch, index)),
      key: keyOf(baseOffset, index),
      endOffset: batch.lastOffset + 1,
      timestampMs: batch.timestampMs,
      isInTransaction: isInTransactionAfter(batch),
      changesPermissions: !batch.control && readRecords(batch).some(isPermissionRecord),
    };
    // The state may have been pruned between the steps.
    past.requireRetained(baseOffset - 1);
    this.#comparedEndOffset = page.endOffset;
    this.#summarize(page);
    // Later batches have priority, because every watcher is heading for them. Otherwise a watcher
    // that is just behind the cached pages would evict each of them shortly before it needs it.
    return this.#pages.add(page.key, page, PAGE_BYTES + page.changes.estimatedBytes, baseOffset);
  }

  /**
   * An array in which watchers that receive the same changes of a page share their JSON. The first
   * watcher to encode a change stores the result at the change's index.
   */
  sharedJson({ key, changes, size }: ChangePage): (string | undefined)[] {
    return this.#json.get(key) ?? this.#json.add(key, new Array(changes.length), size);
  }

  #summarize(page: ChangePage): void {
    if (page.changes.length < MIN_SUMMARIZED_CHANGES) return;
    const concernedBrokers = page.changes.concernedBrokers();
    if (concernedBrokers === null) return;
    const summary = { concernedBrokers, emptyPage: { ...page, changes: NO_CHANGES } };
    const bytes = SUMMARY_BYTES + concernedBrokers.byteLength;
    this.#summaries.add(page.key, summary, bytes, page.endOffset);
  }

  /** Compares the rows that the batch has written, from `fromIndex` on, until the page is full. */
  *#compare(past: Past, batch: Batch, fromIndex: number) {
    const views = { before: past.view(batch.baseOffset - 1), after: past.view(batch.lastOffset) };
    const placement = new Placement(views, this.#topicBrokers);
    const packer = new ChangePacker();
    let size = EXAMINED_SIZE;
    let nextIndex: number | null = null;
    for (const place of placesIn(views.before, batch, fromIndex)) {
      yield;
      if (isPause(place) || place.subject === null) continue;
      if (size >= MAX_PAGE_SIZE) {
        nextIndex = place.index;
        break;
      }
      size += EXAMINED_SIZE;
      for (const change of yield* changesOf(place.subject, views, batch.lastOffset)) {
        for (const watched of yield* placement.annotate(change)) {
          packer.add(watched);
          size += yield* measure(watched);
        }
      }
    }
    views.before.releaseRows();
    views.after.releaseRows();
    return { changes: packer.finish(), nextIndex, size };
  }
}

function keyOf(baseOffset: number, index: number): string {
  return `${baseOffset} ${index}`;
}

function isPermissionRecord({ value }: { readonly value: Uint8Array }): boolean {
  const type = recordTypeOf(value);
  // An access token is an extension record, which Kafka sees as a NoOpRecord.
  return PERMISSION_RECORDS.has(type === "noOp" ? decodeRecord(value).type : type);
}

/** Counts the work of packing a change, and returns what it adds to the size of its page. */
function* measure({ item, brokers }: WatchedChange): Steps<number> {
  const size =
    textSize(item) + ID_SIZE * (brokers ? brokers.before.length + brokers.after.length : 0);
  yield* countSteps(1 + Math.floor(size / SIZE_PER_STEP));
  return ITEM_SIZE + size;
}
