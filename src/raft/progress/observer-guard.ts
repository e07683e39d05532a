/**
 * Protects a broker's data from metadata that is out of date. A broker deletes any partition that
 * its metadata does not mention, and exits if it is told to truncate committed records. The leader
 * therefore withholds metadata in two cases:
 * - The broker is ahead of the quorum (`checkFetch`). Suppose that the quorum was restored from
 *   yesterday's backup, and the broker has a topic from this morning. Given the quorum's metadata,
 *   it would delete that topic.
 * - The broker has lost its metadata but kept its partitions (`needsNewerSnapshot`). It treats the
 *   first response as the current state, so an old snapshot would make it delete the partitions
 *   that it was assigned later.
 *
 * In this file, the "source" is the log from which the cluster was restored or imported.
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
  /** The highest epoch that the broker reports; -1 for an HTTP broker. */
  readonly epoch: number;
}

interface GuardOptions {
  /** Whether the operator has allowed brokers that are ahead to lose their extra records. */
  readonly allowsTruncation: boolean;
  /** End (exclusive) of the newest batch that may have assigned a replica to a broker. */
  readonly assignmentEndOffset: () => number;
  /**
   * The ranges of offsets that restores have skipped. Null until the snapshot at the start of the
   * log has been loaded.
   */
  readonly logGaps: () => readonly LogGap[] | null;
  /**
   * Set if the cluster was imported without skipping offsets. `snapshotId` is where the source
   * ends, and `epoch` is the epoch in which this log continues.
   */
  readonly restore?:
    | { readonly snapshotId: EpochEnd; readonly epoch: number; readonly isComplete?: true }
    | undefined;
  /**
   * Whether an Apache controller may have led recently. Unlike Quorate, it sends records to brokers
   * before they are committed.
   */
  readonly hadApacheLeader?: () => boolean;
  /** The size of a log that starts at offset 0. */
  readonly logBytes: () => number;
}

/** An entry in the list of brokers that are ahead. */
interface Report {
  readonly broker: BrokerAhead;
  readonly lastFetchMs: number;
  /** The epoch of the broker's last record. Null unless a fetch has shown that its log diverges. */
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
 * A broker may have this many records beyond the end of an imported log, and we still assume that
 * they were never committed. A leader without a majority resigns within seconds, so a longer tail
 * means that the old quorum has run again.
 */
const MAX_UNCOMMITTED_TAIL = 100;

export class ObserverGuard {
  readonly #options: GuardOptions;
  readonly #ahead = new SeededMap<number, Report>();
  #expiredAtMs: number | null = null;
  readonly logBytes: () => number;
  /** Brokers are waiting for a snapshot that reaches at least this offset. */
  wantedEndOffset = 0;

  constructor(options: GuardOptions) {
    this.#options = options;
    this.logBytes = options.logBytes;
  }

