/**
 * Decides when the leader withholds metadata from a broker. Brokers delete the partitions that their metadata does not
 * mention, and exit when they are told to truncate committed records.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import type { EpochEnd, RaftLog } from "../storage/raft-log.ts";
import type { ReplicaProgress } from "./leader-progress.ts";
import type { PendingFetch } from "./parked-fetches.ts";

/** A broker with metadata that the quorum lacks, for example after the restore of an older backup. */
export interface BrokerAhead {
  readonly brokerId: number;
  /** End (exclusive) of the broker's metadata log. */
  readonly endOffset: number;
  /** The highest epoch that the broker reports. */
  readonly epoch: number;
}

interface GuardOptions {
  /** Whether brokers that are ahead are told to truncate their logs all the same. */
  readonly allowsTruncation: boolean;
  /** End (exclusive) of the newest batch that may have assigned a replica to a broker. */
  readonly assignmentEndOffset: () => number;
  /** For a restored cluster: the end of its source, and the epoch in which the log continues. */
  readonly restore?:
    | { readonly snapshotId: EpochEnd; readonly epoch: number; readonly isComplete?: true }
    | undefined;
  /** Whether an Apache controller may have led lately. It sends brokers records before they are committed. */
  readonly hadApacheLeader?: () => boolean;
  /** The size of a log that starts at offset 0. */
  readonly logBytes: () => number;
}

interface Report {
  readonly broker: BrokerAhead;
  readonly lastFetchMs: number;
  /** The epoch of its last record. Null for a broker that only has a higher epoch. */
  readonly divergedEpoch: number | null;
}

/** The ReplicaEpoch in the fetches of a controller. For the metadata log, Kafka sends -1 and ignores the field. */
export const CONTROLLER_REPLICA_EPOCH = 0n;
/** A broker that has not fetched for this time is no longer reported. */
const REPORT_MS = 10_000;
const MAX_REPORTED = 1000;
/** In records. A leader without a majority resigns within seconds, so a longer tail comes from a quorum that has run again. */
const MAX_UNCOMMITTED_TAIL = 100;

export class ObserverGuard {
  readonly #options: GuardOptions;
  readonly #ahead = new SeededMap<number, Report>();
  #expiredAtMs: number | null = null;
  readonly logBytes: () => number;
  /** A broker waits for a snapshot with at least this end offset. */
  wantedEndOffset = 0;

  constructor(options: GuardOptions) {
    this.#options = options;
    this.logBytes = options.logBytes;
  }

  /** The brokers that have fetched lately and are ahead. */
  brokersAhead(nowMs: number): BrokerAhead[] {
    this.#expire(nowMs);
    return Array.from(this.#ahead.values(), ({ broker }) => broker);
  }

  /** Once for each time: an event can report thousands of fetches. */
  #expire(nowMs: number): void {
    if (nowMs === this.#expiredAtMs) return;
    this.#expiredAtMs = nowMs;
    for (const [id, { lastFetchMs }] of this.#ahead) {
      if (nowMs - lastFetchMs > REPORT_MS) this.#ahead.delete(id);
    }
  }

  /**
   * Whether a broker has committed records that the log lacks. Brokers get only committed records from this quorum, so that is
   * assumed unless the fetch has a high watermark (KIP-1166) that proves otherwise.
   */
  isAhead(fetch: PendingFetch, log: RaftLog, nowMs: number): boolean {
    const { fetchOffset, lastFetchedEpoch, highWatermark } = fetch;
    if (this.#options.allowsTruncation || fetchOffset === 0) return false;
    const sourceEnd = this.#sourceEnd(lastFetchedEpoch);
    // A removed voter can have uncommitted records. It checks itself that it truncates no committed ones.
    if (fetch.isController && sourceEnd === null) return false;
    const hasProof = highWatermark !== null && highWatermark >= 0;
    if (!hasProof && sourceEnd === null && this.#options.hadApacheLeader?.() === true) return false;
    const shared = sourceEnd ?? log.endOffsetForEpoch(lastFetchedEpoch);
    const isPrefix = shared.epoch === lastFetchedEpoch && fetchOffset <= shared.endOffset;
    const isCleaned = shared.epoch === 0 && fetchOffset <= log.startOffset;
    const isUncommitted =
      highWatermark !== null && highWatermark >= 0
        ? highWatermark <= shared.endOffset
        : this.#isTailOfSource(fetch);
    // Storage that was restored from a file copy uses its epochs again, so its log can grow past the broker with other records.
    const known = this.#ahead.get(fetch.replica.id);
    // The epoch must match too: any broker can fetch in the name of another one.
    const isKnown =
      known?.divergedEpoch === lastFetchedEpoch && known.broker.endOffset === fetchOffset;
    if (!isKnown && (isPrefix || isCleaned || isUncommitted)) {
      this.#ahead.delete(fetch.replica.id);
      return false;
    }
    this.report(fetch, nowMs, true);
    return true;
  }

  /** Whether the log of a broker ends with records of Apache's last leaders that the import has found to be uncommitted. */
  #isTailOfSource({ fetchOffset, lastFetchedEpoch }: PendingFetch): boolean {
    const end = this.#options.restore?.isComplete ? this.#sourceEnd(lastFetchedEpoch) : null;
    return end !== null && fetchOffset <= end.endOffset + MAX_UNCOMMITTED_TAIL;
  }

  /** The end of the epochs that a restore has cut or skipped, which the log forgets when it is cleaned; null for others. */
  #sourceEnd(epoch: number): EpochEnd | null {
    const { restore } = this.#options;
    if (restore === undefined) return null;
    return epoch >= restore.snapshotId.epoch && epoch < restore.epoch ? restore.snapshotId : null;
  }

  /** Lists the sender of a fetch as ahead. */
  report(fetch: PendingFetch, nowMs: number, hasDiverged = false): void {
    const { replica, fetchOffset, epoch, lastFetchedEpoch } = fetch;
    const broker = { brokerId: replica.id, endOffset: fetchOffset, epoch };
    if (replica.id < 0) return;
    if (!this.#ahead.has(replica.id)) {
      this.#expire(nowMs);
      if (this.#ahead.size >= MAX_REPORTED) return;
    }
    const divergedEpoch = hasDiverged ? lastFetchedEpoch : null;
    this.#ahead.set(replica.id, { broker, lastFetchMs: nowMs, divergedEpoch });
  }

  /**
   * Whether a broker without metadata has to wait for a newer snapshot. It treats the first response as the present state. If
   * it has only lost its metadata directory, it would discard the replicas that were assigned later.
   */
  needsNewerSnapshot(progress: ReplicaProgress, latestEndOffset: number): boolean {
    progress.wantedSnapshotOffset ??= Math.max(this.#options.assignmentEndOffset(), 1);
    this.#ahead.delete(progress.id);
    this.wantedEndOffset = Math.max(this.wantedEndOffset, progress.wantedSnapshotOffset);
    if (latestEndOffset < progress.wantedSnapshotOffset) return true;
    progress.wantedSnapshotOffset = null;
    return false;
  }
}
