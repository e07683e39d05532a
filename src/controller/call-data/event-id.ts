/**
 * The ids of the events of watches and feeds: an offset, and the time of its batch, which tells one
 * log from another.
 */

const EVENT_ID = /^(0|[1-9]\d{0,14})(?:-(\d{1,15}))?$/;

/** How far a client has followed the log. */
export interface LogPosition {
  readonly endOffset: number;
  /** The time of the batch with the offset before `endOffset`; null if it is unknown. */
  readonly timestampMs: number | null;
}

export function eventId({ endOffset, timestampMs }: LogPosition): string {
  const lastOffset = endOffset - 1;
  return timestampMs === null || timestampMs < 0 ? `${lastOffset}` : `${lastOffset}-${timestampMs}`;
}

/** Returns null for a text that is no event id. */
export function positionOfId(id: string): LogPosition | null {
  const [, offset, time] = EVENT_ID.exec(id) ?? [];
  if (offset === undefined) return null;
  return { endOffset: Number(offset) + 1, timestampMs: time === undefined ? null : Number(time) };
}