  /** The brokers that are ahead and have fetched recently, for reporting to the operator. */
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
   * Returns true if the leader must withhold its response, because the broker has committed records
   * that this log lacks, or because the leader cannot tell yet. Also adds the broker to
   * `brokersAhead`, or removes it once its log fits again.
   *
   * Quorate sends brokers only committed records. Any extra record therefore counts as committed,
   * unless the broker's high watermark (KIP-1166) proves otherwise.
   */
  checkFetch(fetch: PendingFetch, log: RaftLog, nowMs: number): boolean {
    const { fetchOffset, lastFetchedEpoch, highWatermark } = fetch;
    if (this.#options.allowsTruncation || fetchOffset === 0) return false;
    const gaps = fetchOffset <= log.startOffset ? this.#options.logGaps() : [];
    if (gaps === null) return true;
    // If the broker's log dates from before a restore or an import, it has to be compared with the
    // end of the source. Otherwise `sourceEnd` is null, and it is compared with this log.
    const sourceEnd =
      sourceEndBefore(gaps, { endOffset: fetchOffset, epoch: lastFetchedEpoch }) ??
      this.#sourceEnd(lastFetchedEpoch);
    // A controller that was removed from the voters may well have uncommitted records. It needs no
    // protection, because it refuses to truncate committed records by itself.
    if (fetch.isController && sourceEnd === null) return false;
    // After an Apache leader, extra records may be uncommitted ones. Without the broker's high
    // watermark we cannot tell, so we let it truncate them, as Apache would.
    const hasHighWatermark = highWatermark !== null && highWatermark >= 0;
    if (!hasHighWatermark && sourceEnd === null && this.#options.hadApacheLeader?.() === true)
      return false;
    const shared = sourceEnd ?? log.endOffsetForEpoch(lastFetchedEpoch);
    if (!this.#wasFoundAhead(fetch) && this.#losesNothing(fetch, shared, log)) {
      this.#ahead.delete(fetch.replica.id);
      return false;
    }
    this.report(fetch, nowMs, true);
    return true;
  }

  /**
   * Whether the broker can follow this log without losing a committed record. `shared` is the
   * furthest point up to which the two logs can agree.
   */
  #losesNothing(fetch: PendingFetch, shared: EpochEnd, log: RaftLog): boolean {
    const { fetchOffset, lastFetchedEpoch, highWatermark } = fetch;
    const isPrefix = shared.epoch === lastFetchedEpoch && fetchOffset <= shared.endOffset;
    // The broker's last epoch is older than anything left in this log, so it is simply far behind.
    const isCleaned = shared.epoch === 0 && fetchOffset <= log.startOffset;
    const isUncommitted =
      highWatermark !== null && highWatermark >= 0
        ? highWatermark <= shared.endOffset
        : this.#isTailOfSource(fetch);
    return isPrefix || isCleaned || isUncommitted;
  }

  /**
   * Whether an earlier fetch from the same position showed that the broker is ahead. That verdict
   * has to stand. A quorum that was restored from a file copy reuses its epochs, so its log can
   * grow past the broker's with different records, and would then look like a continuation.
   *
   * The epoch is compared as well as the offset, because any broker can fetch under another
   * broker's ID.
   */
  #wasFoundAhead({ replica, fetchOffset, lastFetchedEpoch }: PendingFetch): boolean {
    const known = this.#ahead.get(replica.id);
    return known?.divergedEpoch === lastFetchedEpoch && known.broker.endOffset === fetchOffset;
  }

  /**
   * Whether the broker's extra records are a short tail that Apache's last leaders wrote, but never
   * committed. We assume that only if, during the import, every broker reported that it had not
   * applied anything beyond the source (`isComplete`).
   */
  #isTailOfSource({ fetchOffset, lastFetchedEpoch }: PendingFetch): boolean {
    const end = this.#options.restore?.isComplete ? this.#sourceEnd(lastFetchedEpoch) : null;
    return end !== null && fetchOffset <= end.endOffset + MAX_UNCOMMITTED_TAIL;
  }

  /**
   * Returns the end of the source if an import cut this epoch short or skipped it, and otherwise
   * null. We cannot ask the log, which forgets these epochs when its old records are deleted.
   */
  #sourceEnd(epoch: number): EpochEnd | null {
    const { restore } = this.#options;
    if (restore === undefined) return null;
    return epoch >= restore.snapshotId.epoch && epoch < restore.epoch ? restore.snapshotId : null;
  }

  /** Adds the sender of a fetch to `brokersAhead`. */
  report(fetch: PendingFetch, nowMs: number, hasDiverged = false): void {
    const { replica, fetchOffset, epoch, lastFetchedEpoch } = fetch;
    const broker = { brokerId: replica.id, endOffset: fetchOffset, epoch };
    const divergedEpoch = hasDiverged ? lastFetchedEpoch : null;
    if (replica.id >= 0) this.#add({ broker, lastFetchMs: nowMs, divergedEpoch });
  }

  /**
   * Called when an HTTP broker asks to continue from records that the quorum has lost. Adds it to
   * `brokersAhead` and returns true, unless the operator has allowed truncation.
   */
  withholdWatch(brokerId: number, endOffset: number, nowMs: number): boolean {
    if (this.#options.allowsTruncation) return false;
    // A watch under a stock broker's ID must not overwrite what that broker's fetches have shown.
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
   * Whether a broker with an empty metadata log has to wait for a newer snapshot. The snapshot must
   * contain every replica assignment made before the broker first asked. This method requests such
   * a snapshot by raising `wantedEndOffset`.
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
