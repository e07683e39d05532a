/** The processes that a command has started. Reads /proc, so it needs Linux. */

import { readdirSync, readFileSync } from "node:fs";

/** Processes and descriptors can disappear while they are listed. */
export function orElse<T>(read: () => T, gone: T): T {
  try {
    return read();
  } catch {
    return gone;
  }
}

export function withDescendants(pid: string): string[] {
  const children = readdirSync("/proc").filter((name) => {
    return orElse(() => readFileSync(`/proc/${name}/status`, "utf8"), "").includes(
      `\nPPid:\t${pid}\n`,
    );
  });
  return [pid, ...children.flatMap(withDescendants)];
}
