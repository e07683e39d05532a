/** Adds pages to the indexes by broker and by mark, and removes them. */

import { present } from "../../base/assert.ts";
import type { Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { PartitionMark } from "../model/metadata-view.ts";
import type { RowEdits } from "./row-edits.ts";
import { appendTopics, firstPagesRow, removeTopics } from "./rows/first-pages.ts";
import {
  ID_GROUP_CHARS,
  isFirstPagesKey,
  type PageAt,
  type PageIndex,
  PageIndexes,
  type RowKey,
  RowKeys,
} from "./rows/row-key.ts";
import { indexRow } from "./rows/small-rows.ts";

type Marks = readonly PartitionMark[];
type ListChanges = Map<PartitionMark, { readonly added: Uuid[]; readonly removed: Uuid[] }>;

export class IndexEdits {
  readonly #edits: RowEdits;
  /** By the common prefix of the topic ids. A failed broker changes most entries of a list, which is then copied only once. */
  #pending: Map<string, ListChanges> | null = null;

  constructor(edits: RowEdits) {
    this.#edits = edits;
  }

  /** True when `flushing` has work to do. */
  get hasPendingMarks(): boolean {
    return this.#pending !== null;
  }

  add(index: PageIndex, { topicId, page }: PageAt): void {
    if (page > 0) this.#edits.set(RowKeys.furtherPage(index, topicId, page), indexRow, true);
    else this.#addToList(RowKeys.firstPages(index, topicId), [topicId]);
  }

  remove(index: PageIndex, { topicId, page }: PageAt): void {
    if (page > 0) this.#edits.remove(RowKeys.furtherPage(index, topicId, page), indexRow);
    else this.#removeFromList(RowKeys.firstPages(index, topicId), [topicId]);
  }

  /** Replaces the marks of a page. Call it once for a page, and then `flushing`. */
  changeMarks(at: PageAt, before: Marks, after: Marks): void {
    if (before.length === 0 && after.length === 0) return;
    const lists = at.page === 0 ? this.#listsOf(at.topicId) : null;
    const added = new Set(after);
    for (const mark of before) {
      if (added.delete(mark)) continue;
      if (lists === null) this.remove(PageIndexes.ofMark(mark), at);
      else changesOf(lists, mark).removed.push(at.topicId);
    }
    for (const mark of added) {
      if (lists === null) this.add(PageIndexes.ofMark(mark), at);
      else changesOf(lists, mark).added.push(at.topicId);
    }
  }

  /** Moves the changed marks of first pages to the edits. */
  *flushing(): Steps<void> {
    for (const [group, lists] of this.#pending ?? []) {
      const changes = Array.from(lists, ([mark, { added, removed }]) => {
        return { key: RowKeys.firstPages(PageIndexes.ofMark(mark), group), added, removed };
      });
      this.#edits.prefetch(changes.map(({ key }) => key));
      for (const { key, added, removed } of changes) {
        if (removed.length > 0) this.#removeFromList(key, removed);
        if (added.length > 0) this.#addToList(key, added);
      }
      yield;
    }
    this.#pending = null;
  }

  #listsOf(topicId: Uuid): ListChanges {
    this.#pending ??= new Map();
    const group = topicId.slice(0, ID_GROUP_CHARS);
    const lists: ListChanges = this.#pending.get(group) ?? new Map();
    if (lists.size === 0) this.#pending.set(group, lists);
    return lists;
  }

  #addToList(key: RowKey, topicIds: readonly Uuid[]): void {
    const longer = (list: Uint8Array | null) => appendTopics(list, topicIds, this.#edits.offset);
    if (isFirstPagesKey(key)) this.#edits.grow(key, firstPagesRow, longer);
    else this.#edits.set(key, firstPagesRow, longer(this.#edits.get(key, firstPagesRow)));
  }

  #removeFromList(key: RowKey, topicIds: readonly Uuid[]): void {
    const list = present(this.#edits.get(key, firstPagesRow), `Cannot read ${key}: unknown`);
    this.#edits.set(key, firstPagesRow, removeTopics(list, topicIds));
  }
}

function changesOf(lists: ListChanges, mark: PartitionMark) {
  let changes = lists.get(mark);
  if (changes === undefined) {
    changes = { added: [], removed: [] };
    lists.set(mark, changes);
  }
  return changes;
}
