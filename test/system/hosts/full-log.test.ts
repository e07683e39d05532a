/** The file with the output of a controller cannot grow. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { formatControllers } from "../../harness/controllers.ts";
import { MAIN, testFolder } from "../../support/command.ts";
import { setQuotaAt } from "../../support/set-quota.ts";

/** In blocks of 512 or 1,024 bytes, depending on the shell. */
const MAX_FILE_BLOCKS = 100_000;

test("a controller starts and commits with a full log file, and reports the dropped lines after a rotation", async () => {
  const folder = testFolder();
  const [{ file, port }] = (await formatControllers({ folder })).controllers;
  const log = join(folder, "log");
  writeFileSync(log, "");
  truncateSync(log, MAX_FILE_BLOCKS * 1024);
  const script = `ulimit -f ${MAX_FILE_BLOCKS}; exec "$@" >>"$0" 2>&1`;
  const child = spawn("sh", ["-c", script, log, process.execPath, MAIN, "controller", file]);
  const exited = once(child, "exit");
  onTestFinished(() => void child.kill("SIGKILL"));
  await setQuotaAt(port, "alice");
  truncateSync(log);
  await setQuotaAt(port, "bob");
  child.kill();
  expect(await exited).toEqual([0, null]);
  expect(readFileSync(log, "utf8")).toMatch(
    /^\n\{"event":"log-lines-dropped","count":\d+,.*user=bob/s,
  );
});
