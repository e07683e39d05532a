// Replays a copy of the metadata into a temporary database, with the same code that controllers
// use. A record that they could not apply therefore fails here, before anything is changed.

import { MalformedError, NewerFormatError } from "../../src/base/malformed-error.ts";
import { complete } from "../../src/base/steps.ts";
import { decodeControlRecord } from "../../src/protocol/control-record.ts";
import { decodeRecord, type MetadataRecord } from "../../src/protocol/metadata-record.ts";
import { type Batch, type BatchRecord, readRecords } from "../../src/protocol/record-batch.ts";
import { type Voter, votersIn } from "../../src/raft/membership/voter-set.ts";
import type { EpochEnd } from "../../src/raft/storage/raft-log.ts";
import { levelName, MetadataVersion } from "../../src/state/features/metadata-version.ts";
import { applyBatch } from "../../src/state/metadata-writer.ts";
import type { MetadataView } from "../../src/state/model/metadata-view.ts";
import { loadingSnapshot } from "../../src/state/snapshots/load-snapshot.ts";
import { MetadataReader } from "../../src/state/table/metadata-reader.ts";
import { SqlVersionedStore } from "../../src/state/table/sql-versioned-store.ts";
import type { VersionedStore } from "../../src/state/table/versioned-store.ts";
import { showProgress } from "../output/progress.ts";
import { type MetadataCopy, USE_NEWER_BUILD } from "./sources/metadata-copy.ts";
import type { Workspace } from "./sources/workspace.ts";

/** The metadata at the end of a copy. */
export interface ReplayedCopy {
  readonly store: VersionedStore;
  readonly view: MetadataView;
  /** The id of a snapshot of this state. */
  readonly id: EpochEnd;
  /** Empty for a static quorum. */
  readonly voters: readonly Voter[];
  /**
   * The voters of a static quorum, from the newest LeaderChange record or else from the node. Empty
   * if neither has them.
   */
  readonly staticVoterIds: readonly number[];
  /** The newest KRaftVersion and KRaftVoters records. */
  readonly quorumRecords: readonly BatchRecord[];
  /** The epoch of a record of the replayed log. */
  epochAt(offset: number): number;
  /** The time of the last batch. */
  readonly timestampMs: number;
}

const OTHER_RELEASE = `Quorate reads the metadata of ${levelName(MetadataVersion.MIN_SUPPORTED)} to ${levelName(MetadataVersion.MAX_SUPPORTED)}. Upgrade an older cluster first, and update Quorate for a newer one.`;

/** Throws for a damaged copy, and for records that are unknown or do not fit the state. */
export function replay(copy: MetadataCopy, workspace: Workspace): ReplayedCopy {
  const sql = workspace.openDatabase();
  const progress = new Replay(copy, new SqlVersionedStore(sql));
  try {
    return sql.transactionSync(() => progress.run());
  } catch (cause) {
    const reason = withAdvice(cause as Error, copy);
    throw new Error(`Cannot replay ${copy.path} at offset ${progress.offset}: ${reason}`, {
      cause,
    });
  }
}

function withAdvice(error: Error, { kind }: MetadataCopy): string {
  if (!(error instanceof MalformedError)) return error.message;
  const sentence = `${error.message.replace(/\.$/, "")}.`;
  if (error instanceof NewerFormatError) return `${sentence} ${USE_NEWER_BUILD}`;
  return kind === "kafka" ? `${sentence} ${OTHER_RELEASE}` : sentence;
}

class Replay {
  readonly #copy: MetadataCopy;
  readonly #store: VersionedStore;
  /** The end of the replayed records. */
  offset = 0;
  #voters: readonly Voter[] = [];
  #staticVoterIds: readonly number[];
  readonly #quorumRecords = new Map<string, BatchRecord>();
  /** The end offset of each epoch, oldest first. */
  readonly #epochEnds = new Map<number, number>();
  #timestampMs = 0;
  #recordCount = 0;
  /**
   * The records of the open metadata transaction (KIP-868), which can span batches; null outside of
   * one.
   */
  #transaction: MetadataRecord[] | null = null;

  constructor(copy: MetadataCopy, store: VersionedStore) {
    this.#copy = copy;
    this.#store = store;
    this.#staticVoterIds = copy.staticVoterIds ?? [];
  }

  run(): ReplayedCopy {
    const { snapshot, end } = this.#copy;
    const store = this.#store;
    if (snapshot !== null) {
      complete(loadingSnapshot(store, this.#observed(snapshot.batches()), snapshot.id.endOffset));
      this.offset = snapshot.id.endOffset;
    }
    for (const batch of this.#observed(this.#copy.batches())) {
      if (batch.baseOffset !== this.offset) break;
      if (!batch.control) this.#apply(batch);
      this.offset = batch.lastOffset + 1;
      this.#epochEnds.set(batch.leaderEpoch, this.offset);
    }
    if (this.offset !== end.endOffset) throw new Error("the log does not continue here.");
    // Abort an open transaction by advancing one offset. Brokers then load the snapshot, which ends
    // the transaction for them too.
    const endOffset = end.endOffset + (this.#transaction === null ? 0 : 1);
    return {
      store,
      view: new MetadataReader(store, endOffset - 1),
      id: { endOffset, epoch: end.epoch },
      voters: this.#voters,
      staticVoterIds: this.#staticVoterIds,
      quorumRecords: ["kraftVersion", "kraftVoters"].flatMap(
        (type) => this.#quorumRecords.get(type) ?? [],
      ),
      epochAt: (offset) =>
        [...this.#epochEnds].find(([, limit]) => offset < limit)?.[0] ?? end.epoch,
      timestampMs: this.#timestampMs,
    };
  }

  *#observed(batches: Iterable<Batch>): Generator<Batch> {
    for (const batch of batches) {
      if (batch.control) this.#readControl(batch);
      this.#timestampMs = batch.timestampMs;
      this.#recordCount += batch.recordCount;
      showProgress("Records read", this.#recordCount);
      yield batch;
    }
  }

  #readControl(batch: Batch): void {
    this.#voters = votersIn(batch) ?? this.#voters;
    for (const record of readRecords(batch)) {
      const { type, data } = decodeControlRecord(record);
      this.#quorumRecords.set(type, record);
      if (type === "leaderChange") this.#staticVoterIds = data.voters.map(({ voterId }) => voterId);
    }
  }

  #apply(batch: Batch): void {
    let records: MetadataRecord[] = [];
    for (const { value } of readRecords(batch)) {
      const record = decodeRecord(value);
      if (record.type === "endTransaction") records = records.concat(this.#transaction ?? []);
      if (record.type === "beginTransaction") this.#transaction = [];
      else if (record.type.endsWith("Transaction")) this.#transaction = null;
      else if (this.#isApplicable(record)) (this.#transaction ?? records).push(record);
    }
    if (records.length > 0) applyBatch(this.#store, { lastOffset: batch.lastOffset, records });
  }

  /**
   * Whether to apply a record. Kafka's snapshots omit extension records, so a broker's log can
   * refer to entries that the replayed state does not have.
   */
  #isApplicable(record: MetadataRecord): boolean {
    switch (record.type) {
      case "noOp":
        return false;
      case "brokerMaintenance":
      case "rememberedAnswer":
      case "forgetAnswers":
        return this.#copy.kind !== "kafka";
      case "removeAccessToken":
        return (
          new MetadataReader(this.#store, this.offset).accessToken(record.data.tokenId) !== null
        );
      default:
        return true;
    }
  }
}
