/** What `quorate status`, `quorate doctor` and the console say about scheduled backups. */

import type { KafkaQuorumMemberList } from "../generated/types.ts";

/** As in the alert BackupOverdue. It leaves two hours to spare if backups run once a day. */
export const MAX_BACKUP_AGE_HOURS = 26;

export const UNLISTED_BUCKET = {
  summary: "The bucket of the backups cannot be listed.",
  remedy:
    "Check that it exists, and that R2 is enabled for the account. See docs/operating/backup.md#when-backups-stop.",
};

/**
 * How long ago a scheduled backup was last stored or found up to date, in ms. Null if the cluster
 * has no scheduled backups, and `unlisted` if their bucket cannot be listed.
 */
export function backupAgeOf(
  members: KafkaQuorumMemberList | null | undefined,
  nowMs: number,
): number | "unlisted" | null {
  const backupMs = members?.last_backup_timestamp_ms;
  if (backupMs === undefined) return null;
  return backupMs === 0 ? "unlisted" : nowMs - backupMs;
}
