/**
 * The time of a cluster's last scheduled backup, for the metrics and the list of members. It comes
 * from the bucket itself, so it needs neither a running controller nor the Cron Trigger, whose
 * removal it must reveal.
 */

import { type Timers, withDeadline } from "../../bindings/timers.ts";
import { family } from "../metrics/text-format.ts";
import type { ControllerHost } from "../quorum/controller-transport.ts";
import { newestBackup } from "./stored-backups.ts";

/** Cloudflare bills each listing, and the alert waits for hours anyway. */
const REFRESH_INTERVAL_MS = 5 * 60_000;
const RETRY_INTERVAL_MS = 60_000;
/** Together with the wait for the controllers, this is below Prometheus' default timeout. */
const TIMEOUT_MS = 5000;
/** Stands for the time while the bucket cannot be listed. It is so old that the alert fires. */
const UNLISTED = 0;

export class BackupGauge {
  readonly #timers: Timers;
  #lastBackupMs: number | null = null;
  #refreshMs = Number.NEGATIVE_INFINITY;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Returns the time in ms since 1970, 0 if R2 fails, or null if there is no bucket. */
  async read(host: ControllerHost | undefined): Promise<number | null> {
    const { backups: bucket, backupFolder: folder, backupsDueMs = null } = host ?? {};
    if (bucket === undefined || folder === undefined) return null;
    const nowMs = this.#timers.nowMs();
    if (nowMs < this.#refreshMs) return this.#lastBackupMs;
    // Concurrent requests can use the previous result, but must wait for a first one.
    if (this.#lastBackupMs !== null) this.#refreshMs = nowMs + REFRESH_INTERVAL_MS;
    const listing = newestBackup(bucket, folder, nowMs);
    const found = await withDeadline(this.#timers, TIMEOUT_MS, listing).catch(() => null);
    this.#refreshMs = nowMs + (found === null ? RETRY_INTERVAL_MS : REFRESH_INTERVAL_MS);
    // An earlier result is of no use, because the bucket may have been deleted with its backups.
    if (found === null) this.#lastBackupMs = UNLISTED;
    else {
      const { backup, unchangedMs } = found;
      // A marker is worth nothing once the backup that it vouches for has been deleted.
      this.#lastBackupMs =
        backup === undefined ? backupsDueMs : Math.max(backup.uploaded.getTime(), unchangedMs ?? 0);
    }
    return this.#lastBackupMs;
  }
}

/** Formats the result of `BackupGauge.read`. */
export function backupFamily(lastBackupMs: number | null): string {
  return family(
    {
      name: "quorate_last_backup_timestamp_seconds",
      help: "When a scheduled backup was last stored in R2, or skipped because nothing had changed, in seconds since 1970. While there is no backup, this is when the cluster was created. It is 0 while the bucket cannot be listed, and missing without a bucket. The value can be 5 minutes old.",
    },
    "gauge",
    lastBackupMs === null ? [] : [{ labels: {}, value: lastBackupMs / 1000 }],
  );
}
