/** What the workerd process of Miniflare occupies, from Linux's /proc. */

import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/** The only workerd among the children of this process. */
export function workerdPid(): number {
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, "utf8").trim();
  const isWorkerd = (pid: string) => readFileSync(`/proc/${pid}/comm`, "utf8") === "workerd\n";
  return Number(children.split(" ").find(isWorkerd));
}

/** The path or the kind of each file descriptor. */
export function openFiles(pid: number): string[] {
  return readdirSync(`/proc/${pid}/fd`).flatMap((descriptor) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${descriptor}`);
    } catch {
      // It was closed after the listing.
      return [];
    }
  });
}
