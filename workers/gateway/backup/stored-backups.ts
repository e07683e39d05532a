/** The scheduled backups of a cluster in an R2 bucket. */

import { Prng } from "../../../src/base/prng.ts";
import { clusterParameter } from "../http/cluster-parameter.ts";
import type { ControllerTransport } from "../quorum/controller-transport.ts";

/** These patterns tell our objects from others in the bucket. */
const BACKUP_KEY = /^[^/]+\/\d{8}T\d{6}Z\.backup$/;
const DATED_MARKER_KEY = /^[^/]+\/\d{8}T\d{6}Z\.unchanged$/;

/** How far we look back, one after the other, before we list a large folder in full. */
const SEARCH_SPANS_MS = [14 * 86_400_000, 365 * 86_400_000];
/** R2's limit for one call. */
const MAX_DELETED_KEYS = 1000;
/** Each takes a subrequest, of which a run has a limited number for all clusters. */
const MAX_SINGLE_DELETIONS = 24;

/** The key of the backup that is scheduled at this time, in ms since 1970. */
export function backupKey(folder: string, scheduledMs: number): string {
  return `${keyPrefix(folder, scheduledMs)}.backup`;
}

/** Keys that begin like this are sorted by time. */
function keyPrefix(folder: string, timeMs: number): string {
  return `${folder}/${new Date(timeMs).toISOString().replaceAll(/[-:]|\.\d+/g, "")}`;
}

/**
 * Records that a run has skipped its backup because nothing has changed. It writes an empty marker
 * object, whose timestamp shows when the newest backup was last up to date. A bucket lock forbids
 * overwriting the marker, and then each run gets its own.
 */
export async function markUnchanged(
  bucket: R2Bucket,
  folder: string,
  scheduledMs: number,
): Promise<void> {
  try {
    await bucket.put(`${folder}/unchanged`, "");
  } catch {
    const key = `${keyPrefix(folder, scheduledMs)}.unchanged`;
    if ((await bucket.head(key)) === null) await bucket.put(key, "");
  }
}

/**
 * Copies a backup to a key that the retention ignores, and returns that key. A bucket lock would
 * refuse a second copy.
 */
export async function keepForever(bucket: R2Bucket, key: string): Promise<string> {
  const keptKey = key.replace(/\.backup$/, ".kept.backup");
  const object = (await bucket.head(keptKey)) === null ? await bucket.get(key) : null;
  if (object !== null) await bucket.put(keptKey, object.body);
  return keptKey;
}

/** Lists the keys of all of a cluster's backups, and of its dated markers, oldest first. */
export async function storedKeys(bucket: R2Bucket, folder: string) {
  const keys = (await listAll(bucket, { prefix: `${folder}/` })).map(({ key }) => key);
  return {
    backups: keys.filter((key) => BACKUP_KEY.test(key)),
    markers: keys.filter((key) => DATED_MARKER_KEY.test(key)),
  };
}

interface NewestBackup {
  readonly backup: R2Object | undefined;
  /** When a run last skipped its backup, in ms since 1970. Null if we have found no marker. */
  readonly unchangedMs: number | null;
}

/**
 * Finds a cluster's newest backup. This normally takes one call. A bucket lock can keep years of
 * backups, and R2 lists the oldest first, so in a large folder we skip to the recent keys.
 */
export async function newestBackup(
  bucket: R2Bucket,
  folder: string,
  nowMs: number,
): Promise<NewestBackup> {
  const prefix = `${folder}/`;
  const page = await bucket.list({ prefix });
  if (!page.truncated) return newestOf(page.objects, folder);
  for (const spanMs of SEARCH_SPANS_MS) {
    const startAfter = keyPrefix(folder, nowMs - spanMs);
    const found = newestOf(await listAll(bucket, { prefix, startAfter }), folder);
    if (found.backup !== undefined) return found;
  }
  return newestOf(await listAll(bucket, { prefix }), folder);
}

function newestOf(objects: readonly R2Object[], folder: string): NewestBackup {
  const timesMs = [
    objects.find(({ key }) => key === `${folder}/unchanged`),
    objects.findLast(({ key }) => DATED_MARKER_KEY.test(key)),
  ].flatMap((marker) => marker?.uploaded.getTime() ?? []);
  return {
    backup: objects.findLast(({ key }) => BACKUP_KEY.test(key)),
    unchangedMs: timesMs.length === 0 ? null : Math.max(...timesMs),
  };
}

async function listAll(
  bucket: R2Bucket,
  options: { readonly prefix: string; readonly startAfter?: string },
): Promise<R2Object[]> {
  let page = await bucket.list(options);
  const objects = [...page.objects];
  while (page.truncated) {
    page = await bucket.list({ prefix: options.prefix, cursor: page.cursor });
    objects.push(...page.objects);
  }
  return objects;
}

/**
 * Deletes as many of the keys as it can, oldest first, and leaves the rest to the next run. Never
 * rejects, because a bucket lock refuses deletions on purpose.
 */
export async function deleteOldest(
  bucket: R2Bucket,
  keys: readonly string[],
): Promise<{ deleted: number; deletionError?: string }> {
  const oldest = keys.toSorted().slice(0, MAX_DELETED_KEYS);
  try {
    if (oldest.length > 0) await bucket.delete(oldest);
    return { deleted: oldest.length };
  } catch (error) {
    // One locked object fails the whole call, although the lock may have ended for older ones.
    let deleted = 0;
    for (const key of oldest.slice(0, MAX_SINGLE_DELETIONS)) {
      if ((await bucket.delete(key).catch(() => "refused")) === "refused") break;
      deleted += 1;
    }
    return { deleted, deletionError: (error as Error).message };
  }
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
