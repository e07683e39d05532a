// Cleans up after this process exits, even after SIGKILL, when none of its own code can run.

import { spawn } from "node:child_process";
import type { Socket } from "node:net";

/** The folder is removed after a pause, in which workerd ends and stops writing to it. */
const SCRIPTS = { kill: 'kill -9 "$1"', remove: 'sleep 1; rm -rf -- "$1"' };

/**
 * Kills a process or removes a folder when this process ends, unless the returned function was
 * called. A shell waits for the end of a pipe, which the kernel closes. It has a process group of
 * its own, because test runners kill whole groups.
 */
export function afterThisProcess(action: keyof typeof SCRIPTS, target: string): () => void {
  const args = ["-c", `read line; ${SCRIPTS[action]}`, "quorate-watchdog", target];
  const shell = spawn("/bin/sh", args, {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
    cwd: "/",
  });
  // If there is no shell, the next start in the same folder kills any leftover processes.
  shell.on("error", () => undefined).unref();
  (shell.stdin as Socket | null)?.unref();
  return () => {
    shell.kill("SIGKILL");
  };
}
