/** A second process on the directory of a running controller. */

import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isLocked, LOCK_FILE } from "../../../host/storage/data/kernel-lock.ts";
import { runningProcesses } from "../../../host/storage/data/running-processes.ts";
import { signalAll, workerdProcessesIn } from "../../harness/controller-process.ts";
import { startControllers } from "../../harness/controllers.ts";
import { MAIN, runUntil, startArguments, testFolder } from "../../support/command.ts";
import { setQuotaAt } from "../../support/set-quota.ts";

const OWN_CONTAINER = ["--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc"];

test("a controller in another container exits, with each of the two locks alone", async () => {
  const quorum = await startControllers({ folder: testFolder() });
  onTestFinished(quorum.close);
  const [{ file, port, directory }] = quorum.controllers;
  const before = workerdProcessesIn(directory);
  const expectRefusal = (...variables: string[]) => {
    const command = ["env", ...variables, process.execPath, MAIN, "controller", file];
    const options = { encoding: "utf8", timeout: 60_000, killSignal: "SIGKILL" } as const;
    expect(spawnSync("unshare", [...OWN_CONTAINER, ...command], options)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(
        `${directory} is in use by another process, possibly in another container.`,
      ),
    });
  };
  // Without the program `flock`, only the file is locked. Without the file, only flock remains.
  expectRefusal("PATH=/missing");
  rmSync(join(directory, LOCK_FILE));
  expectRefusal();
  await setQuotaAt(port, "alice");
  expect(workerdProcessesIn(directory)).toEqual(before);
});

test("a workerd process that outlives its host keeps the folder locked", async () => {
  const { args, data } = await startArguments();
  const { child } = await runUntil(args, "Press Ctrl-C");
  const workerd = workerdProcessesIn(data);
  onTestFinished(() => signalAll(workerdProcessesIn(data), "SIGKILL"));
  // The watchdog would kill workerd as soon as the host has gone.
  const name = `quorate-watchdog ${workerd[0]}`;
  process.kill(runningProcesses().find(({ command }) => command.endsWith(name))!.pid, "SIGKILL");
  child.kill("SIGKILL");
  await once(child, "exit");
  expect(isLocked(data)).toBe(true);
  signalAll(workerd, "SIGKILL");
  await expect.poll(() => isLocked(data)).toBe(false);
});
