/** Splits long lists into pages. The work for one page is bounded, however long the list is. */

import { encodeUtf8 } from "../../../../base/byte-writer.ts";
import { isPause, type Pause, type Steps } from "../../../../base/steps.ts";
import { MAX_PAGE_SIZE, measuring } from "../../../../state/model/text-size.ts";
import type { NextPage, VisiblePage } from "../../../call-data/read-result.ts";
import { type PositionParts, positionText } from "./page-position.ts";

/** The items that one page examines when the caller may see the whole list. */
const MAX_EXAMINED = 20_000;
/**
 * The lower limit for lists that are filtered by permission. With many ACLs, a check takes about 50
 * µs.
 */
const MAX_AUTHORIZED = 1000;
/**
 * A position goes into a page token, and thus into a URL of at most 8 KiB. Few names are this long.
 */
const MAX_POSITION_BYTES = 2048;
/**
 * If the last item's position is too long, the page grows by up to this many items to end on a
 * shorter one.
 */
const MAX_EXCESS = 1000;
/** The size beyond which a page stops growing for that purpose. */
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
 * Takes the next page of matching items. It can have fewer than `limit` items if many do not match
 * or they are large, and more if that is needed for its position to fit into a URL.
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
    // Stop early only on an item that we did not take. Otherwise `next` would equal `shown`, which
    // promises that more visible items follow.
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
