/** Divides long lists into pages. A page costs the controller little, however long the list is. */

import { encodeUtf8 } from "../../../base/byte-writer.ts";
import { isPause, type Pause, type Steps } from "../../../base/steps.ts";
import { MAX_PAGE_SIZE, measuring } from "../../../state/model/text-size.ts";
import type { NextPage, VisiblePage } from "../../call-data/read-result.ts";
import { type PositionParts, positionText } from "./page-position.ts";

/** The items that one page examines when the caller may see the whole list. */
const MAX_EXAMINED = 20_000;
/**
 * The same for lists that are filtered by permission. With many ACLs one check takes some 50 us.
 */
const MAX_AUTHORIZED = 1000;
/** A page token is part of a URL, which is limited to 8 KiB. Few names are as long as this. */
const MAX_POSITION_BYTES = 2048;
/** The items that a page may have beyond its limit until it reaches one with a short position. */
const MAX_EXCESS = 1000;
/** The same as a size of the whole page. */
const MAX_EXCESS_SIZE = 8 * MAX_PAGE_SIZE;

interface PageOfItems<T> extends NextPage {
  readonly items: readonly T[];
}

export interface VisiblePageOfItems<T> extends VisiblePage {
  readonly items: readonly T[];
}

interface Selection<T> {
  readonly limit: number;
  positionOf(item: T): PositionParts;
  matches?(item: T): boolean;
  readonly maxExamined?: number;
}

/**
 * The next matching items. A page may have fewer than `limit` items when many do not match or they
 * have long texts, and more so that its position fits into a URL.
 */
export function* takePage<T extends object | string>(
  items: Iterable<T | Pause>,
  selection: Selection<T>,
): Steps<PageOfItems<T>> {
  const { limit, positionOf, matches = () => true, maxExamined = MAX_EXAMINED } = selection;
  const taken: T[] = [];
  let last: T | undefined;
  let examined = 0;
  let excess = 0;
  let size = 0;
  for (const item of items) {
    yield;
    if (isPause(item)) continue;
    const isFull = taken.length >= limit || size >= MAX_PAGE_SIZE;
    if (last !== undefined && (isFull || examined >= maxExamined)) {
      const next = positionText(positionOf(last));
      excess += 1;
      if (excess > MAX_EXCESS || size >= MAX_EXCESS_SIZE || fitsIntoUrl(next))
        return { items: taken, next };
    }
    if (matches(item)) {
      taken.push(item);
      size += yield* measuring(item);
    }
    last = item;
    examined += 1;
  }
  return { items: taken, next: null };
}

function fitsIntoUrl(position: string): boolean {
  return position.length <= MAX_POSITION_BYTES && encodeUtf8(position).length <= MAX_POSITION_BYTES;
}

/**
 * The next items that the caller may see. The page does not reveal whether hidden items exist: a
 * full page has a next one only if another visible item follows.
 */
export function* takeVisiblePage<T extends object>(
  items: Iterable<T | Pause>,
  selection: Selection<T> & { isVisible(item: T): boolean },
): Steps<VisiblePageOfItems<T>> {
  const { limit, positionOf, matches = () => true } = selection;
  const { isVisible, maxExamined = MAX_AUTHORIZED } = selection;
  const taken: T[] = [];
  const textOf = (item: T | undefined) =>
    item === undefined ? null : positionText(positionOf(item));
  const pageUntil = (next: T | undefined) => ({
    items: taken,
    shown: textOf(taken.at(-1)),
    next: textOf(next),
  });
  let last: T | undefined;
  let examined = 0;
  let size = 0;
  for (const item of items) {
    yield;
    if (isPause(item)) continue;
    // A page that ends with a visible item has `next` equal to `shown`, which means that more
    // visible items follow.
    if (examined >= maxExamined && last !== taken.at(-1)) return pageUntil(last);
    last = item;
    examined += 1;
    if (!matches(item) || !isVisible(item)) continue;
    if (taken.length === limit || size >= MAX_PAGE_SIZE) return pageUntil(taken.at(-1));
    taken.push(item);
    size += yield* measuring(item);
  }
  return pageUntil(undefined);
}
