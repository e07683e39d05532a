/**
 * Decides when the leader withholds metadata from a broker, to protect the broker's data. A broker
 * deletes the partitions that its metadata does not mention, and exits when it is told to truncate
 * committed records. There are two dangerous cases:
 * - The broker is ahead (`isAhead`). For example, the quorum was restored from yesterday's backup,
 *   and the broker has a topic from this morning. With the quorum's metadata it would delete that
 *   topic.
 * - The broker has lost its metadata but not its partitions (`needsNewerSnapshot`). It takes the
 *   first response for the present state, so an old snapshot would make it delete the partitions
 *   that were assigned later.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import { type LogGap, sourceEndBefore } from "../../protocol/log-gap.ts";
import type { EpochEnd, RaftLog } from "../storage/raft-log.ts";
import type { ReplicaProgress } from "./leader-progress.ts";
import type { PendingFetch } from "./waiting-fetches.ts";

/**
 * A broker with metadata that the quorum lacks, for example after the restore of an older backup.
 */
export interface BrokerAhead {
  readonly brokerId: number;
  /** End (exclusive) of the broker's metadata log. */
  readonly endOffset: number;
  /** The highest epoch that the broker reports; -1 for a broker on HTTP. */
  readonly epoch: number;
}

interface GuardOptions {
  /** Whether brokers that are ahead are told to truncate their logs all the same. */
  readonly allowsTruncation: boolean;
  /** End (exclusive) of the newest batch that may have assigned a replica to a broker. */
  readonly assignmentEndOffset: () => number;
  /**
   * The offsets that restores have skipped; null until the snapshot at the start of the log is
   * loaded.
   */
  readonly logGaps: () => readonly LogGap[] | null;
  /**
   * For a cluster that was imported without a gap: the end of its source, and the epoch in which
   * the log continues.
   */
  readonly restore?:
    | { readonly snapshotId: EpochEnd; readonly epoch: number; readonly isComplete?: true }
    | undefined;
  /**
   * Whether an Apache controller may have led lately. It sends brokers records before they are
   * committed.
   */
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

/**
 * Marks a fetch as coming from a Quorate controller. For the metadata log, Kafka sends a
 * ReplicaEpoch of -1 and ignores the field.
 */
export const CONTROLLER_REPLICA_EPOCH = 0n;
/** A broker that has not fetched for this time is no longer reported. */
const REPORT_MS = 10_000;
const MAX_REPORTED = 1000;
/**
 * The number of records that a broker may have beyond the end of an imported log, and still count
 * as uncommitted. A leader without a majority resigns within seconds, so more records mean that the
 * old quorum has run again.
 */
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

  /**
   * Removes old reports. Runs once per value of `nowMs`, because one event can handle thousands of
   * fetches.
   */
  #expire(nowMs: number): void {
    if (nowMs === this.#expiredAtMs) return;
    this.#expiredAtMs = nowMs;
    for (const [id, { lastFetchMs }] of this.#ahead) {
      if (nowMs - lastFetchMs > REPORT_MS) this.#ahead.delete(id);
    }
  }

  /**
   * Whether a broker has committed records that this log lacks. Quorate sends brokers only
   * committed records, so any extra record counts as committed, unless the broker's high watermark
   * (KIP-1166) proves otherwise. Also true while the leader cannot tell yet.
   */
  isAhead(fetch: PendingFetch, log: RaftLog, nowMs: number): boolean {
    const { fetchOffset, lastFetchedEpoch, highWatermark } = fetch;
    if (this.#options.allowsTruncation || fetchOffset === 0) return false;
    const gaps = fetchOffset < log.startOffset ? this.#options.logGaps() : [];
    if (gaps === null) return true;
    const sourceEnd =
      sourceEndBefore(gaps, { endOffset: fetchOffset, epoch: lastFetchedEpoch }) ??
      this.#sourceEnd(lastFetchedEpoch);
    // A removed voter can have uncommitted records. It checks itself that it truncates no committed
    // ones.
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
    // A broker that was found to be ahead stays so. A quorum that was restored from a file copy
    // uses its epochs again, so its log can grow past the broker with other records, and would then
    // look like a continuation.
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

  /**
   * Whether the log of a broker ends with records of Apache's last leaders that the import has
   * found to be uncommitted.
   */
  #isTailOfSource({ fetchOffset, lastFetchedEpoch }: PendingFetch): boolean {
    const end = this.#options.restore?.isComplete ? this.#sourceEnd(lastFetchedEpoch) : null;
    return end !== null && fetchOffset <= end.endOffset + MAX_UNCOMMITTED_TAIL;
  }

  /**
   * For an epoch that an import has cut short or skipped, the end of the imported log; null for
   * other epochs. The log itself forgets these epochs when it is cleaned.
   */
  #sourceEnd(epoch: number): EpochEnd | null {
    const { restore } = this.#options;
    if (restore === undefined) return null;
    return epoch >= restore.snapshotId.epoch && epoch < restore.epoch ? restore.snapshotId : null;
  }

  /** Lists the sender of a fetch as ahead. */
  report(fetch: PendingFetch, nowMs: number, hasDiverged = false): void {
    const { replica, fetchOffset, epoch, lastFetchedEpoch } = fetch;
    const broker = { brokerId: replica.id, endOffset: fetchOffset, epoch };
    const divergedEpoch = hasDiverged ? lastFetchedEpoch : null;
    if (replica.id >= 0) this.#add({ broker, lastFetchMs: nowMs, divergedEpoch });
  }

  /**
   * Lists a broker on HTTP whose watch is from a lost history. Returns false if it is to get the
   * quorum's metadata all the same.
   */
  withholdWatch(brokerId: number, endOffset: number, nowMs: number): boolean {
    if (this.#options.allowsTruncation) return false;
    // A watch in the name of a stock broker must not erase what its fetches have shown.
    if ((this.#ahead.get(brokerId)?.divergedEpoch ?? null) !== null) return true;
    const broker = { brokerId, endOffset, epoch: -1 };
    this.#add({ broker, lastFetchMs: nowMs, divergedEpoch: null });
    return true;
  }

  #add(report: Report): void {
    const { brokerId } = report.broker;
    if (!this.#ahead.has(brokerId)) {
      this.#expire(report.lastFetchMs);
      if (this.#ahead.size >= MAX_REPORTED) return;
    }
    this.#ahead.set(brokerId, report);
  }

  /**
   * Whether a broker without metadata has to wait for a snapshot that contains all replica
   * assignments so far.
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
