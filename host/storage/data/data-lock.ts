// Locks a data folder for one quorum. Two quorums on one folder would run the same voters twice, which breaks consensus.

import { existsSync, readdirSync, realpathSync, rmSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { processFolder } from "../../workerd/controller-databases.ts";
import { createPrivateFolder, makePrivate } from "../secrets/private-files.ts";
import { isMetadataDirectory } from "./metadata-directory.ts";
import {
  identityOf,
  recordedProcess,
  recordProcess,
  runningProcesses,
} from "./running-processes.ts";

/** What makes up the cluster in a data folder. */
export const CLUSTER_ENTRIES = [
  "single",
  "processes",
  "controller-ids",
  "kafka-port",
  "protection",
];
/** What the commands create in a data folder. */
const OWN_ENTRIES = [
  ...CLUSTER_ENTRIES,
  "lock",
  "formatting",
  "bootstrap-token",
  "restoring",
  "restored",
  "replaced",
];
const WRITABLE_BY_OTHERS = 0o022;

const POLL_MS = 20;
const MAX_POLLS = 1500;

/** Locks a data folder for this process and makes it private; returns the function that unlocks it. */
export function lockDataFolder(
  folder: string,
  advice = "Use --data for another folder.",
): () => void {
  if (isMetadataDirectory(folder)) {
    throw new Error(
      `${folder} is the metadata directory of one controller, but this command needs all voters. See docs/operating/machines.md.`,
    );
  }
  createPrivateFolder(folder);
  const path = resolve(folder, "lock");
  const owner = recordedProcess(path);
  if (owner !== null) {
    throw new Error(`Data folder ${folder} is in use by process ${owner}. ${advice}`);
  }
  restrictAccess(folder);
  recordProcess(path, process.pid);
  return () => rmSync(path, { force: true });
}

/** Throws if a quorum runs on the folder, or a controller that a killed start has left behind. */
export function requireStopped(folder: string, advice = "Stop the quorum first."): void {
  if (!existsSync(folder)) return;
  const pid = runningProcessOf(folder) ?? workerdProcessesOf(folder)[0]?.pid;
  if (pid === undefined) return;
  throw new Error(`Data folder ${folder} is in use by process ${pid}. ${advice}`);
}

/** The process that has locked a data folder or a metadata directory; null if there is none. */
export function runningProcessOf(folder: string): number | null {
  return (
    recordedProcess(resolve(folder, "lock")) ??
    recordedProcess(resolve(processFolder(folder), "lock"))
  );
}

/** A folder that also has other contents, such as a home folder, keeps its own mode. */
function restrictAccess(folder: string): void {
  const names = readdirSync(folder);
  const own = names.filter((name) => OWN_ENTRIES.includes(name));
  const isDedicated = own.length === names.length;
  const { mode, uid } = statSync(folder);
  // Windows has no user ids. Root owns the mount points of volumes.
  const userId = process.getuid?.();
  const isShared =
    (uid !== userId && uid !== 0) || (!isDedicated && (mode & WRITABLE_BY_OTHERS) !== 0);
  if (userId !== undefined && isShared) {
    throw new Error(
      `Other users can write to the data folder ${folder}. Use --data for a folder of your own, or a new one.`,
    );
  }
  if (isDedicated && uid === userId) makePrivate(realpathSync(folder));
  else for (const name of own) makePrivate(resolve(folder, name));
}

/**
 * Kills the controller processes of a locked data folder, which a killed start has left behind. Returns whether there were any.
 */
export async function killLeftProcesses(folder: string): Promise<boolean> {
  const left = workerdProcessesOf(folder);
  await killProcesses(left);
  return left.length > 0;
}

/** See `identityOf`. */
interface KnownProcess {
  readonly pid: number;
  readonly identity: string | null;
}

/** Kills those of the processes that still run, and waits until they have closed their files and ports. */
export async function killProcesses(processes: readonly KnownProcess[]): Promise<void> {
  const isRunning = ({ pid, identity }: KnownProcess): boolean =>
    identity !== null && identityOf(pid) === identity;
  for (const { pid } of processes.filter(isRunning)) kill(pid);
  for (let polls = 0; processes.some(isRunning); polls++) {
    if (polls === MAX_POLLS) {
      throw new Error(`Cannot end processes ${processes.map(({ pid }) => pid).join(", ")}.`);
    }
    await wait(POLL_MS);
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has exited in the meantime.
  }
}

/** The workerd processes with a configuration in the data folder. */
export function workerdProcessesOf(folder: string): KnownProcess[] {
  const start = `${realpathSync(folder)}/`;
  return runningProcesses()
    .filter(({ command }) => {
      const config = /workerd serve --control-fd=3 (?:--\S+ )*(.+) config$/.exec(command)?.[1];
      return config?.startsWith(start);
    })
    .map(({ pid }) => ({ pid, identity: identityOf(pid) }));
}
