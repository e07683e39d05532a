/** The Workers of the builds from which the upgrade tests start. */

import { execFileSync } from "node:child_process";
import { existsSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../src/base/assert.ts";
import { STATE_LAYOUT } from "../src/state/table/rows/layout.ts";
import { makeTestFolder } from "./kafka/test-folder.ts";

const ROOT = join(import.meta.dirname, "..");
const FORMAT_VERSION = /STORAGE_VERSION ?= ?(\d+)/;
const LAYOUT = /STATE_LAYOUT ?= ?(\d+)/;

/** Local processes of builds without this file cannot reach those of the current build. */
const FIRST_COMPATIBLE_FILE = "workers/bindings/voter-listeners.ts";

/** The commit that has added a file or folder; undefined in a clone without that history. */
export function revisionThatAdded(path: string): string | undefined {
  const args = ["log", "--diff-filter=A", "--format=%H %P", "--", path];
  const oldest = execFileSync("git", args, { cwd: ROOT, encoding: "utf8" }).split("\n").at(-2);
  // In a shallow clone the oldest commit has no parent, and seems to add everything.
  const [commit, parent] = oldest?.split(" ") ?? [];
  return parent ? commit : undefined;
}

/** QUORATE_PREVIOUS_BUILD, or else the oldest revision that can form a quorum with the current build. */
export function previousRevision(): string | undefined {
  return process.env.QUORATE_PREVIOUS_BUILD ?? revisionThatAdded(FIRST_COMPATIBLE_FILE);
}

/** How the storage of the Worker `source` differs from that of `current`. */
export function storageDifferences(
  source: string,
  current: string,
): {
  hasOtherLayout: boolean;
  /** The previous build refuses a database that the current one has opened. */
  refusesDowngrade: boolean;
} {
  const differs = (pattern: RegExp) => pattern.exec(source)?.[1] !== pattern.exec(current)?.[1];
  return { hasOtherLayout: differs(LAYOUT), refusesDowngrade: differs(FORMAT_VERSION) };
}

/** The same Worker with other keys for the names of topics, so that a change between the two rebuilds the state. */
export function withOtherLayout(source: string): string {
  assert(
    LAYOUT.test(source) && source.includes('childrenOf("topic-name")'),
    "Cannot change the layout of this build",
  );
  return source
    .replace(LAYOUT, `STATE_LAYOUT = ${STATE_LAYOUT + 1000}`)
    .replaceAll(/(?<=["`])topic-name(?=["/])/g, "name-of-topic");
}

/** The bundled Worker of a git revision. */
export function bundleRevision(revision: string): string {
  const folder = makeTestFolder("previous-build");
  const options = { cwd: folder.path, maxBuffer: 2 ** 28 };
  try {
    execFileSync("tar", ["-x"], {
      ...options,
      input: execFileSync("git", ["archive", revision], { ...options, cwd: ROOT }),
    });
    symlinkSync(join(ROOT, "node_modules"), join(folder.path, "node_modules"));
    // Revisions before the npm package have the bundler in cli/.
    const call = existsSync(join(folder.path, "cli/hosts/bundle.ts"))
      ? '(await import("./cli/hosts/bundle.ts")).bundleWorker()'
      : '(await import("#worker")).builtWorker()';
    const script = `process.stdout.write(await ${call})`;
    return execFileSync(
      process.execPath,
      ["--input-type=module", "-e", script],
      options,
    ).toString();
  } finally {
    folder.remove();
  }
}
