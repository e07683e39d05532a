/**
 * What is true in a run: the committed log, and the metadata at each of its offsets. It follows
 * from the disks by Raft's definition, so it does not depend on what any controller believes.
 */

import type { BatchCause } from "../../../src/protocol/batch-cause.ts";
import {
  decodeCause,
  decodeRecord,
  type MetadataRecord,
} from "../../../src/protocol/metadata-record.ts";
import { readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import { SqlElectionStore } from "../../../src/raft/storage/election-store.ts";
import { SqlLog } from "../../../src/raft/storage/sql-log.ts";
import { applyBatch } from "../../../src/state/metadata-writer.ts";
import type { MetadataView } from "../../../src/state/model/metadata-view.ts";
import { MetadataReader } from "../../../src/state/table/metadata-reader.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";
import type { ObjectHost } from "./platform/object-host.ts";

export class CommittedLog {
  /** Called for each batch, when `view` has just got it. */
  readonly listeners: ((records: readonly MetadataRecord[], cause?: BatchCause | null) => void)[] =
    [];
  readonly #store = new MemoryVersionedStore();
  view = this.viewAt(-1);
  /** The controller that has written the last committed batch. */
  leaderId = -1;
  /** By epoch and controller: how far it has stored the log of that epoch's leader. */
  readonly #endOffsets = new Map<number, Map<number, number>>();

  viewAt(offset: number): MetadataView {
    return new MetadataReader(this.#store, offset);
  }

  /** To be called after each step in which one of three controllers has written. */
  readDisk({ id, sql }: ObjectHost): void {
    const log = new SqlLog(sql);
    const election = new SqlElectionStore(sql).load();
    if (election?.leaderEpoch !== log.lastEpoch) return;
    const endOffsets = this.#endOffsets.get(log.lastEpoch) ?? new Map<number, number>();
    this.#endOffsets.set(log.lastEpoch, endOffsets.set(id, log.endOffset));
    const [, endOffset = 0] = [...endOffsets.values()].sort((a, b) => b - a);
    if (endOffset <= this.view.offset + 1) return;
    this.leaderId = election.leaderId;
    for (const batch of readBatches(log.read(this.view.offset + 1, 2 ** 30, endOffset))) {
      const { control, lastOffset } = batch;
      const values = control ? [] : readRecords(batch).map(({ value }) => value);
      const records = values.map((value) => decodeRecord(value));
      const cause = control ? null : decodeCause(values.at(-1)!);
      if (!control) applyBatch(this.#store, { lastOffset, records });
      this.view = this.viewAt(lastOffset);
      for (const listener of this.listeners) listener(records, cause);
    }
  }
}
