/** The ids of the events of watches and feeds: an offset, and the time of its batch, which tells one log from another. */

import { badRequest } from "../http/kafka-error.ts";

const EVENT_ID = /^(0|[1-9]\d{0,14})(?:-(\d{1,15}))?$/;

/** Where a stream continues. */
export interface StreamPosition {
  /** The next offset. */
  readonly offset: number;
  /** The time of the batch with the previous offset; null if it is unknown. */
  readonly timestampMs: number | null;
}

export function eventId(lastOffset: number, timestampMs: number | null): string {
  return timestampMs === null || timestampMs < 0 ? `${lastOffset}` : `${lastOffset}-${timestampMs}`;
}

/** The position after an event id; null for an empty one, which browsers may send. Throws 400 for an invalid one. */
export function positionOfId(
  id: string,
  event: "a COMMIT event" | "a record",
): StreamPosition | null {
  if (id === "") return null;
  const [, offset, time] = EVENT_ID.exec(id) ?? [];
  if (offset === undefined)
    throw badRequest(`Invalid Last-Event-ID. Allowed: the id or the offset of ${event}.`);
  return { offset: Number(offset) + 1, timestampMs: time === undefined ? null : Number(time) };
}
