/**
 * The result of a request: records for the log, and the response that is sent once they are
 * committed.
 */

import { ErrorCode } from "../../base/error-code.ts";
import type { Refusal } from "../../base/refusal.ts";
import type { BatchCause } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";

export interface Decision<Response> {
  readonly records: readonly NewRecord[];
  /**
   * True when the records must become visible together; otherwise they may be split into several
   * batches.
   */
  readonly atomic: boolean;
  /**
   * For an atomic decision on independent resources: its records by resource, in order. If the
   * decision is too large for one batch, it is divided between these groups instead of being
   * refused.
   */
  readonly groups?: readonly RecordGroup[] | undefined;
  readonly response: Response;
  /** Why the records are written, if the records themselves do not make that clear. */
  readonly cause?: BatchCause | undefined;
  /**
   * True if none of the removed ACLs is on the cluster resource. `changesAdmission` needs to know,
   * and cannot tell from the records, which contain only an ID.
   */
  readonly keepsClusterAcls?: boolean;
}

/**
 * Consecutive records of a decision that must become visible together, such as those of one topic.
 */
export interface RecordGroup {
  readonly recordCount: number;
  /**
   * The cost of applying the records, where their size does not bound it. See
   * `topics/topic-weight.ts`.
   */
  readonly weight?: number;
}

/** One step of a periodic task of the active controller. */
export interface TaskStep extends Pick<Decision<unknown>, "records" | "atomic"> {
  /** True when there may be more to do, so that the next step follows at once. */
  readonly again: boolean;
}

/** A decision that changes nothing. */
export function responseOnly<Response>(response: Response): Decision<Response> {
  return { records: [], atomic: true, response };
}

/** The limit on the records, and on the new partitions, of one client request, as in Kafka. */
export const MAX_RECORDS_PER_USER_OP = 10_000;
/** Kafka's message for a request that exceeds the limit. */
export const BATCH_TOO_LARGE = "Unable to perform excessively large batch operation.";

/** The error fields of a response entry: those of the refusal, or NONE without a message. */
export function errorFields(refusal: Refusal | null): {
  readonly errorCode: number;
  readonly errorMessage: string | null;
} {
  if (refusal === null) return { errorCode: ErrorCode.NONE, errorMessage: null };
  const { errorCode, message } = refusal;
  return { errorCode, errorMessage: message === null ? null : clipMessage(message) };
}

/** Only a message that quotes client input gets this long. The protocol allows 32,767 bytes. */
const MAX_MESSAGE_LENGTH = 1000;

/** Truncates a message that quotes client input, so that it fits into a response. */
export function clipMessage(message: string): string {
  if (message.length <= MAX_MESSAGE_LENGTH) return message;
  // toWellFormed copies the characters. A slice alone would keep the whole message in memory.
  return `${message.slice(0, MAX_MESSAGE_LENGTH)}...`.toWellFormed();
}
