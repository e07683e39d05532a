/**
 * The numbers of topics and partitions at an offset. The controller's counter knows them for recent
 * offsets. Otherwise topics are counted in parts, which the gateway adds up, so that other reads do
 * not wait for the whole count.
 */

import * as v from "valibot";
import { type ClusterCounts, ZERO_COUNTS } from "../../../../state/table/cluster-counts.ts";
import { PositionReader } from "./page-position.ts";
import { takePage } from "./paging.ts";
import { metadataRead } from "./read-entry.ts";
import { describeCluster } from "./read-permissions.ts";

/** Small, because a client that accepts partial counts waits only for this part. */
const TOPICS_IN_FIRST_PART = 250;
const TOPICS_PER_PART = 10_000;

export const countReads = {
  counts: metadataRead({
    input: { after: v.nullable(v.string()) },
    permission: describeCluster,
    *run(view, { after }, context) {
      const known = context.counts();
      if (after === null && known !== null) return { counts: known, next: null };
      const afterName = after === null ? "" : new PositionReader(after).text();
      const { items, next } = yield* takePage(view.searchTopics(afterName), {
        limit: after === null ? TOPICS_IN_FIRST_PART : TOPICS_PER_PART,
        positionOf: ({ name }) => [name],
      });
      const counts: ClusterCounts = {
        ...(after === null ? view.markedCounts() : ZERO_COUNTS),
        topics: items.length,
        partitions: items.reduce((sum, { partitionCount }) => sum + partitionCount, 0),
      };
      return { counts, next };
    },
  }),
};
