import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findDatabase } from "../../../host/storage/databases/controller-databases.ts";
import { signalAll, workerdProcessesIn } from "../../harness/controller-process.ts";
import { formatControllers, startControllers } from "../../harness/controllers.ts";
import { MAIN, runUntil, testFolder } from "../../support/command.ts";
import { setQuotaAt } from "../../support/set-quota.ts";

test("a controller survives a closed output, stray signals, and the deletion of its working and temporary folders", async () => {
  const folder = testFolder();
  // The path is too long for a socket.
  const quorum = await formatControllers({ folder: join(folder, "long".repeat(20)) });
  const [{ file, port, directory }] = quorum.controllers;
  const cwd = join(folder, "cwd");
  mkdirSync(cwd);
  const temporary = mkdtempSync("/tmp/quorate-");
  onTestFinished(() => rmSync(temporary, { recursive: true }));
  const env = { TMPDIR: temporary, HOME: join(folder, "missing") };
  const { child, stop } = await runUntil([MAIN, "controller", file], "controller-started", {
    cwd,
    env,
  });

  child.stdout?.destroy();
  child.stderr?.destroy();
  for (const signal of ["SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2"] as const) child.kill(signal);
  rmSync(cwd, { recursive: true });
  for (const name of readdirSync(temporary)) rmSync(join(temporary, name), { recursive: true });
  await setQuotaAt(port, "alice");
  signalAll(workerdProcessesIn(directory), "SIGKILL");
  await setQuotaAt(port, "bob");
  await stop();
  expect(child.exitCode).toBe(0);
});

test("after a stop, all changes are in the main file of the database", async () => {
  const quorum = await startControllers({ folder: testFolder() });
  onTestFinished(quorum.close);
  const [controller] = quorum.controllers;
  await setQuotaAt(controller.port, "alice");
  expect(await controller.stop()).toBe(0);
  const database = findDatabase(controller.directory, 1)!;
  expect(existsSync(`${database}-wal`)).toBe(false);
  expect(readFileSync(database).includes("alice")).toBe(true);
});
