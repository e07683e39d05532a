/** Names the build that a benchmark measures. */

import { spawnSync } from "node:child_process";
import { join } from "node:path";

/** Files that are not part of the running product. Any other file, also a new one, counts. */
const NOT_MEASURED = [
  "*.md",
  "docs",
  "test",
  "ops",
  ".ci",
  ".github",
  "tools/reference",
  "tools/site",
  "tools/mutation",
];
const PATHS = ["--", ".", ...NOT_MEASURED.map((path) => `:(exclude)${path}`)];

/**
 * The last commit that changed the product, so that a commit of documents or tests between two runs
 * does not make another build. It is followed by "-dirty" if the product has uncommitted changes,
 * and is "unknown" outside a git checkout.
 */
export function buildOf(checkout = join(import.meta.dirname, "../..")): string {
  const git = (...args: string[]): string =>
    spawnSync("git", [...args, ...PATHS], { cwd: checkout, encoding: "utf8" }).stdout?.trim() ?? "";
  const commit = git("log", "-1", "--format=%H").slice(0, 8);
  if (commit === "") return "unknown";
  return git("status", "--porcelain") === "" ? commit : `${commit}-dirty`;
}
