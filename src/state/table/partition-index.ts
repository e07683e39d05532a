/** Reads the indexes of partitions: pages by topic id and page number. */

import type { Uuid } from "../../base/uuid.ts";
import type { PartitionAt, PartitionMark, PartitionPosition } from "../model/metadata-view.ts";
import { firstPagesRow, topicIdsIn } from "./rows/first-pages.ts";
import { PARTITIONS_PER_PAGE, pageOf } from "./rows/partition-page.ts";
import {
  isFirstPagesKey,
  type KeyRange,
  KeyRanges,
  type PageAt,
  pageOfIndexKey,
  type RowKey,
  RowKeys,
} from "./rows/row-key.ts";
import type { Row } from "./versioned-store.ts";

/** The keys of the index by mark, from the page of a partition on. */
export function markedRange(mark: PartitionMark, from: PartitionPosition): KeyRange {
  const all = KeyRanges.markedPages(mark);
  if (from.topicId === "") return all;
  return {
    start: RowKeys.markedPage(mark, from.topicId, pageOf(from.partitionIndex)),
    end: all.end,
  };
}

/** The pages in rows of the index by mark. */
export function* markedPages(rows: Iterable<Row>): Iterable<PageAt> {
  for (const { key } of rows) yield pageOfIndexKey(key);
}

/** The first partition of the page in a key of the index by mark. */
export function firstPositionOf(key: RowKey): PartitionPosition {
  const { topicId, page } = pageOfIndexKey(key);
  return { topicId, partitionIndex: page * PARTITIONS_PER_PAGE };
}

/** The pages in rows of the index by broker, from that of a partition on. */
export function* pagesOfBroker(rows: Iterable<Row>, from: PartitionPosition): Iterable<PageAt> {
  for (const at of mergedPages(rows)) if (isFrom(from, at)) yield at;
}

/** Omits the partitions before a position. `partitions` begins with the page of that position. */
export function* partitionsFrom(
  { topicId, partitionIndex }: PartitionPosition,
  partitions: Iterable<PartitionAt>,
): Iterable<PartitionAt> {
  for (const at of partitions) {
    if (at.topicId !== topicId || at.partitionIndex >= partitionIndex) yield at;
  }
}

function isFrom({ topicId, partitionIndex }: PartitionPosition, at: PageAt): boolean {
  return at.topicId > topicId || (at.topicId === topicId && at.page >= pageOf(partitionIndex));
}

/** Merges the lists of first pages with the rows of further pages: a list precedes the further pages of its topics. */
function* mergedPages(rows: Iterable<Row>): Iterable<PageAt> {
  let first: readonly Uuid[] = [];
  let yielded = 0;
  for (const { key, value } of rows) {
    const further = isFirstPagesKey(key) ? null : pageOfIndexKey(key);
    for (; yielded < first.length; yielded++) {
      const topicId = first[yielded] ?? "";
      if (further !== null && topicId > further.topicId) break;
      yield { topicId, page: 0 };
    }
    if (further !== null) {
      yield further;
      continue;
    }
    first = topicIdsIn(firstPagesRow.decode(value), key);
    yielded = 0;
  }
  for (const topicId of first.slice(yielded)) yield { topicId, page: 0 };
}
