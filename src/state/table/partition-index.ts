/** Searches an index of pages, by broker or by mark, for partitions in the order of topic id and partition index. */

import { growingGroups } from "../../base/growing-groups.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { PartitionAt, PartitionPosition, PartitionState } from "../model/metadata-view.ts";
import { PageReader } from "./page-reader.ts";
import type { RowReader } from "./row-reader.ts";
import { firstPagesRow, topicIdsIn } from "./rows/first-pages.ts";
import { PARTITIONS_PER_PAGE, pageOf } from "./rows/partition-page.ts";
import {
  ID_GROUP_CHARS,
  KEYS_END,
  type KeyRange,
  KeyRanges,
  type PageAt,
  type PageIndex,
  pageOfIndexKey,
  RowKeys,
} from "./rows/row-key.ts";

/** Each row leads to up to 32 topics or 128 partitions. */
const ROWS_PER_SLICE = 8;

/** One pass over an index, from a position on. */
export class PartitionSearch {
  readonly #rows: RowReader;
  readonly #from: PartitionPosition;
  readonly #matches: (partition: PartitionState) => boolean;
  readonly #range: KeyRange;
  /** Topics of the last list whose first page is not yielded yet: a list precedes the further pages of its topics. */
  #listed: Uuid[] = [];

  constructor(
    rows: RowReader,
    index: PageIndex,
    from: PartitionPosition,
    matches: (partition: PartitionState) => boolean,
  ) {
    this.#rows = rows;
    this.#from = from;
    this.#matches = matches;
    const { end } = KeyRanges.pageIndex(index);
    const listKey = RowKeys.firstPages(index, from.topicId);
    if (from.topicId.length <= ID_GROUP_CHARS) {
      this.#range = { start: listKey, end };
      return;
    }
    const page = pageOf(from.partitionIndex);
    this.#range = { start: RowKeys.furtherPage(index, from.topicId, page), end };
    const list = rows.read(listKey, firstPagesRow);
    const isAhead = (id: Uuid): boolean => (page === 0 ? id >= from.topicId : id > from.topicId);
    if (list !== null) this.#listed = topicIdsIn(list, listKey).filter(isAhead);
  }

  /** The matching partitions. */
  partitions(): Iterable<PartitionAt> {
    return this.#partitionsIn(this.#range, KEYS_END);
  }

  /** The same, with the position that the search has reached after each window of the index. */
  *withPositions(): Iterable<PartitionAt | PartitionPosition> {
    for (const window of this.#rows.windows(this.#range)) {
      const next = window.end < this.#range.end ? pageOfIndexKey(window.end) : null;
      yield* this.#partitionsIn(window, next?.topicId ?? KEYS_END);
      if (next !== null)
        yield { topicId: next.topicId, partitionIndex: next.page * PARTITIONS_PER_PAGE };
    }
  }

  *#partitionsIn(range: KeyRange, lastTopicId: Uuid): Iterable<PartitionAt> {
    const from = this.#from;
    const pages = new PageReader(this.#rows);
    for (const group of growingGroups(this.#pagesIn(range, lastTopicId))) {
      const contents = pages.readAll(group);
      let next = 0;
      for (const { topicId, page } of group) {
        const firstIndex = topicId === from.topicId ? from.partitionIndex : 0;
        let partitionIndex = page * PARTITIONS_PER_PAGE;
        for (const partition of contents[next++]?.partitions ?? []) {
          const isFound = partition !== null && partitionIndex >= firstIndex;
          if (isFound && this.#matches(partition)) yield { topicId, partitionIndex, partition };
          partitionIndex += 1;
        }
      }
    }
  }

  *#pagesIn(range: KeyRange, lastTopicId: Uuid): Iterable<PageAt> {
    for (const { key, value } of this.#rows.scan(range, ROWS_PER_SLICE)) {
      const at = pageOfIndexKey(key);
      yield* this.#takeListed(at.topicId);
      if (at.page > 0) yield at;
      else this.#listed = topicIdsIn(firstPagesRow.decode(value), key);
    }
    yield* this.#takeListed(lastTopicId);
  }

  #takeListed(lastTopicId: Uuid): PageAt[] {
    const count = this.#listed.findLastIndex((topicId) => topicId <= lastTopicId) + 1;
    return this.#listed.splice(0, count).map((topicId) => ({ topicId, page: 0 }));
  }
}
