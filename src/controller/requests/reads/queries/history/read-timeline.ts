/** Finds batches of the log by offset and by time, and samples the log for a timeline. */

import * as v from "valibot";
import type { Steps } from "../../../../../base/steps.ts";
import { integer, natural } from "../../../../../limits/call-input.ts";
import type { BatchPosition } from "../../../../call-data/log-record.ts";
import { readAllMetadata } from "../read-permissions.ts";
import { type Past, pastRead } from "./past.ts";

/** A sample costs the read of a whole batch, which can have more than a megabyte. */
const MAX_SAMPLED_BYTES = 8_000_000;

export const timelineReads = {
  "log-batch": pastRead({
    input: {
      /** Null stands for the newest offset. */
      offset: v.nullable(natural),
      timestampMs: v.nullable(natural),
    },
    permission: readAllMetadata,
    *run(past, read) {
      const wanted =
        read.timestampMs === null
          ? past.requireNotLost(read.offset ?? past.offset)
          : yield* lastOffsetUntil(past, read.timestampMs);
      const batch = nearestBatch(past, wanted);
      const retained = past.retained();
      // Round down to the end of a batch. Before the log's start there are no batches to round to,
      // and any retained offset can be read.
      const complete =
        wanted >= batch.lastOffset ? batch.lastOffset : Math.min(wanted, batch.baseOffset - 1);
      const atOffset = Math.max(complete, retained.oldestOffset);
      return { batch, atOffset, retained, startTimes: past.startTimes(retained) };
    },
  }),
  timeline: pastRead({
    input: { fromOffset: natural, toOffset: v.nullable(natural), samples: integer(2, 1000) },
    permission: readAllMetadata,
    *run(past, read) {
      const first = Math.max(read.fromOffset, past.logStartOffset);
      const last = Math.min(read.toOffset ?? past.offset, past.offset);
      const batches: BatchPosition[] = [];
      for (const index of first <= last ? coarseToFine(read.samples) : []) {
        if (past.bytesRead > MAX_SAMPLED_BYTES) break;
        const offset = first + Math.round(((last - first) * index) / (read.samples - 1));
        if (batches.some((known) => known.baseOffset <= offset && offset <= known.lastOffset))
          continue;
        const batch = past.position(offset);
        if (batch !== null) batches.push(batch);
        yield;
      }
      batches.sort((a, b) => a.baseOffset - b.baseOffset);
      return { batches, retained: past.retained() };
    },
  }),
};

function nearestBatch(past: Past, offset: number): BatchPosition {
  const batch = past.position(Math.max(Math.min(offset, past.offset), past.logStartOffset));
  return batch ?? past.lastCleanedRecord();
}

/**
 * Finds the last offset whose timestamp is at most `timestampMs`. Timestamps can jump back when the
 * leader changes, so one binary search is not enough. Each leader begins with a control batch, so
 * we search between control batches, newest first.
 */
function* lastOffsetUntil(past: Past, timestampMs: number): Steps<number> {
  let endOffset = past.offset + 1;
  let endMs = nearestBatch(past, past.offset).timestampMs;
  if (endMs <= timestampMs) return past.offset;
  for (const first of past.controlBatches(endOffset)) {
    // A leader may correct its clock right after its first batch, whose timestamp is then too late
    // to rule out this epoch.
    if (first.timestampMs <= timestampMs || first.timestampMs > endMs) {
      const found = yield* search(past, timestampMs, first.lastOffset + 1, endOffset);
      if (found > first.lastOffset || first.timestampMs <= timestampMs) return found;
    }
    endOffset = first.baseOffset;
    endMs = first.timestampMs;
    yield;
  }
  return yield* search(past, timestampMs, past.logStartOffset, endOffset);
}

/**
 * A binary search among offsets whose timestamps do not decrease; `fromOffset - 1` if all are
 * later.
 */
function* search(
  past: Past,
  timestampMs: number,
  fromOffset: number,
  endOffset: number,
): Steps<number> {
  let low = fromOffset;
  let high = endOffset;
  while (Math.max(low, past.logStartOffset) < high) {
    const batch = nearestBatch(past, Math.floor((low + high) / 2));
    if (batch.timestampMs <= timestampMs) low = batch.lastOffset + 1;
    else high = batch.baseOffset;
    yield;
  }
  return low - 1;
}

/** Orders the numbers below `count` so that, wherever we stop, the samples span the whole range. */
function coarseToFine(count: number): Set<number> {
  const order = new Set([0, count - 1]);
  for (let stride = 2 ** Math.floor(Math.log2(count)); stride >= 1; stride /= 2) {
    for (let index = stride; index < count; index += stride) order.add(index);
  }
  return order;
}
