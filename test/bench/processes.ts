/** The processes of a member. */

import type { ChildProcess } from "node:child_process";
import { closeSync, openSync, readdirSync, readFileSync } from "node:fs";
import { identityOf } from "../../host/storage/data/running-processes.ts";
import { waitUntil } from "../harness/kafka/deadline.ts";
import type { Host } from "../harness/network/host.ts";
import type { CommandLine } from "../harness/network/namespace.ts";

/**
 * Starts a program whose output is appended to a file, so that this process spends no time on it.
 */
export function spawnLogged(host: Host, command: CommandLine, logPath: string): ChildProcess {
  const log = openSync(logPath, "a");
  try {
    return host.spawn(command, { stdio: ["ignore", log, log] });
  } finally {
    closeSync(log);
  }
}

/** Sends SIGTERM, and waits until the process and its descendants have exited. */
export async function terminate(pid: number | null | undefined): Promise<void> {
  if (pid == null) throw new Error("Cannot stop a process that is not running");
  const pids = processTree(pid);
  process.kill(pid, "SIGTERM");
  await waitUntil(`process ${pid} has exited`, 60_000, () => pids.every((one) => !identityOf(one)));
}

/** The ids of a process and of all its descendants. */
export function processTree(pid: number): number[] {
  const all = readdirSync("/proc").map(Number).filter(Number.isInteger);
  const parents = new Map(all.map((id) => [id, statusField(id, "PPid")]));
  const tree = [pid];
  for (const parent of tree) tree.push(...all.filter((id) => parents.get(id) === parent));
  return tree;
}

/** The sum of the resident set sizes. Pages that the processes share count for each. */
export function treeRssMb(pid: number): number {
  return processTree(pid).reduce((sum, id) => sum + statusField(id, "VmRSS"), 0) / 1024;
}

/**
 * The sum of the proportional set sizes. A page that several processes of the machine share is
 * divided among them.
 */
export function treePssMb(pid: number): number {
  return (
    processTree(pid).reduce((sum, id) => sum + statusField(id, "Pss", "smaps_rollup"), 0) / 1024
  );
}

/** 0 if the process has ended. */
function statusField(pid: number, name: string, file = "status"): number {
  try {
    const status = readFileSync(`/proc/${pid}/${file}`, "utf8");
    return Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(status)?.[1] ?? 0);
  } catch {
    return 0;
  }
}
