/**
 * Where a watcher continues. A position has everything that the next read needs, so any controller
 * can serve it. As text it is the id of an event, and while more is to be read, a dot and the
 * remaining fields in base64url.
 */

import { decodeBase64Url, encodeBase64Url } from "../../../../base/base64.ts";
import { MalformedError } from "../../../../base/malformed-error.ts";
import { eventId, type LogPosition, positionOfId } from "../../../call-data/event-id.ts";
import { InvalidPositionError, PositionReader, positionText } from "../page-position.ts";

/** `endOffset` is the end of the image, or of the last batch that the watcher has completely. */
export interface WatchPosition extends LogPosition {
  /** The position of the current page of the image; null when the image is complete. */
  readonly imagePage: string | null;
  /** Where the current page begins in the batch at `endOffset`. */
  readonly batchIndex: number;
  /** The items or changes of the current page that the watcher has passed. */
  readonly passed: number;
  /** No COMMIT is sent before this end, because the image is older than the request for it. */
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

/** Whether the watcher's events up to this position make up a whole state. */
export function canCommit(position: WatchPosition): boolean {
  const { imagePage, batchIndex, passed, isInTransaction } = position;
  const isBetweenBatches = imagePage === null && batchIndex === 0 && passed === 0;
  return isBetweenBatches && !isInTransaction && position.endOffset >= position.minCommitEndOffset;
}

/** The text of a position at which more can be read without waiting. `isBehind` is true for it. */
export function behindText(position: WatchPosition): string {
  const { imagePage, batchIndex, passed, minCommitEndOffset, isInTransaction } = position;
  const fields = [imagePage ?? "", batchIndex, passed, minCommitEndOffset, Number(isInTransaction)];
  return `${eventId(position)}.${encodeBase64Url(positionText(fields))}`;
}

/** Returns null for a text that is no position. */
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
