// Finds the point in the log's history that a command is given as an offset, a time or an age.

import { InvalidArgumentError } from "commander";
import { messageOf } from "../../client/http/quorate-error.ts";
import type { KafkaLogBatch, QuorateClient } from "../../client/quorate-client.ts";
import { type Moment, olderStatesText, parseMoment } from "../../client/sentences/moment.ts";
import { clusterTimeMs } from "./cluster-clock.ts";
import { usageError } from "./exit-status.ts";

// biome-ignore lint/performance/noBarrelFile: the commands get everything about moments from here.
export { MOMENT_FORMS, type Moment } from "../../client/sentences/moment.ts";

/** Checks the form of a command's argument. Its meaning depends on the cluster's clock. */
export function momentTextOf(text: string): string {
  try {
    parseMoment(text, { nowMs: Number.POSITIVE_INFINITY, dayMs: Date.now() });
    return text;
  } catch (error) {
    throw new InvalidArgumentError(messageOf(error));
  }
}

/** A time without a zone is local time, as in the log of `npm start`. */
export async function momentOf(client: QuorateClient, text: string): Promise<Moment> {
  // Any response tells the cluster's time.
  await client.log.batch();
  try {
    return parseMoment(text, { nowMs: clusterTimeMs() });
  } catch (error) {
    throw usageError(messageOf(error));
  }
}

interface ResolvedMoment {
  /** The offset at which to read the moment's state. */
  readonly offset: number;
  /** Describes that offset to the user. */
  readonly text: string;
  /** Says where the history begins if the moment is older. The command must print it. */
  readonly notes: readonly string[];
}

/**
 * Finds the state of a moment. An offset inside a batch is rounded up to the batch's end, and a
 * time before the history means its start. Throws if the offset is outside the retained history.
 */
export async function resolveMoment(
  client: QuorateClient,
  moment: Moment,
): Promise<ResolvedMoment> {
  const { value: batch } = await client.log.batch(moment);
  const { oldest_offset: oldest, newest_offset: newest } = batch;
  const wanted = moment.offset ?? batch.at_offset;
  const isInBatch = batch.base_offset <= wanted && wanted <= batch.last_offset;
  const offset = isInBatch ? batch.last_offset : wanted;
  if (offset < oldest || offset > newest) {
    throw new Error(`Offset ${wanted} is outside the history. Allowed: ${oldest} to ${newest}.`);
  }
  const { history_start_timestamp_ms: startMs } = batch;
  const isTooOld = startMs !== null && (moment.timestampMs ?? startMs) < startMs;
  const older = oldest < offset ? olderStatesText(oldest) : undefined;
  const notes = isTooOld ? [historyStartNote(offset, startMs, older)] : [];
  if (isInBatch)
    return { offset, notes, text: `offset ${offset} (${timeText(batch.timestamp_ms)})` };
  return {
    offset,
    notes,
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

/**
 * Says where the log begins, if it no longer has all changes since a moment. Without a moment, the
 * user has asked for all changes since the cluster was created.
 */
export async function logStartNotes(client: QuorateClient, from?: Moment): Promise<string[]> {
  // An offset that is no longer in the log is refused when it is read.
  if (from !== undefined && from.timestampMs === undefined) return [];
  const { value: batch } = await client.log.batch();
  const { log_start_offset: offset, log_start_timestamp_ms: startMs } = batch;
  const isComplete = startMs === null || (from?.timestampMs ?? startMs) > startMs;
  return isComplete ? [] : [historyStartNote(offset, startMs)];
}

/** Says that the changes up to an offset are gone, with its time if the log still tells it. */
export async function notRetainedText(client: QuorateClient, lastOffset: number): Promise<string> {
  const { value: batch } = await client.log.batch({ offset: Math.max(lastOffset, 0) });
  const timeMs = timestampMsAt(batch, lastOffset);
  const start = timeMs === null ? "" : ` The history begins at ${timeText(timeMs)}.`;
  return `Changes up to offset ${lastOffset} are not retained.${start}`;
}

function timestampMsAt(batch: KafkaLogBatch, offset: number): number | null {
  if (offset >= batch.log_start_offset) return batch.timestamp_ms;
  return offset === batch.log_start_offset - 1 ? batch.log_start_timestamp_ms : null;
}

function historyStartNote(
  offset: number,
  timestampMs: number,
  older = "Older changes are not retained.",
): string {
  return `The history begins at ${timeText(timestampMs)} (offset ${offset}). ${older}`;
}

export function timeText(timestampMs: number): string {
  return new Date(timestampMs).toISOString();
}
