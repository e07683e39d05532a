/**
 * A moment is the point in the log that the console shows. This file finds the moment for what the
 * user has typed, steps between moments, and formats their times.
 */

import { computed, signal } from "@preact/signals";
import type { KafkaLogBatch } from "../../client/quorate-client.ts";
import { type Moment, olderStatesText, parseMoment } from "../../client/sentences/moment.ts";
import { nowMs } from "./activity.ts";
import { clusterTimeMs } from "./clock.ts";
import { atOffset, here, isLocalTime, navigate, param } from "./location.ts";
import { api, newestOffset } from "./session.ts";

/** The batch at the offset in the URL; null while live. */
export const shownBatch = signal<KafkaLogBatch | null>(null);
/** The lowest readable offset, as of the last update of the time bar. */
export const oldestOffset = signal(0);
/** Why the last move in time failed. */
export const travelProblem = signal<string | null>(null);
/**
 * Times on this day are shown without a date. When viewing the past, it is the day of the selected
 * batch rather than today, so that a link always looks the same.
 */
export const shownDay = computed(() =>
  dateTime(shownBatch.value?.timestamp_ms ?? clusterTimeMs(nowMs.value)).slice(0, 10),
);

export function zoneName(): string {
  return isLocalTime.value ? Intl.DateTimeFormat().resolvedOptions().timeZone : "UTC";
}

/** "2026-12-25 14:03:22", in the zone that the URL selects. */
export function dateTime(timestampMs: number): string {
  const shiftMs = isLocalTime.value ? new Date(timestampMs).getTimezoneOffset() * 60_000 : 0;
  return new Date(timestampMs - shiftMs).toISOString().slice(0, 19).replace("T", " ");
}

/**
 * Reads what the user has typed, in the zone and on the day that the page shows. A time includes
 * the events that are displayed with it, so the `start` of a range lies just before them, and any
 * other moment just after them.
 */
export function momentOf(text: string, side?: "start"): Moment {
  const moment = parseMoment(text, {
    nowMs: clusterTimeMs(),
    zone: isLocalTime.value ? undefined : "UTC",
    dayMs: shownBatch.value?.timestamp_ms,
    roundsUp: side === undefined,
  });
  return side && moment.timestampMs ? { timestampMs: moment.timestampMs - 1 } : moment;
}

/** Like `nearestBatch`, but throws for an offset that the log has not reached. */
export async function findMoment(moment: Moment): Promise<KafkaLogBatch> {
  const batch = await nearestBatch(moment);
  if ((moment.offset ?? 0) <= batch.newest_offset) return batch;
  throw new RangeError(
    `Offset ${moment.offset} does not exist yet. The newest offset is ${batch.newest_offset}.`,
  );
}

/** Finds a moment's batch. Its `at_offset` is the nearest offset whose state can be read. */
export async function nearestBatch(position: Moment): Promise<KafkaLogBatch> {
  const { value: batch } = await api().log.batch(position);
  if (position.offset === undefined) return batch;
  // As in the CLI, an offset inside a batch means the end of that batch. An offset before the start
  // of the log has no known batch, so it is used as given.
  const offset = position.offset >= batch.base_offset ? batch.last_offset : position.offset;
  return {
    ...batch,
    at_offset: Math.min(Math.max(offset, batch.oldest_offset), batch.newest_offset),
  };
}

/**
 * Returns the oldest offset for which both the state and all later records are still kept. States
 * and records have separate retention limits.
 */
export function historyStart(kept: {
  readonly oldest_offset: number;
  readonly log_start_offset: number;
}): number {
  return Math.max(kept.oldest_offset, kept.log_start_offset - 1);
}

/** A sentence to follow the start of the history. It is empty unless older states can be read. */
export function olderStates(batch: KafkaLogBatch): string {
  const { oldest_offset: oldest } = batch;
  return oldest === historyStart(batch) ? "" : ` ${olderStatesText(oldest)}`;
}

let lastMove = Promise.resolve();

/**
 * Moves to the offset that `find` returns, or to the live view for undefined. Moves are queued, so
 * that each of several quick steps starts where the previous step ended.
 */
export function travel(
  find: () => Promise<number | undefined> | number | undefined,
): Promise<void> {
  lastMove = lastMove
    .then(find)
    .then((at) => {
      travelProblem.value = null;
      // The notice about the past appears at the top of the page.
      if (at !== undefined && atOffset.value === undefined) scrollTo(0, 0);
      if (at?.toString() !== param("at")) navigate(here({ at, before: undefined }));
    })
    .catch((error: Error) => {
      travelProblem.value = error.message;
    });
  return lastMove;
}

export function stepBack(): Promise<void> {
  return travel(async () => {
    const shown = shownBatch.value;
    if (shown !== null && shown.last_offset === atOffset.value)
      return Math.max(shown.base_offset - 1, shown.oldest_offset);
    const offset = Math.max(0, (atOffset.value ?? newestOffset.value) - 1);
    return (await api().log.batch({ offset })).value.at_offset;
  });
}

export function stepForward(): Promise<void> {
  return travel(async () => {
    const at = atOffset.value;
    if (at === undefined || at >= newestOffset.value) return undefined;
    return (await nearestBatch({ offset: at + 1 })).at_offset;
  });
}
