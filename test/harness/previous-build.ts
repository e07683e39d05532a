/** The sources of the builds from which the upgrade tests start. They use the dependencies of the current build. */

import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { assert, present } from "../../src/base/assert.ts";
import { STORAGE_VERSION } from "../../src/controller/format-store.ts";
import { STATE_LAYOUT } from "../../src/state/table/rows/layout.ts";

const ROOT = join(import.meta.dirname, "../..");
const SOURCES = [
  "package.json",
  "tsconfig.json",
  "cli",
  "client",
  "console",
  "host",
  "src",
  "tools",
  "workers",
];
const LAYOUT_FILE = "src/state/table/rows/layout.ts";
const LAYOUT = `STATE_LAYOUT = ${STATE_LAYOUT};`;

export interface PreviousBuild {
  /** The script of its `quorate` command. */
  readonly program: string;
  /** Whether a change between this build and the current one rebuilds the state. */
  readonly hasOtherLayout: boolean;
}

/** QUORATE_PREVIOUS_BUILD, or else the commit that introduced the current storage version. Throws without that history. */
export function previousRevision(): string {
  if (process.env.QUORATE_PREVIOUS_BUILD) return process.env.QUORATE_PREVIOUS_BUILD;
  const search = `-SSTORAGE_VERSION = ${STORAGE_VERSION};`;
  const log = git(
    "log",
    "--reverse",
    "--format=%H %P",
    search,
    "--",
    "src/controller/format-store.ts",
  );
  // In a shallow clone the oldest commit has no parent, and seems to add everything.
  const commit = /^(\w+) \w/.exec(log.toString())?.[1];
  return present(commit, "The upgrade test needs the git history. Run `git fetch --unshallow`");
}

/** Writes the sources of a git revision to an empty folder. */
export function extractRevision(revision: string, folder: string): PreviousBuild {
  // Earlier revisions lack some of the folders.
  const names = git("ls-tree", "--name-only", revision, ...SOURCES)
    .toString()
    .trim()
    .split("\n");
  execFileSync("tar", ["-x"], { cwd: folder, input: git("archive", revision, ...names) });
  return completeBuild(folder);
}

/** Copies the current sources to an empty folder, with another state layout and other keys for the names of topics. */
export function copyWithOtherLayout(folder: string): PreviousBuild {
  for (const name of SOURCES) cpSync(join(ROOT, name), join(folder, name), { recursive: true });
  replaceIn(join(folder, LAYOUT_FILE), LAYOUT, `STATE_LAYOUT = ${STATE_LAYOUT + 1000};`);
  replaceIn(
    join(folder, "src/state/table/rows/row-key.ts"),
    /(?<=["`])topic-name/g,
    "name-of-topic",
  );
  return completeBuild(folder);
}

function completeBuild(folder: string): PreviousBuild {
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  const hasOtherLayout = !readFileSync(join(folder, LAYOUT_FILE), "utf8").includes(LAYOUT);
  return { program: join(folder, "cli/main.ts"), hasOtherLayout };
}

function replaceIn(path: string, pattern: string | RegExp, replacement: string): void {
  const text = readFileSync(path, "utf8");
  const changed = text.replace(pattern, replacement);
  assert(changed !== text, `Cannot change the layout: ${path} does not contain ${pattern}`);
  writeFileSync(path, changed);
}

function git(...args: string[]): Buffer {
  return execFileSync("git", args, { cwd: ROOT, maxBuffer: 2 ** 28 });
}
