/** The scheduled backups of a cluster in an R2 bucket. */

import { Prng } from "../../../src/base/prng.ts";
import { clusterParameter } from "../http/cluster-parameter.ts";
import type { ControllerTransport } from "../quorum/controller-transport.ts";

/** Tells our backups from other objects in the bucket. */
const BACKUP_KEY = /^[^/]+\/\d{8}T\d{6}Z\.backup$/;

/** The key of the backup that is scheduled at this time, in ms since 1970. */
export function backupKey(folder: string, scheduledMs: number): string {
  const time = new Date(scheduledMs).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return `${folder}/${time}.backup`;
}

/**
 * The key of an empty marker object. A scheduled run rewrites it when it skips the backup because
 * nothing has changed, so its timestamp shows when the newest backup was last up to date.
 */
export function unchangedKey(folder: string): string {
  return `${folder}/unchanged`;
}

/** Lists a cluster's backups, oldest first. Reads only one page of R2's list, or 1,000 keys. */
export async function storedBackups(bucket: R2Bucket, folder: string) {
  const { objects } = await bucket.list({ prefix: `${folder}/` });
  return {
    backups: objects.filter(({ key }) => BACKUP_KEY.test(key)),
    unchanged: objects.find(({ key }) => key === unchangedKey(folder)),
  };
}

/**
 * Shuffles the clusters differently for each run. If Cloudflare cuts a run short at its limit on
 * subrequests or time, it should not always be the same clusters that miss their backup.
 */
export function backupOrder<T>(clusters: readonly T[], scheduledMs: number): T[] {
  const shuffled = [...clusters];
  Prng.fromNumber(Math.floor(scheduledMs / 60_000)).shuffle(shuffled);
  return shuffled;
}

/** The folder with the backups of a cluster. */
export function backupFolder({ host }: ControllerTransport, clusterId: string): string {
  return host?.backupFolder ?? encodeURIComponent(clusterParameter(clusterId));
}
