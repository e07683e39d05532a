/** The temporary files of a command contain secrets, so none may stay behind. */

import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { verifyBackup } from "../../../host/restore/verify/verify-backup.ts";
import { testFolder } from "../../support/command.ts";

test("the check of a backup removes its temporary folder", () => {
  const [temporary, backup] = [testFolder(), join(testFolder(), "backup")];
  writeFileSync(backup, "not a backup");
  vi.stubEnv("TMPDIR", temporary);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(verifyBackup(backup).isRestorable).toBe(false);
  expect(readdirSync(temporary)).toEqual([]);
});
