/** Reads the elections and the voter sets in the log. */

import { mapSteps } from "../../../../../base/steps.ts";
import { readRecords } from "../../../../../protocol/record-batch.ts";
import { PAGE, type Page } from "../../../../call-data/api.ts";
import type { ElectionDetails } from "../../../../call-data/read-result.ts";
import { leaderChangeIn } from "../../../../quorum/election-history.ts";
import { PositionReader } from "../page-position.ts";
import { takePage } from "../paging.ts";
import { describeCluster } from "../read-permissions.ts";
import { causeOf } from "../record-json.ts";
import { type Past, pastRead } from "./past.ts";

export const quorumHistoryReads = {
  elections: pastRead({
    input: { page: PAGE },
    permission: describeCluster,
    *run(past, { page }) {
      const { items, next } = yield* takePage(past.controlBatches(endOffsetOf(past, page)), {
        limit: page.limit,
        positionOf: ({ baseOffset }) => [baseOffset],
      });
      const elections = yield* mapSteps(items, (batch) => {
        const change = leaderChangeIn(batch);
        if (change === null) return [];
        // The first batch of an active controller has the cause of its election.
        const first = past.batch(batch.lastOffset + 1);
        return {
          leaderId: change.leaderId,
          epoch: batch.leaderEpoch,
          offset: batch.baseOffset,
          timestampMs: batch.timestampMs,
          voterIds: change.voters.map(({ voterId }) => voterId),
          grantingVoterIds: change.grantingVoters.map(({ voterId }) => voterId),
          cause: first === null ? undefined : causeOf(first, readRecords(first)),
        };
      });
      return { elections: elections.flat() satisfies ElectionDetails[], next };
    },
  }),
  "voter-sets": pastRead({
    input: { page: PAGE },
    permission: describeCluster,
    *run(past, { page }) {
      const { items, next } = yield* takePage(past.voterSets(endOffsetOf(past, page)), {
        limit: page.limit,
        positionOf: ({ batch, offset }) => [batch?.baseOffset ?? offset],
      });
      const sets = [];
      for (const stored of items) sets.push(yield* past.describeVoterSet(stored));
      return { sets, logStartOffset: past.logStartOffset, next };
    },
  }),
};

/** The exclusive end offset for the next page. These lists run backwards through the log. */
function endOffsetOf(past: Past, { after }: Page): number {
  const endOffset = past.offset + 1;
  if (after === null) return endOffset;
  return Math.min(past.requireNotLost(new PositionReader(after).offset()), endOffset);
}
