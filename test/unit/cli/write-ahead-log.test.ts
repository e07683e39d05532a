// The check of write-ahead logs, on files that SQLite has written.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  hasEveryCommit,
  writeAheadLogDamage,
} from "../../../host/storage/databases/write-ahead-log.ts";

const HEADER = 32;
const FRAME = 24 + 4096;
const SECTOR = 512;

let folder: string;
let database: DatabaseSync;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-wal-"));
  database = new DatabaseSync(join(folder, "original"));
  database.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; PRAGMA wal_autocheckpoint = 0;
    CREATE TABLE t (value BLOB)`);
});

afterEach(() => {
  database.close();
  rmSync(folder, { recursive: true });
});

const log = (): Buffer => readFileSync(join(folder, "original-wal"));
const positionOf = (frame: number): number => HEADER + (frame - 1) * FRAME;
const frameCount = (): number => (log().length - HEADER) / FRAME;

function insert(bytes: number, transactions = 1): void {
  for (let count = 0; count < transactions; count++)
    database.exec(`INSERT INTO t VALUES (randomblob(${bytes}))`);
}

function check(bytes: Uint8Array): string | null {
  writeFileSync(join(folder, "copy-wal"), bytes);
  return writeAheadLogDamage(join(folder, "copy"));
}

function flipped(bytes: Buffer, position: number, mask = 1): Buffer {
  const copy = Buffer.from(bytes);
  copy[position]! ^= mask;
  return copy;
}

/** The file after a power failure in which one sector has kept its former contents. */
function torn(before: Buffer, after: Buffer, sector: number): Buffer {
  const copy = Buffer.from(after);
  const [start, end] = [sector * SECTOR, Math.min((sector + 1) * SECTOR, copy.length)];
  copy.fill(0, start, end).set(before.subarray(start, end), start);
  return copy;
}

test("an intact, empty or absent log has no damage", () => {
  insert(5000, 3);
  expect(check(log())).toBeNull();
  expect(check(new Uint8Array())).toBeNull();
  expect(writeAheadLogDamage(join(folder, "absent"))).toBeNull();
});

test("a flip in any field of any frame before the last transaction is damage", () => {
  insert(5000, 3);
  const frames = frameCount();
  insert(5000);
  const bytes = log();
  for (let frame = 1; frame <= frames; frame++) {
    for (const offset of [0, 3, 4, 7, 8, 15, 16, 23, 24, 2000, FRAME - 1]) {
      expect(check(flipped(bytes, positionOf(frame) + offset))).toMatch(`frame ${frame} of`);
    }
  }
});

test("a flip in any bit of the header is damage", () => {
  insert(10, 3);
  for (let bit = 0; bit < 8 * HEADER; bit++) {
    expect(check(flipped(log(), bit >> 3, 1 << (bit & 7)))).toMatch(/^the header of/);
  }
});

test("a zeroed first sector is damage, and the description counts the intact commits", () => {
  insert(10, 3);
  expect(check(log().fill(0, 0, SECTOR))).toBe(
    "the header of the write-ahead log is invalid, and 3 later commits would be lost",
  );
});

test("a flip that erases the commit marker before the last transaction is damage", () => {
  insert(10);
  const frame = frameCount();
  insert(10);
  expect(log().readUInt32BE(positionOf(frame) + 4)).toBe(2);
  expect(check(flipped(log(), positionOf(frame) + 7, 2))).toMatch(`frame ${frame} of`);
});

test("a log that ends at any position has no damage", () => {
  insert(5000, 3);
  const bytes = log();
  for (let end = 0; end < bytes.length; end += 509)
    expect(check(bytes.subarray(0, end))).toBeNull();
});

test("a last transaction that lacks any sector is no damage, also the first of a file", () => {
  for (let before: Buffer = Buffer.alloc(0), count = 0; count < 3; count++) {
    const after = log();
    for (let sector = 0; sector * SECTOR < after.length; sector++)
      expect(check(torn(before, after, sector))).toBeNull();
    before = after;
    insert(9000);
  }
});

test("a torn transaction over the commit frames of an earlier generation is no damage", () => {
  insert(10, 45);
  database.exec("PRAGMA wal_checkpoint(RESTART)");
  insert(10);
  const before = log();
  insert(180_000);
  const after = log();
  // The headers of frames 21 and 42 cross the boundary of a sector.
  for (const frame of [2, 20, 21, 22, 42]) {
    const sector = Math.floor(positionOf(frame) / SECTOR);
    expect(check(torn(before, after, sector))).toBeNull();
    expect(check(torn(before, after, sector + 1))).toBeNull();
  }
});

test("a flip counts in the current generation, and not in the rest of an earlier one", () => {
  insert(10, 20);
  database.exec("PRAGMA wal_checkpoint(RESTART)");
  insert(10, 3);
  expect(check(log())).toBeNull();
  expect(check(flipped(log(), positionOf(10) + 100))).toBeNull();
  expect(check(flipped(log(), positionOf(2) + 100))).toMatch("frame 2 of");
});

test("the frames of a rolled-back transaction are no damage", () => {
  database.exec("PRAGMA cache_size = 2; BEGIN");
  insert(100_000);
  database.exec("UPDATE t SET value = randomblob(100000); ROLLBACK");
  expect(frameCount()).toBeGreaterThan(20);
  expect(check(log())).toBeNull();
  insert(10, 3);
  expect(check(log())).toBeNull();
});

test("the rest of a torn transaction is no damage after later transactions have overwritten its start", () => {
  const before = log();
  insert(40_000);
  writeFileSync(join(folder, "next"), readFileSync(join(folder, "original")));
  writeFileSync(join(folder, "next-wal"), flipped(log(), before.length + 100));
  const next = new DatabaseSync(join(folder, "next"));
  for (let count = 0; count < 3; count++) {
    next.exec("INSERT INTO t VALUES (1)");
    const bytes = readFileSync(join(folder, "next-wal"));
    expect(bytes.length).toBe(log().length);
    expect(check(bytes)).toBeNull();
  }
  next.close();
});

test("the index of the last process reveals a damaged or missing last transaction", () => {
  insert(100, 3);
  writeFileSync(join(folder, "copy-shm"), readFileSync(join(folder, "original-shm")));
  const logs = [log(), flipped(log(), log().length - 1), log().subarray(0, -FRAME)];
  expect(logs.map((bytes) => [check(bytes), hasEveryCommit(join(folder, "copy"))])).toEqual([
    [null, true],
    [null, false],
    [null, false],
  ]);
});
