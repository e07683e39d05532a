// The locks of directories.

import { readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  isDatabaseOpen,
  isLocked,
  LOCK_FILE,
  tryLock,
} from "../../../host/storage/data/kernel-lock.ts";
import { decideReplacement } from "../../../host/storage/data/replacement.ts";
import { testFolder } from "../../support/command.ts";

test("a directory has one owner at a time, also on a machine that has only Node", () => {
  const folder = testFolder();
  vi.stubEnv("PATH", folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const lock = tryLock(folder);
  expect([tryLock(folder), isLocked(folder)]).toEqual([null, true]);
  lock?.release();
  expect(isLocked(folder)).toBe(false);
});

test("a directory stays locked if its lock file is deleted", () => {
  const folder = testFolder();
  onTestFinished(tryLock(folder)!.release);
  rmSync(join(folder, LOCK_FILE));
  expect([isLocked(folder), tryLock(folder)]).toEqual([true, null]);
});

test("the lock on the file alone, which is all that Apache takes, keeps others out", () => {
  const folder = testFolder();
  const apache = new DatabaseSync(join(folder, LOCK_FILE));
  apache.exec("BEGIN EXCLUSIVE");
  expect([isLocked(folder), tryLock(folder)]).toEqual([true, null]);
  apache.close();
  expect(isLocked(folder)).toBe(false);
});

test("a lock file that cannot be locked is an error, and leaves no lock behind", () => {
  const folder = testFolder();
  writeFileSync(join(folder, LOCK_FILE), "not empty".repeat(100));
  expect(() => tryLock(folder)).toThrow("It must be an empty file that this user can write.");
  rmSync(join(folder, LOCK_FILE));
  expect(isLocked(folder)).toBe(false);
});

test("a database counts as open while another connection has it, even an idle one", () => {
  const path = join(testFolder(), "database");
  const database = new DatabaseSync(path);
  database.exec("PRAGMA journal_mode = WAL; CREATE TABLE t (a)");
  expect(isDatabaseOpen(path)).toBe(true);
  database.close();
  expect(isDatabaseOpen(path)).toBe(false);
});

test("a replacement is refused while another one is written", () => {
  const folder = testFolder();
  const second = () => decideReplacement(folder, [], () => undefined);
  expect(() => decideReplacement(folder, [], second)).toThrow(
    "Another process is replacing the controllers",
  );
});

test("the lock file is private, so that another user cannot hold a lock on it", () => {
  const folder = testFolder();
  const umask = process.umask(0o022);
  onTestFinished(() => void process.umask(umask));
  tryLock(folder)!.release();
  expect(statSync(join(folder, LOCK_FILE)).mode & 0o777).toBe(0o600);
});

test("a missing database is not open, and the check does not create it", () => {
  const folder = testFolder();
  expect(isDatabaseOpen(join(folder, "database"))).toBe(false);
  expect(readdirSync(folder)).toEqual([]);
});
