/**
 * Caches the pages of the image as JSON, for new watchers and for `GET image`. Pages can be shared
 * only at the same offset, so watchers that start at about the same time are given the same offset.
 */

import { mapSteps, type Steps } from "../../../../../base/steps.ts";
import type { WatchFilter } from "../../../../call-data/watch.ts";
import type { Past } from "../history/past.ts";
import { itemJson } from "../item-json.ts";
import { imagePage, isCommonPage } from "../read-image.ts";
import { PageCache } from "./page-cache.ts";

/** About 200 KB of partitions. */
const ITEMS_PER_PAGE = 500;
/** Readers that start together stay within a few pages of each other. */
const CACHED_BYTES = 4 * 1024 * 1024;
/** About the memory of an empty page. */
const PAGE_OVERHEAD = 256;
/**
 * New watchers reuse the offset of an earlier image for this long, unless the log has grown by more
 * than this many records.
 */
const SHARED_MS = 5000;
const SHARED_RECORDS = 500;

export interface ImagePage {
  /** The JSON of each item. */
  readonly items: readonly string[];
  /** The position of the next page; null for the last one. */
  readonly next: string | null;
}

export class ImagePages {
  /** A committed state never changes, and no page depends on its reader. */
  readonly #pages = new PageCache<ImagePage>(CACHED_BYTES);
  #shared: { readonly offset: number; readonly untilMs: number } | null = null;

  /**
   * Chooses the offset for a new image. That is the offset of a recently shared image if its state
   * and all later changes are still retained, and otherwise the newest offset.
   */
  offsetFor(past: Past, nowMs: number): number {
    const shared = this.#shared;
    if (shared === null || nowMs >= shared.untilMs) return past.offset;
    const { oldestOffset, logStartOffset } = past.retained();
    const lowestOffset = Math.max(oldestOffset, logStartOffset - 1, past.offset - SHARED_RECORDS);
    return shared.offset < lowestOffset ? past.offset : Math.min(shared.offset, past.offset);
  }

  /** Offers the offset of an image to later watchers. Call it if the image takes several reads. */
  share(offset: number, nowMs: number): void {
    if (this.#shared?.offset !== offset || nowMs >= this.#shared.untilMs)
      this.#shared = { offset, untilMs: nowMs + SHARED_MS };
  }

  /**
   * Returns a page of the image at `offset`. `after` is `FIRST_PAGE`, or the `next` of the previous
   * page. Throws an UnreadableOffsetError if the state at that offset is no longer retained, and an
   * InvalidPositionError if `after` is invalid.
   */
  *page(
    past: Past,
    offset: number,
    filter: WatchFilter,
    after: string,
    maxItems = ITEMS_PER_PAGE,
  ): Steps<ImagePage> {
    const limit = Math.min(maxItems, ITEMS_PER_PAGE);
    const key = JSON.stringify([offset, after, limit, isCommonPage(filter, after) ? null : filter]);
    const cached = this.#pages.get(key);
    if (cached !== undefined) return cached;
    past.requireState(offset);
    const view = past.view(offset);
    const page = yield* imagePage(view, { after, limit }, filter);
    view.releaseRows();
    // The state may have been pruned between the steps.
    past.requireState(offset);
    const items = yield* mapSteps(page.items, (item) => JSON.stringify(itemJson(item)));
    const size = items.reduce((sum, item) => sum + item.length, PAGE_OVERHEAD + key.length);
    return this.#pages.add(key, { items, next: page.next }, size);
  }
}
