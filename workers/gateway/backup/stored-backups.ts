/** The scheduled backups of a cluster in an R2 bucket. */

import { Prng } from "../../../src/base/prng.ts";
import { clusterParameter } from "../http/cluster-parameter.ts";
import type { ControllerTransport } from "../quorum/controller-transport.ts";

/** Other objects in the bucket are no backups. */
const BACKUP_KEY = /^[^/]+\/\d{8}T\d{6}Z\.backup$/;

/** The key of the backup that is scheduled at this time, in ms since 1970. */
export function backupKey(folder: string, scheduledMs: number): string {
  const time = new Date(scheduledMs).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return `${folder}/${time}.backup`;
}

/**
 * The key of an empty object. Its time is that of the last run that has found the whole log in the
 * newest backup.
 */
export function unchangedKey(folder: string): string {
  return `${folder}/unchanged`;
}

/** `backups` begins with the oldest. Reads one page of R2's list, which has up to 1,000 keys. */
export async function storedBackups(bucket: R2Bucket, folder: string) {
  const { objects } = await bucket.list({ prefix: `${folder}/` });
  return {
    backups: objects.filter(({ key }) => BACKUP_KEY.test(key)),
    unchanged: objects.find(({ key }) => key === unchangedKey(folder)),
  };
}

/**
 * The clusters in another order for each run. Cloudflare ends a run at its limit on subrequests or
 * time, which must not always leave out the same ones.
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
