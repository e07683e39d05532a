/**
 * The numbers of topics and partitions at an offset. The controller's counter knows them for recent offsets. Otherwise they
 * are counted in parts, which the gateway adds up, so that other reads do not wait for the whole count.
 */

import type { Steps } from "../../base/steps.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import {
  type ClusterCounts,
  COUNTED_MARKS,
  ZERO_COUNTS,
} from "../../state/table/cluster-counts.ts";
import type { ReadResult } from "../api/read-result.ts";
import { type PositionParts, PositionReader } from "./page-position.ts";
import { takePage } from "./paging.ts";

const ITEMS_PER_PART = 10_000;

/** A topic or a marked partition. Its position begins with 0 for topics, else with the number of the mark from 1. */
interface Counted {
  readonly field: keyof ClusterCounts;
  readonly partitions: number;
  readonly position: PositionParts;
}

export function* readCounts(
  view: MetadataView,
  after: string | null,
  known: ClusterCounts | null,
): Steps<ReadResult> {
  if (after === null && known !== null) return { what: "counts", counts: known, next: null };
  const { items, next } = yield* takePage(countedAfter(view, after), {
    limit: ITEMS_PER_PART,
    positionOf: ({ position }) => position,
  });
  const counts = { ...ZERO_COUNTS };
  for (const { field, partitions } of items) {
    counts[field] += 1;
    counts.partitions += partitions;
  }
  return { what: "counts", counts, next };
}

function* countedAfter(view: MetadataView, after: string | null): Iterable<Counted | null> {
  const start = new PositionReader(after ?? '[0,""]');
  const first = start.number();
  for (const topic of first === 0 ? view.searchTopics(start.text()) : []) {
    yield topic && { field: "topics", partitions: topic.partitionCount, position: [0, topic.name] };
  }
  for (const [index, [field, mark]] of COUNTED_MARKS.entries()) {
    const section = index + 1;
    if (section < first) continue;
    const from =
      section === first ? { topicId: start.uuid(), partitionIndex: start.number() } : undefined;
    for (const at of view.searchMarked(mark, from)) {
      const position = [section, at.topicId, at.partitionIndex + 1];
      yield "partition" in at ? { field, partitions: 0, position } : null;
    }
  }
}
