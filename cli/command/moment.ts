// Parses a "moment", which is a point in the log's history given as an offset, a time or an age.

import { InvalidArgumentError } from "commander";
import type { QuorateClient } from "../../client/quorate-client.ts";

/** If neither field is set, the moment is now. */
export interface Moment {
  readonly offset?: number;
  readonly timestampMs?: number;
}

export const MOMENT_FORMS =
  "an offset, a time such as 2026-01-31T14:03Z, an age such as 10m, or now";

const UNITS_MS: Readonly<Record<string, number>> = {
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Parses one of `MOMENT_FORMS`. A time without a zone is local time. */
export function momentOf(text: string): Moment {
  if (text === "now") return {};
  const [, digits, unit = ""] = /^(\d{1,15})([smhd]?)$/.exec(text) ?? [];
  if (digits !== undefined && unit === "") return { offset: Number(digits) };
  const timestampMs = /^\d{4}-\d\d-\d\d/.test(text)
    ? Date.parse(text)
    : Date.now() - Number(digits) * (UNITS_MS[unit] ?? Number.NaN);
  if (Number.isNaN(timestampMs)) throw new InvalidArgumentError(`Expected ${MOMENT_FORMS}.`);
  return { timestampMs: Math.max(timestampMs, 0) };
}

/**
 * Returns the offset at which to read a moment's state, and a description for the user. An offset
 * inside a batch is rounded up to the batch's end, and a time before the log means the log's start.
 * Throws if the offset is outside the retained history.
 */
export async function resolveMoment(
  client: QuorateClient,
  moment: Moment,
): Promise<{ readonly offset: number; readonly text: string }> {
  const { value: batch } = await client.log.batch(moment);
  const { oldest_offset: oldest, newest_offset: newest } = batch;
  const wanted = moment.offset ?? batch.at_offset;
  const isInBatch = batch.base_offset <= wanted && wanted <= batch.last_offset;
  const offset = isInBatch ? batch.last_offset : wanted;
  if (offset < oldest || offset > newest) {
    throw new Error(`Offset ${wanted} is outside the history. Allowed: ${oldest} to ${newest}.`);
  }
  if (isInBatch) return { offset, text: `offset ${offset} (${timeText(batch.timestamp_ms)})` };
  return {
    offset,
    text: `offset ${offset} (${offset === oldest ? "the oldest state" : "before the start of the log"})`,
  };
}

/**
 * The offset of the first record at or after a moment. A time before the log stands for its start.
 */
export async function firstOffsetFrom(
  client: QuorateClient,
  { offset, timestampMs }: Moment,
): Promise<number> {
  if (offset !== undefined) return offset;
  const earlier = timestampMs === undefined ? {} : { timestampMs: Math.max(timestampMs - 1, 0) };
  const { value: batch } = await client.log.batch(earlier);
  const isBeforeLog = timestampMs !== undefined && batch.timestamp_ms >= timestampMs;
  return isBeforeLog ? batch.log_start_offset : batch.last_offset + 1;
}

export function timeText(timestampMs: number): string {
  return new Date(timestampMs).toISOString();
}
