/** The commit that tests and benchmarks run on. */

import { spawnSync } from "node:child_process";

/**
 * Returns its short hash, followed by "-dirty" if the checkout has changes. Null outside a git
 * checkout.
 */
export function currentCommit(): string | null {
  const { status, stdout } = spawnSync("git", ["describe", "--always", "--dirty", "--exclude=*"], {
    cwd: import.meta.dirname,
    encoding: "utf8",
  });
  return status === 0 ? stdout.trim() : null;
}
