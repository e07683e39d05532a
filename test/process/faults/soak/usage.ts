/** Measures the memory, the open files and the storage of a controller, from /proc and from its directory. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

export interface Usage {
  /** The resident set of `quorate controller` and of each of its workerd processes. */
  readonly rssBytes: readonly number[];
  /** Of all these processes, including sockets. */
  readonly openFiles: number;
  readonly storageBytes: number;
}

/** Returns null if a process has ended or a folder was removed meanwhile. */
export function measureUsage(pids: () => readonly number[], directory: string): Usage | null {
  try {
    const running = pids();
    if (running.length === 0) return null;
    const files = readdirSync(directory, { recursive: true, encoding: "utf8" });
    const sizeOf = (file: string): number =>
      statSync(join(directory, file), { throwIfNoEntry: false })?.size ?? 0;
    return {
      rssBytes: running.map(rssBytesOf),
      openFiles: sum(running.map((pid) => readdirSync(`/proc/${pid}/fd`).length)),
      storageBytes: sum(files.map(sizeOf)),
    };
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return null;
    throw error;
  }
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function rssBytesOf(pid: number): number {
  const [, kib = 0] = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return Number(kib) * 1024;
}
