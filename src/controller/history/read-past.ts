/** Executes the reads that look at more than one state: history, diff, timeline, elections and voter sets. */

import { mapSteps, type Steps } from "../../base/steps.ts";
import { readRecords } from "../../protocol/record-batch.ts";
import type { MetadataRead, Page, PastRead, ReadOf } from "../api/api.ts";
import type { ReadResult } from "../api/read-result.ts";
import { leaderChangeIn } from "../quorum/election-history.ts";
import { PositionReader } from "../reads/page-position.ts";
import { takePage } from "../reads/paging.ts";
import { causeOf } from "../reads/record-json.ts";
import type { Past } from "./past.ts";
import { readDiff } from "./read-diff.ts";
import { readHistory } from "./read-history.ts";
import { readLogBatch, readTimeline } from "./read-timeline.ts";

const READERS: {
  readonly [W in PastRead["what"]]: (past: Past, read: ReadOf<W>) => Steps<ReadResult>;
} = {
  history: readHistory,
  diff: readDiff,
  "log-batch": readLogBatch,
  timeline: readTimeline,
  elections: readElections,
  "voter-sets": readVoterSets,
};

export function isPastRead(read: MetadataRead): read is PastRead {
  return Object.hasOwn(READERS, read.what);
}

/** Throws an InvalidPositionError or an UnreadableOffsetError. */
export function readPast(past: Past, read: PastRead): Steps<ReadResult> {
  return READERS[read.what](past, read as never);
}

/** Where a page of a list that goes back in the log ends, exclusive. */
function endOffsetOf(past: Past, { after }: Page): number {
  const endOffset = past.offset + 1;
  return after === null ? endOffset : Math.min(new PositionReader(after).offset(), endOffset);
}

function* readVoterSets(past: Past, { page }: ReadOf<"voter-sets">): Steps<ReadResult> {
  const { items, next } = yield* takePage(past.voterSets(endOffsetOf(past, page)), {
    limit: page.limit,
    positionOf: ({ batch, offset }) => [batch?.baseOffset ?? offset],
  });
  const sets = [];
  for (const stored of items) sets.push(yield* past.describeVoterSet(stored));
  return { what: "voter-sets", sets, logStartOffset: past.logStartOffset, next };
}

function* readElections(past: Past, { page }: ReadOf<"elections">): Steps<ReadResult> {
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
  return { what: "elections", elections: elections.flat(), next };
}
