/** The Worker of the build from which the upgrade test starts. */

import { execFileSync } from "node:child_process";
import { existsSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../src/base/assert.ts";
import { STATE_LAYOUT } from "../src/state/table/rows/layout.ts";
import { makeTestFolder } from "./kafka/test-folder.ts";

const ROOT = join(import.meta.dirname, "..");
const FORMAT_VERSION = /ROW_VERSION ?= ?(\d+)/;
const LAYOUT = /STATE_LAYOUT ?= ?(\d+)/;

/** The git revision in QUORATE_PREVIOUS_BUILD. Without one, the current build with other keys for the names of topics. */
export function previousBuild(current: string): {
  source: string;
  hasOtherLayout: boolean;
  /** The previous build refuses a database that the current one has opened. */
  refusesDowngrade: boolean;
} {
  const revision = process.env.QUORATE_PREVIOUS_BUILD;
  const source = revision === undefined ? withOtherLayout(current) : bundleRevision(revision);
  const differs = (pattern: RegExp) => pattern.exec(source)?.[1] !== pattern.exec(current)?.[1];
  return { source, hasOtherLayout: differs(LAYOUT), refusesDowngrade: differs(FORMAT_VERSION) };
}

function withOtherLayout(source: string): string {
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
