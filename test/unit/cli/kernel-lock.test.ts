// The locks of directories.

import { expect, onTestFinished, test, vi } from "vitest";
import { isLocked, tryLock } from "../../../host/storage/data/kernel-lock.ts";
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

test("a replacement is refused while another one is written", () => {
  const folder = testFolder();
  const second = () => decideReplacement(folder, [], () => undefined);
  expect(() => decideReplacement(folder, [], second)).toThrow(
    "Another process is replacing the controllers",
  );
});
