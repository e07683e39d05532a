// Finds processes of this machine: the owner of a data folder, controller processes that a killed
// start has left behind, and the processes that started this one.

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { writePrivateFile } from "../secrets/private-files.ts";

const isLinux = process.platform === "linux";

interface RunningProcess {
  readonly pid: number;
  /** The command with its arguments, separated by spaces. */
  readonly command: string;
}

/**
 * Returns a process's start time, which tells it apart from a later process with the same ID.
 * Returns null if the process is not running, or is a zombie.
 */
export function identityOf(pid: number): string | null {
  if (!isLinux) return runPs(["-o", "lstart=", "-p", String(pid)]).trim() || null;
  const text = readProcFile(pid, "stat");
  if (text === "") return null;
  // The fields after the name, which can contain spaces and parentheses. See proc_pid_stat(5).
  const {
    0: state,
    17: threads,
    19: startTime = null,
  } = text.slice(text.lastIndexOf(")") + 2).split(" ");
  // `state` describes only the main thread. Sockets stay open until the last thread has exited.
  return (state === "Z" || state === "X") && Number(threads) <= 1 ? null : startTime;
}

/** Writes which process runs, so that `recordedProcess` can find it later. */
export function recordProcess(path: string, pid: number): void {
  writePrivateFile(path, `${pid} ${identityOf(pid)}`);
}

/** The recorded process; null when it has ended, even if another process has got its id. */
export function recordedProcess(path: string): number | null {
  try {
    const [, pid, identity] = /^(\d+) (.+)$/s.exec(readFileSync(path, "utf8")) ?? [];
    return identityOf(Number(pid)) === identity ? Number(pid) : null;
  } catch {
    return null;
  }
}

/** Sends SIGKILL. A negative `pid` names a process group. */
export function killIfRunning(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has exited in the meantime.
  }
}

/** All processes whose command this one may read. */
export function runningProcesses(): RunningProcess[] {
  if (isLinux) {
    const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
    return pids.map((pid) => {
      return { pid, command: readProcFile(pid, "cmdline").split("\0").join(" ").trim() };
    });
  }
  return runPs(["-axww", "-o", "pid=,command="])
    .split("\n")
    .map((line) => {
      const [, pid, command = ""] = /^ *(\d+) +(.*?) *$/.exec(line) ?? [];
      return { pid: Number(pid), command };
    });
}

/**
 * The arguments of this process's parent, then those of its grandparent, and so on. Except on
 * Linux, an argument that contains spaces is split.
 */
export function* ancestorArguments(): Generator<string[]> {
  for (let pid = process.ppid; pid > 0;) {
    if (isLinux) {
      yield readProcFile(pid, "cmdline").split("\0");
      pid = Number(/^PPid:\s*(\d+)/m.exec(readProcFile(pid, "status"))?.[1]);
    } else {
      const line = runPs(["-ww", "-o", "ppid=,command=", "-p", String(pid)]);
      const [parent, ...args] = line.trim().split(/ +/);
      yield args;
      pid = Number(parent);
    }
  }
}

/**
 * False for a process in a container with its own process ids, and for one that has exited or
 * belongs to another user.
 */
export function isInOwnNamespace(pid: number): boolean {
  try {
    return !isLinux || readlinkSync(`/proc/${pid}/ns/pid`) === readlinkSync("/proc/self/ns/pid");
  } catch {
    return false;
  }
}

/** Empty when the process has exited. */
function readProcFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch {
    return "";
  }
}

/** Empty when no process matches, or when the system has no `ps`. */
function runPs(options: readonly string[]): string {
  try {
    return execFileSync("/bin/ps", options, {
      encoding: "utf8",
      // The start time identifies a process, so every caller must get the same text for it.
      env: { TZ: "UTC", LC_ALL: "en_US.UTF-8" },
      stdio: ["ignore", "pipe", "ignore"],
    });
  } catch {
    return "";
  }
}
