/** Cleans up after an interrupted run. */

import { mkdtempSync, rmSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { runningProcesses } from "../../host/storage/data/running-processes.ts";
import { signalAll } from "./controller-process.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Moves the temporary files of this process into one folder, which is removed at exit, and turns
 * signals into a normal exit: controllers have their own process groups and are killed when this
 * process exits. Returns the function that removes the folder, for a caller of `process.exit`.
 */
export function cleanUpOnExit(): () => void {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  process.env.TMPDIR = folder;
  const remove = (): void => {
    // `quorate controller` would notice the end of this process only later, and write into the
    // folder until then.
    const users = runningProcesses().filter(({ command }) => command.includes(`${folder}/`));
    signalAll(
      users.map(({ pid }) => pid),
      "SIGKILL",
    );
    rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  };
  process.once("beforeExit", remove);
  for (const signal of SIGNALS) {
    process.once(signal, () => {
      // The last exit handler, so that the processes that write there have been killed.
      process.once("exit", remove);
      process.exit(128 + constants.signals[signal]);
    });
  }
  return remove;
}
