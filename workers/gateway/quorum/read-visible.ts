/**
 * Reads a page of a list when ACLs hide some items from the caller. A controller may then return a
 * short page, so we keep reading until ours is full. The page's size and its token must not depend
 * on the hidden items. Clients can construct page tokens, and could otherwise discover what exists
 * between two positions.
 */

import type { Page } from "../../../src/controller/call-data/api.ts";
import type { VisiblePage } from "../../../src/controller/call-data/read-result.ts";
import type { RequestState } from "./request-state.ts";

interface VisibleItems<P, T> {
  readonly items: readonly T[];
  /** The position of the last item when more visible items follow; null otherwise. */
  readonly next: string | null;
  /** The controller's result if one read was enough for the page, and otherwise null. */
  readonly onlyPart: P | null;
}

/**
 * Reads until the page is full and a further visible item is known to exist, or the list ends. All
 * parts are read at one offset.
 */
export async function readVisible<P extends VisiblePage, T>(
  request: Pick<RequestState, "pinReadOffset">,
  page: Page,
  ask: (page: Page) => Promise<P>,
  itemsOf: (part: P) => readonly T[],
): Promise<VisibleItems<P, T>> {
  let part = await ask(page);
  const found = itemsOf(part);
  if (!isPartlyHidden(part)) return { items: found, next: part.next, onlyPart: part };
  request.pinReadOffset();
  const items = [...found];
  let { shown } = part;
  while (isPartlyHidden(part)) {
    const missing = page.limit - items.length;
    part = await ask({ after: part.next, limit: Math.max(missing, 1) });
    const more = itemsOf(part);
    if (missing === 0 && more.length > 0) return { items, next: shown, onlyPart: null };
    items.push(...more);
    shown = part.shown ?? shown;
  }
  return { items, next: part.next, onlyPart: null };
}

/** Whether hidden items follow the last visible one. */
function isPartlyHidden({ next, shown }: VisiblePage): boolean {
  return next !== null && next !== shown;
}
