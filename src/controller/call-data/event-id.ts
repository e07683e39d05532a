/**
 * Event IDs in watches and log feeds have the form `<offset>-<timestamp>`. The timestamp is that of
 * the offset's batch, and reveals an ID that comes from a different log.
 */

const EVENT_ID = /^(0|[1-9]\d{0,14})(?:-(\d{1,15}))?$/;

/** How far a client has followed the log. */
export interface LogPosition {
  readonly endOffset: number;
  /** The timestamp of the batch that contains `endOffset - 1`, or null if it is unknown. */
  readonly timestampMs: number | null;
}

export function eventId({ endOffset, timestampMs }: LogPosition): string {
  const lastOffset = endOffset - 1;
  return timestampMs === null || timestampMs < 0 ? `${lastOffset}` : `${lastOffset}-${timestampMs}`;
}

/** Parses an event ID. Returns null if the text is not valid. */
export function positionOfId(id: string): LogPosition | null {
  const [, offset, time] = EVENT_ID.exec(id) ?? [];
  if (offset === undefined) return null;
  return { endOffset: Number(offset) + 1, timestampMs: time === undefined ? null : Number(time) };
}
