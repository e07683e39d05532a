/** Reads pages of partitions at one offset, from shared rows or from their own. */

import type { Uuid } from "../../base/uuid.ts";
import type { PartitionAt } from "../model/metadata-view.ts";
import type { RowReader } from "./row-reader.ts";
import { type PartitionPage, partitionPage, partitionsOn } from "./rows/partition-page.ts";
import { KeyRanges, type PageAt, pageOfKey, type RowKey, RowKeys } from "./rows/row-key.ts";
import { findShared, type SharedPage, sharedPagesRow } from "./rows/shared-pages.ts";

/** Rows are read in slices, to bound the memory of a read. */
const PAGES_PER_SLICE = 16;

export class PageReader {
  readonly #rows: RowReader;
  /** A decision asks for one page several times in a row. */
  #last: (PageAt & { readonly content: PartitionPage | null }) | null = null;

  constructor(rows: RowReader) {
    this.#rows = rows;
  }

  /** Null when the page does not exist. */
  read(topicId: Uuid, page: number): PartitionPage | null {
    const last = this.#last;
    if (last?.topicId === topicId && last.page === page) return last.content;
    const content =
      this.shared(topicId, page) ?? this.#rows.read(RowKeys.page(topicId, page), partitionPage);
    this.#last = { topicId, page, content };
    return content;
  }

  /** The same for each of the pages, with few statements. */
  readAll(pages: readonly PageAt[]): (PartitionPage | null)[] {
    this.#rows.readAll(sharedKeysOf(pages), sharedPagesRow);
    const shared = pages.map(({ topicId, page }) => this.shared(topicId, page));
    const others = pages.filter((_, i) => shared[i] === null);
    if (others.length === 0) return shared;
    const keys = others.map(({ topicId, page }) => RowKeys.page(topicId, page));
    const own = this.#rows.readAll(keys, partitionPage);
    let next = 0;
    return shared.map((content) => content ?? own[next++] ?? null);
  }

  /** Null unless the page is in a shared row. */
  shared(topicId: Uuid, page: number): SharedPage | null {
    const key = RowKeys.sharedPages(topicId, page);
    return key === null ? null : findShared(this.#rows.read(key, sharedPagesRow), topicId);
  }

  /** The partitions of a topic, by index. */
  *partitions(topicId: Uuid): Iterable<PartitionAt> {
    const shared = this.shared(topicId, 0);
    if (shared !== null) {
      yield* partitionsOn(shared, topicId, 0);
      return;
    }
    for (const { key, value } of this.#rows.scan(KeyRanges.pagesOf(topicId), PAGES_PER_SLICE)) {
      yield* partitionsOn(partitionPage.decode(value), topicId, pageOfKey(key).page);
    }
  }
}

/** The distinct shared rows that may have these pages. */
export function sharedKeysOf(pages: readonly PageAt[]): RowKey[] {
  const keys = new Set<RowKey>();
  for (const { topicId, page } of pages) {
    const key = RowKeys.sharedPages(topicId, page);
    if (key !== null) keys.add(key);
  }
  return [...keys];
}
