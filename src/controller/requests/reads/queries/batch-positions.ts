/**
 * Looks up the offsets and the timestamp of a committed batch. The log has to load and verify a
 * whole batch to return its header, so we cache the answer for large batches. Committed batches
 * never change.
 */

import type { Batch } from "../../../../protocol/record-batch.ts";
import type { BatchPosition } from "../../../call-data/log-record.ts";
import type { ApplyingLog } from "../../../engine/metadata/applying-log.ts";

const MIN_CACHED_BYTES = 32_768;
const MAX_CACHED_BATCHES = 256;

type Log = Pick<ApplyingLog, "startOffset" | "batchAt">;

const caches = new WeakMap<Log, readonly BatchPosition[]>();

/**
 * The batch that contains a committed offset; null outside the log. `load` reads it if it is not
 * cached.
 */
export function positionAt(
  log: Log,
  offset: number,
  load = () => log.batchAt(offset),
): BatchPosition | null {
  if (offset < log.startOffset) return null;
  const cached = caches.get(log) ?? [];
  const known = cached.find((one) => one.baseOffset <= offset && offset <= one.lastOffset);
  if (known !== undefined) return known;
  const batch = load();
  if (batch === null) return null;
  const position = positionOf(batch);
  if (batch.bytes.length >= MIN_CACHED_BYTES)
    caches.set(log, [position, ...cached].slice(0, MAX_CACHED_BATCHES));
  return position;
}

export function positionOf(batch: Batch): BatchPosition {
  const { baseOffset, lastOffset, leaderEpoch: epoch, timestampMs } = batch;
  return { baseOffset, lastOffset, epoch, timestampMs };
}
