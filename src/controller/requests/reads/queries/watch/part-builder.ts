/**
 * Builds the response to one read of a watch, which we call a part. `WatchReads` creates a builder
 * at the watcher's position and calls `advance`, again after each commit if the read waits. The
 * builder goes through the shared pages of the image and the changes, and collects the events that
 * the watcher's filter selects. `finish` returns them with the next position.
 */

import { encodeUtf8 } from "../../../../../base/byte-writer.ts";
import type { Steps } from "../../../../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../../../../base/work-budget.ts";
import { MAX_PAGE_SIZE } from "../../../../../state/model/text-size.ts";
import { eventId } from "../../../../call-data/event-id.ts";
import { EVENT_SEPARATOR, type WatchFilter, type WatchPart } from "../../../../call-data/watch.ts";
import { type Past, UnreadableOffsetError } from "../history/past.ts";
import { InvalidPositionError } from "../page-position.ts";
import { FIRST_PAGE } from "../read-image.ts";
import type { ChangePage, ChangePages } from "./change-pages.ts";
import type { ImagePages } from "./image-pages.ts";
import { AFTER_COMMIT, behindText, canCommit, type WatchPosition } from "./watch-position.ts";

/** `advance` returns once it has computed pages of this total size, to give other reads a turn. */
const MAX_COMPUTED_SIZE = MAX_PAGE_SIZE / 2;
/** One unit of the work budget applies a filter to this many changes, or unpacks this much JSON. */
const CHANGES_PER_UNIT = 64;
const UNPACKED_CHARACTERS_PER_UNIT = 1024;

/** What all watchers of a controller share. */
export interface WatchSources {
  readonly clusterId: string;
  readonly images: ImagePages;
  readonly changes: ChangePages;
  readonly budget: WorkBudget;
}

/** The committed metadata when a step of a watch begins. */
export interface Committed {
  readonly past: Past;
  readonly epoch: number;
  readonly nowMs: number;
}

export class PartBuilder {
  readonly #sources: WatchSources;
  readonly #filter: WatchFilter;
  readonly #events: string[] = [];
  #freeCharacters: number;
  #position: WatchPosition;
  #needsImage: boolean;
  /** The `endOffset` of the watcher's last COMMIT, or null if other events have followed it. */
  #committedEndOffset: number | null;
  /**
   * What the events so far are about. News about other brokers is not urgent for a broker, so its
   * read may keep waiting. All other events count as `own`.
   */
  news: "none" | "other-brokers" | "own" = "none";
  /** Whether the last `advance` came across a change to an access token or an ACL. */
  hasSeenPermissionChange = false;

  /** Without a position, the part begins an image. It can exceed `maxCharacters` by one item. */
  constructor(
    sources: WatchSources,
    filter: WatchFilter,
    position: WatchPosition | null,
    maxCharacters: number,
  ) {
    this.#sources = sources;
    this.#filter = filter;
    this.#freeCharacters = maxCharacters;
    this.#needsImage = position === null;
    this.#position = position ?? { endOffset: 0, timestampMs: null, ...AFTER_COMMIT };
    this.#committedEndOffset = canCommit(this.#position) ? this.#position.endOffset : null;
  }

  get position(): WatchPosition {
    return this.#position;
  }

  get isFull(): boolean {
    return this.#freeCharacters <= 0;
  }

  /** Whether more of the image, or more committed batches, remain to be read. */
  isBehind(past: Past): boolean {
    const { endOffset, imagePage } = this.#position;
    return endOffset <= (imagePage === null ? past.offset : past.offset + 1);
  }

