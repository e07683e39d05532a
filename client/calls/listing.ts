/**
 * A paginated list. It can be consumed by item, by page, or as a whole; pages are requested as they
 * are needed.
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

  /** The first page. Lists without pagination have no other one. */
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

  async all(): Promise<L["data"][number][]> {
    const items: L["data"][number][] = [];
    for await (const item of this) items.push(item);
    return items;
  }
}

/**
 * The page token in a link. The rest of the link is ignored: a response must not redirect the
 * client's access token.
 */
function pageTokenOf(next: string | null): string | undefined {
  if (next === null) return undefined;
  return new URL(next, "http://any").searchParams.get("page_token") ?? undefined;
}
