/**
 * A position says where a watcher continues. It contains everything that the next read needs, so it
 * stays valid after a failover.
 *
 * For a watcher that is up to date, the text of a position is just an event ID (`event-id.ts`).
 * Otherwise the ID is followed by a dot and the remaining fields in base64url.
 */

import { decodeBase64Url, encodeBase64Url } from "../../../../../base/base64.ts";
import { MalformedError } from "../../../../../base/malformed-error.ts";
import { eventId, type LogPosition, positionOfId } from "../../../../call-data/event-id.ts";
import { InvalidPositionError, PositionReader, positionText } from "../page-position.ts";

/**
 * `endOffset` is the end (exclusive) of the last batch that the watcher has received in full, or
 * that its image includes.
 */
export interface WatchPosition extends LogPosition {
  /** The position of the current page of the image; null when the image is complete. */
  readonly imagePage: string | null;
  /** Where the current page begins in the batch at `endOffset`. */
  readonly batchIndex: number;
  /** How many items or changes of the current page the watcher has received or skipped. */
  readonly passed: number;
  /**
   * A shared image can be older than the request for it. The watcher gets no COMMIT until it has
   * caught up to this end offset.
   */
  readonly minCommitEndOffset: number;
  /** Whether a metadata transaction (KIP-868) is open. */
  readonly isInTransaction: boolean;
}

/** The fields of a position directly after a COMMIT. */
export const AFTER_COMMIT = {
  imagePage: null,
  batchIndex: 0,
  passed: 0,
  minCommitEndOffset: 0,
  isInTransaction: false,
} as const;

/** Whether the events up to this position give a consistent copy, so that a COMMIT may follow. */
export function canCommit(position: WatchPosition): boolean {
  const { imagePage, batchIndex, passed, isInTransaction } = position;
  const isBetweenBatches = imagePage === null && batchIndex === 0 && passed === 0;
  return isBetweenBatches && !isInTransaction && position.endOffset >= position.minCommitEndOffset;
}

/** Encodes a position from which the watcher should read on at once. See `isBehind`. */
export function behindText(position: WatchPosition): string {
  const { imagePage, batchIndex, passed, minCommitEndOffset, isInTransaction } = position;
  const fields = [imagePage ?? "", batchIndex, passed, minCommitEndOffset, Number(isInTransaction)];
  return `${eventId(position)}.${encodeBase64Url(positionText(fields))}`;
}

/** Returns null if the text is not a valid position. */
export function parsePosition(text: string): WatchPosition | null {
  const [id = "", rest] = text.split(".", 2);
  const inLog = positionOfId(id);
  if (inLog === null) return null;
  if (rest === undefined) return { ...inLog, ...AFTER_COMMIT };
  try {
    const fields = new PositionReader(decodeBase64Url(rest));
    return {
      ...inLog,
      imagePage: fields.text() || null,
      batchIndex: fields.number(),
      passed: fields.number(),
      minCommitEndOffset: fields.offset(),
      isInTransaction: fields.number(1) === 1,
    };
  } catch (error) {
    if (error instanceof MalformedError || error instanceof InvalidPositionError) return null;
    throw error;
  }
}