  /**
   * Adds events until the part is full, the watcher is up to date, or its turn is over. Starts
   * again with an image if the position is no longer retained.
   */
  *advance(committed: Committed): Steps<void> {
    this.hasSeenPermissionChange = false;
    if (!this.#needsImage && (yield* this.#addPages(committed.past))) return;
    this.#beginImage(committed);
    // If this fails too, the next read begins another image.
    yield* this.#addPages(committed.past);
    const { imagePage, endOffset } = this.#position;
    if (imagePage !== null) this.#sources.images.share(endOffset - 1, committed.nowMs);
  }

  finish(past: Past): WatchPart {
    // If the filter selected nothing from the last batches, one COMMIT moves the watcher past them
    // all.
    if (this.#committedEndOffset !== this.#position.endOffset) this.#commit();
    const events = encodeUtf8(this.#events.join(EVENT_SEPARATOR));
    this.#sources.budget.spend(WorkCost.STEP + (WorkCost.LOG_KILOBYTE * events.length) / 1024);
    const position = this.#position;
    const isCurrent = canCommit(position) && !this.isBehind(past);
    return { events, position: isCurrent ? eventId(position) : behindText(position) };
  }

  #beginImage({ past, epoch, nowMs }: Committed): void {
    const { images, clusterId } = this.#sources;
    const offset = images.offsetFor(past, nowMs);
    this.#needsImage = false;
    this.#position = {
      ...AFTER_COMMIT,
      endOffset: offset + 1,
      timestampMs: past.timestampMsAt(offset),
      imagePage: FIRST_PAGE,
      minCommitEndOffset: past.offset + 1,
    };
    const position = behindText(this.#position);
    this.#add(JSON.stringify({ type: "IMAGE", cluster_id: clusterId, offset, epoch, position }));
  }

  /** Returns false if the position cannot be read. */
  *#addPages(past: Past): Steps<boolean> {
    const { changes, budget } = this.#sources;
    let computedSize = 0;
    let passedBytes = 0;
    const isTurnOver = () =>
      computedSize >= MAX_COMPUTED_SIZE || passedBytes >= changes.strideBytes;
    try {
      while (this.isBehind(past) && !this.isFull && !isTurnOver()) {
        const { imagePage, endOffset, batchIndex, passed } = this.#position;
        if (imagePage !== null) yield* this.#addItems(past, imagePage);
        else {
          // A position inside a page refers to all of its changes.
          const brokerId = passed === 0 ? this.#filter.brokerId : null;
          const cached = changes.cached(endOffset, batchIndex, brokerId);
          const page = cached ?? (yield* changes.page(past, endOffset, batchIndex));
          this.#addChanges(page);
          if (cached === undefined) computedSize += page.size;
          else passedBytes += page.changes.estimatedBytes;
        }
        if (this.#committedEndOffset === null) this.#commit();
        if (budget.isSpent) yield;
      }
      return true;
    } catch (error) {
      if (error instanceof UnreadableOffsetError || error instanceof InvalidPositionError)
        return false;
      throw error;
    }
  }

  *#addItems(past: Past, after: string): Steps<void> {
    const position = this.#position;
    const { images } = this.#sources;
    const { items, next } = yield* images.page(past, position.endOffset - 1, this.#filter, after);
    const add = (index: number) => this.#add(items[index] as string);
    if (!this.#pass(items.length, items.keys(), add)) return;
    this.#position = { ...position, imagePage: next, passed: 0 };
    if (next === null || this.#filter.brokerId === null) return;
    // Each broker has its own pages, and those of a starting fleet do not all fit in the cache. A
    // page that is split over two parts would be computed twice, so stop if another may not fit.
    const pageCharacters = items.reduce((sum, item) => sum + item.length, 0);
    if (this.#freeCharacters < pageCharacters) this.#freeCharacters = 0;
  }

  #addChanges(page: ChangePage): void {
    const position = this.#position;
    const { changes } = page;
    const { brokerId, topics } = this.#filter;
    const candidates = changes.candidates(brokerId);
    const comparisons = candidates.length * (1 + (topics?.length ?? 0) / 8);
    this.#sources.budget.spend(WorkCost.READ_BUFFERED_ROW + comparisons / CHANGES_PER_UNIT);
    this.hasSeenPermissionChange ||= page.changesPermissions;
    const jsonAt = this.#jsonReader(page);
    const isPassed = this.#pass(changes.length, candidates, (index) => {
      const effect = changes.effectOn(this.#filter, index);
      if (effect === "none") return;
      const event = effect === "put" ? jsonAt(index) : `{"type":"DELETED","item":${jsonAt(index)}}`;
      const isAboutOther = brokerId !== null && changes.isAboutOtherBroker(brokerId, index);
      this.#add(event, isAboutOther ? "other-brokers" : "own");
    });
    if (!isPassed) return;
    this.#position =
      page.nextIndex !== null
        ? { ...position, batchIndex: page.nextIndex, passed: 0 }
        : {
            ...position,
            endOffset: page.endOffset,
            timestampMs: page.timestampMs,
            batchIndex: 0,
            passed: 0,
            isInTransaction: page.isInTransaction ?? position.isInTransaction,
          };
  }

  /** Returns a function that gives the JSON of the changed item at an index of the page. */
  #jsonReader(page: ChangePage): (index: number) => string {
    const { changes, budget } = this.#sources;
    const unpack = (index: number) => {
      const json = page.changes.json(index);
      budget.spend(json.length / UNPACKED_CHARACTERS_PER_UNIT);
      return json;
    };
    // Only the few brokers with a replica receive a partition, so its JSON is not worth keeping.
    if (this.#filter.brokerId !== null) return unpack;
    let shared: (string | undefined)[] | undefined;
    return (index) => {
      shared ??= changes.sharedJson(page);
      shared[index] ??= unpack(index);
      return shared[index];
    };
  }

  /**
   * Visits those `indexes` of the current page that the watcher has not passed yet. If the part
   * fills up before the last of the page's `length` entries, notes the position and returns false.
   */
  #pass(length: number, indexes: Iterable<number>, visit: (index: number) => void): boolean {
    const { passed } = this.#position;
    if (passed > length) throw new InvalidPositionError();
    for (const index of indexes) {
      if (index < passed) continue;
      visit(index);
      if (this.isFull && index + 1 < length) {
        this.#position = { ...this.#position, passed: index + 1 };
        return false;
      }
    }
    return true;
  }

  #add(event: string, news: "other-brokers" | "own" = "own"): void {
    this.#events.push(event);
    this.#freeCharacters -= event.length;
    this.#committedEndOffset = null;
    if (this.news !== "own") this.news = news;
  }

  #commit(): void {
    if (!canCommit(this.#position)) return;
    const { endOffset } = this.#position;
    const event = `{"type":"COMMIT","offset":${endOffset - 1},"position":"${eventId(this.#position)}"}`;
    this.#events.push(event);
    this.#freeCharacters -= event.length;
    this.#committedEndOffset = endOffset;
  }
}
