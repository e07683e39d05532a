/** Removes idempotency keys that have expired, together with their stored responses. */

import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { TaskStep } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { FIRST_VERSION_WITH_ORIGIN } from "../table/rows/record-row.ts";

/** Limits the rows that one batch changes: three for each idempotency key. */
const MAX_REMOVED = 1000;
/** Limits the responses that one step stores again. */
const MAX_REDATED = 100;
const MAX_REDATED_BYTES = 262_144;

/** Removes the next batch of expired keys. Returns null if none has expired. */
export function decideRemoveExpiredIdempotencyKeys(
  view: MetadataView,
  nowMs: number,
): TaskStep | null {
  if (!hasExpiredResponse(view, nowMs)) return null;
  return { records: [removeExpiredResponsesRecord(nowMs)], atomic: true, again: true };
}

interface ExpiryLimit {
  /** The latest plausible expiration: now plus the longest retention. */
  readonly latestMs: number;
  /** How far beyond `latestMs` an expiration may be, because leaders' clocks differ a little. */
  readonly toleranceMs: number;
  readonly epochAt: (offset: number) => number;
}

/**
 * If a leader's clock was ahead, the responses that it stored would expire far too late, and count
 * against the limits until then. Each call stores some of them again, expiring at `latestMs`.
 * Returns null if there are none.
 */
export function decideLimitIdempotencyExpiry(
  view: MetadataView,
  { latestMs, toleranceMs, epochAt }: ExpiryLimit,
): TaskStep | null {
  const records: NewRecord[] = [];
  let bytes = 0;
  for (const stored of view.responsesExpiringFrom(latestMs + toleranceMs, MAX_REDATED)) {
    const { expirationTimestampMs: _, response, offset, epoch, ...change } = stored;
    const data = {
      ...change,
      offset: BigInt(offset),
      epoch: epoch ?? epochAt(offset),
      answer: response,
      expirationTimestamp: BigInt(latestMs),
    };
    records.push({ type: "rememberedAnswer", version: FIRST_VERSION_WITH_ORIGIN, data });
    bytes += response.length;
    if (bytes >= MAX_REDATED_BYTES) break;
  }
  return records.length === 0 ? null : { records, atomic: false, again: true };
}

export function hasExpiredResponse(view: MetadataView, nowMs: number): boolean {
  const dueMs = view.firstResponseExpiryMs();
  return dueMs !== null && dueMs <= nowMs;
}

export function removeExpiredResponsesRecord(nowMs: number): NewRecord {
  const data = { throughTimestamp: BigInt(nowMs), maxAnswers: MAX_REMOVED };
  return { type: "forgetAnswers", version: 0, data };
}
