/** Reads and changes pages of partitions for a batch. Moves a page between a shared row and its own when its size changes. */

import type { Uuid } from "../../base/uuid.ts";
import { sharedKeysOf } from "./page-reader.ts";
import type { RowEdits } from "./row-edits.ts";
import { type PartitionPage, partitionPage } from "./rows/partition-page.ts";
import { KeyRanges, type PageAt, pageOfKey, type RowKey, RowKeys } from "./rows/row-key.ts";
import { findShared, isSharable, type SharedPage, sharedPagesRow } from "./rows/shared-pages.ts";

export class PageEdits {
  readonly #edits: RowEdits;

  constructor(edits: RowEdits) {
    this.#edits = edits;
  }

  /** Reads pages that will be needed, which is faster than one by one. */
  prefetch(pages: readonly PageAt[]): void {
    this.#edits.prefetch(sharedKeysOf(pages));
    const others = pages.filter(({ topicId, page }) => this.#shared(topicId, page) === null);
    this.#edits.prefetch(new Set(others.map(({ topicId, page }) => RowKeys.page(topicId, page))));
  }

  get(topicId: Uuid, page: number): PartitionPage | null {
    return (
      this.#shared(topicId, page) ?? this.#edits.get(RowKeys.page(topicId, page), partitionPage)
    );
  }

  /** True when this batch has written or read the page, and it exists. Reads nothing. */
  has(topicId: Uuid, page: number): boolean {
    if (this.#edits.has(RowKeys.page(topicId, page))) return true;
    const key = RowKeys.sharedPages(topicId, page);
    return key !== null && this.#edits.has(key) && this.#shared(topicId, page) !== null;
  }

  /** The numbers of the pages of a topic, unordered. */
  pagesOf(topicId: Uuid): number[] {
    if (this.#shared(topicId, 0) !== null) return [0];
    return this.#edits.keys(KeyRanges.pagesOf(topicId)).map((key) => pageOfKey(key).page);
  }

  /** Writes a page. `exists` says whether `get` would find it. */
  set(at: PageAt, content: PartitionPage, exists: boolean): void {
    const { topicId, page } = at;
    const key = RowKeys.sharedPages(topicId, page);
    if (key === null || !isSharable(content)) {
      if (key !== null && exists) this.#removeShared(key, topicId);
      this.#edits.set(RowKeys.page(topicId, page), partitionPage, content);
      return;
    }
    const { topic, partitions } = content;
    const entry = { topicId, offset: this.#edits.offset, topic, partitions };
    const pages = this.#edits.get(key, sharedPagesRow) ?? [];
    const position = pages.findIndex((other) => other.topicId === topicId);
    if (position >= 0) {
      this.#edits.set(key, sharedPagesRow, pages.with(position, entry));
      return;
    }
    if (exists) this.#edits.remove(RowKeys.page(topicId, page), partitionPage);
    this.#edits.grow(key, sharedPagesRow, () => [...pages, entry]);
  }

  /** Deletes a page that exists. */
  remove({ topicId, page }: PageAt): void {
    const key = RowKeys.sharedPages(topicId, page);
    if (key !== null && this.#removeShared(key, topicId)) return;
    this.#edits.remove(RowKeys.page(topicId, page), partitionPage);
  }

  #shared(topicId: Uuid, page: number): SharedPage | null {
    const key = RowKeys.sharedPages(topicId, page);
    return key === null ? null : findShared(this.#edits.get(key, sharedPagesRow), topicId);
  }

  /** False when the row does not have the topic. */
  #removeShared(key: RowKey, topicId: Uuid): boolean {
    const pages = this.#edits.get(key, sharedPagesRow) ?? [];
    const others = pages.filter((other) => other.topicId !== topicId);
    if (others.length === pages.length) return false;
    this.#edits.set(key, sharedPagesRow, others.length === 0 ? null : others);
    return true;
  }
}
