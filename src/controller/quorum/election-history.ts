/**
 * The elections of the quorum, from the LeaderChange record that each leader writes at the start of
 * its epoch (KIP-595).
 */

import { verified } from "../../base/damage-error.ts";
import { decodeControlRecord } from "../../protocol/control-record.ts";
import { type Batch, readRecords } from "../../protocol/record-batch.ts";
import type { RaftLog } from "../../raft/storage/raft-log.ts";
import type { Election, Elections } from "../call-data/read-result.ts";

const MAX_ELECTIONS = 10;

/**
 * Incremental: each call reads only the control batches that were committed since the previous one.
 */
export class ElectionHistory {
  #startOffset = 0;
  #endOffset = 0;
  #count = 0;
  #newest: readonly Election[] = [];

  /**
   * The elections below `endOffset`, which must not exceed the high watermark: a truncation would
   * invalidate the history.
   */
  upTo(endOffset: number, log: Pick<RaftLog, "controlBatches" | "startOffset">): Elections {
    if (log.startOffset !== this.#startOffset) {
      this.#startOffset = log.startOffset;
      this.#endOffset = 0;
      this.#count = 0;
      this.#newest = [];
    }
    if (endOffset > this.#endOffset) {
      const found = this.#since(endOffset, log);
      this.#count += found.length;
      this.#newest = [...found, ...this.#newest].slice(0, MAX_ELECTIONS);
      this.#endOffset = endOffset;
    }
    return { count: this.#count, newest: this.#newest };
  }

  #since(endOffset: number, log: Pick<RaftLog, "controlBatches">): Election[] {
    const found: Election[] = [];
    // The history ends at a damaged batch, so that asking for the status cannot stop a controller.
    verified(() => {
      for (const batch of log.controlBatches(endOffset)) {
        if (batch.baseOffset < this.#endOffset) break;
        const election = electionIn(batch);
        if (election !== null) found.push(election);
      }
    });
    return found;
  }
}

function electionIn(batch: Batch): Election | null {
  const { leaderEpoch: epoch, baseOffset: offset, timestampMs } = batch;
  const change = leaderChangeIn(batch);
  return change && { leaderId: change.leaderId, epoch, offset, timestampMs };
}

/** The LeaderChange record of a control batch, or null. */
export function leaderChangeIn(batch: Batch) {
  for (const record of readRecords(batch)) {
    const control = decodeControlRecord(record);
    if (control.type === "leaderChange") return control.data;
  }
  return null;
}
