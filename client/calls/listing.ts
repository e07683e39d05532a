/**
 * A paginated list, which you can read by item, by page or all at once. Pages are requested only
 * when they are needed, so errors are thrown while you read the list, not when you create it.
 */

import type { ApiResponse } from "../http/api-response.ts";
import { QuorateError } from "../http/quorate-error.ts";

/** The part of a page that does not depend on the kind of list. */
interface Page {
  readonly data: readonly unknown[];
  /** `next` is the link to the next page; null on the last page. */
  readonly metadata: { readonly next: string | null };
}

export class Listing<L extends Page> implements AsyncIterable<L["data"][number]> {
  readonly #readPage: (pageToken: string | undefined) => Promise<ApiResponse<L>>;

  constructor(readPage: (pageToken: string | undefined) => Promise<ApiResponse<L>>) {
    this.#readPage = readPage;
  }

  /** Reads the first page. For an endpoint without pagination, that is the whole list. */
  first(): Promise<ApiResponse<L>> {
    return this.#readPage(undefined);
  }

  /** All pages. Without `atOffset`, each page can be from a different offset. */
  async *pages(): AsyncGenerator<ApiResponse<L>, void, undefined> {
    let pageToken: string | undefined;
    do {
      const page = await this.#readPage(pageToken);
      yield page;
      const next = pageTokenOf(page.value.metadata.next);
      if (next !== undefined && next === pageToken) {
        throw new QuorateError("Cannot list: a page links to itself as the next one.", {
          status: null,
          errorCode: null,
        });
      }
      pageToken = next;
    } while (pageToken !== undefined);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<L["data"][number], void, undefined> {
    for await (const { value } of this.pages()) yield* value.data as readonly L["data"][number][];
  }

  /** Reads every page, and returns all the items. */
  async all(): Promise<L["data"][number][]> {
    const items: L["data"][number][] = [];
    for await (const item of this) items.push(item);
    return items;
  }
}

/**
 * Extracts the page token from a link. We never follow the link itself, because it could send the
 * client's access token to another server.
 */
function pageTokenOf(next: string | null): string | undefined {
  if (next === null) return undefined;
  return new URL(next, "http://any").searchParams.get("page_token") ?? undefined;
}
