/**
 * Measures the memory, the open files and the storage of a controller, from /proc and from its
 * directory.
 */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";

/**
 * The write-ahead log of workerd's list of alarms. It gets one frame every 10 s, so it grows for
 * longer than a run lasts.
 */
const ALARM_LOG = "metadata.sqlite-wal";
/** The header and 1,000 frames, after which SQLite reuses the file. */
const MAX_ALARM_LOG_BYTES = 32 + 1000 * 4120;

export interface Usage {
  /** The resident set of `quorate controller` and of its workerd. */
  readonly rssBytes: readonly number[];
  /** Of all these processes, including sockets. */
  readonly openFiles: number;
  /** Includes `ALARM_LOG` only as far as it exceeds its limit. */
  readonly storageBytes: number;
}

/** Returns null if a process has ended or a folder was removed meanwhile. */
export function measureUsage(pids: () => readonly number[], directory: string): Usage | null {
  try {
    const running = pids();
    if (running.length === 0) return null;
    const files = readdirSync(directory, { recursive: true, encoding: "utf8" });
    return {
      rssBytes: running.map(rssBytesOf),
      openFiles: sum(running.map((pid) => readdirSync(`/proc/${pid}/fd`).length)),
      storageBytes: sum(files.map((file) => storageBytesOf(join(directory, file)))),
    };
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return null;
    throw error;
  }
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function storageBytesOf(path: string): number {
  const bytes = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  return basename(path) === ALARM_LOG ? Math.max(0, bytes - MAX_ALARM_LOG_BYTES) : bytes;
}

function rssBytesOf(pid: number): number {
  const [, kib = 0] = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return Number(kib) * 1024;
}
