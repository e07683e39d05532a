/** How the active controller writes a decision. */

import type { NewRecord } from "../../protocol/metadata-record.ts";
import type { BatchRecord } from "../../protocol/record-batch.ts";
import type { Decision } from "../../state/model/decision.ts";

/**
 * Creates the records that store the response of a change under its idempotency key. They are written in the batch of the
 * change itself, so that both are committed or neither. Returns none for a response that is not stored.
 */
export type ResponseRecords = (decision: Decision<object>) => readonly NewRecord[];

export interface WriteOptions {
  readonly deadlineMs: number;
  /**
   * Whether a response without records waits for a read barrier. False for heartbeats: a stale response does no harm there,
   * a missing one does.
   */
  readonly linearizable: boolean;
  readonly nowMs: number;
  readonly responseRecords?: ResponseRecords | undefined;
  /** Called with the encoded records before they are appended. */
  readonly onBatches?: ((batches: readonly BatchRecord[][]) => void) | undefined;
}
