/** Saving a backup to a file, and testing it with `quorate verify`. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { verifyBackup } from "../../../host/restore/verify/verify-backup.ts";
import { quorate, testFolder } from "../../support/command.ts";
import { RestartCluster } from "../../unit/client/restart-cluster.ts";

test("a good backup passes the test without a cluster, and a damaged one exits with 2", async () => {
  const file = join(testFolder(), "metadata.backup");
  expect(() => verifyBackup(file)).toThrow(`${file} does not exist.`);
  await saveBackup((await RestartCluster.start()).client, file);
  expect(quorate(["verify", file])).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^The backup is intact.*Contents: brokers 3, topics 1,/s),
  });

  const bytes = readFileSync(file);
  const flipped = bytes.map((byte, index) => (index === bytes.length - 200 ? byte ^ 1 : byte));
  for (const damaged of ["", flipped, bytes.subarray(0, -100)]) {
    writeFileSync(file, damaged);
    expect(verifyBackup(file).isRestorable).toBe(false);
  }
  expect(quorate(["verify", file])).toMatchObject({
    status: 2,
    stdout: expect.stringMatching(/^The backup cannot be restored.*has \d+ of \d+ bytes/s),
  });
});

test("`quorate backup list` does not take the word for a file name", () => {
  expect(quorate(["backup", "list"], { cwd: testFolder() })).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('has no subcommand "list". Nothing was saved.'),
  });
});
