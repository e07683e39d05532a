import { expect, test } from "vitest";
import {
  backupKey,
  backupOrder,
  deleteOldest,
  markUnchanged,
  newestBackup,
  storedKeys,
} from "../../../workers/gateway/backup/stored-backups.ts";
import { MemoryBucket } from "../../support/memory-bucket.ts";

const HOUR_MS = 3_600_000;
const START_MS = Date.UTC(2027, 0, 1);
const keyAt = (hour: number) => backupKey("f", START_MS + hour * HOUR_MS);

/** A bucket with a backup from each of the hours up to its present time. */
function hourlyBackups(count: number): MemoryBucket {
  const bucket = new MemoryBucket();
  for (let hour = 0; hour < count; hour++) {
    bucket.nowMs = START_MS + hour * HOUR_MS;
    bucket.uploadedMs.set(keyAt(hour), bucket.nowMs);
  }
  return bucket;
}

test.each([
  { count: 168, ageDays: 0, listCount: 1 },
  { count: 20_000, ageDays: 0, listCount: 2 },
  { count: 20_000, ageDays: 350, listCount: 3 },
  { count: 2500, ageDays: 400, listCount: 6 },
])(
  "the newest of $count backups is found after $ageDays days with $listCount listings",
  async ({ count, ageDays, listCount }) => {
    const bucket = hourlyBackups(count);
    const found = await newestBackup(bucket.binding, "f", bucket.nowMs + ageDays * 24 * HOUR_MS);
    expect([found.backup?.key, bucket.listCount]).toEqual([keyAt(count - 1), listCount]);
  },
);

test("the backups of a cluster whose folder begins with the same name are not taken for ours", async () => {
  const bucket = hourlyBackups(1);
  await bucket.put(backupKey("f2", START_MS + HOUR_MS));
  expect((await storedKeys(bucket.binding, "f")).backups).toEqual([keyAt(0)]);
  expect((await newestBackup(bucket.binding, "f", bucket.nowMs)).backup?.key).toBe(keyAt(0));
});

test("each skipped run is recorded in a locked bucket, even if it is repeated", async () => {
  const bucket = hourlyBackups(1);
  bucket.lockMs = 100 * HOUR_MS;
  for (const hour of [1, 2, 3, 3]) {
    bucket.nowMs = START_MS + hour * HOUR_MS;
    await markUnchanged(bucket.binding, "f", bucket.nowMs);
    expect((await newestBackup(bucket.binding, "f", bucket.nowMs)).unchangedMs).toBe(bucket.nowMs);
  }
  expect(await storedKeys(bucket.binding, "f")).toEqual({
    backups: [keyAt(0)],
    markers: ["f/20270101T020000Z.unchanged", "f/20270101T030000Z.unchanged"],
  });
});

test("old backups are deleted as their locks end, and in batches once the lock is removed", async () => {
  const bucket = hourlyBackups(2500);
  const deleteAll = async () =>
    deleteOldest(bucket.binding, (await storedKeys(bucket.binding, "f")).backups);
  bucket.lockMs = 2497 * HOUR_MS;
  expect(await deleteAll()).toEqual({
    deleted: 3,
    deletionError: "The object is locked by the bucket policy. (10069)",
  });
  bucket.lockMs = 0;
  expect(await deleteAll()).toEqual({ deleted: 1000 });
  const { backups } = await storedKeys(bucket.binding, "f");
  expect([backups[0], backups.length]).toEqual([keyAt(1003), 1497]);
});

test("hourly runs that end after 350 of 1,000 clusters reach each of them within a day", () => {
  const clusters = Array.from({ length: 1000 }, (_, index) => index);
  const reached = Array.from({ length: 24 }, (_, hour) =>
    backupOrder(clusters, Date.UTC(2027, 0, 1, hour)).slice(-350),
  );
  expect(new Set(reached.flat()).size).toBe(1000);
});
