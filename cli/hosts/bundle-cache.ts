// Reuses the bundle of the previous start while its sources are unchanged. Bundling takes a third of the time of a start.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { bundleWorker } from "./bundle.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
/** Everything that the bundle depends on, among it the bundler's options and the installed packages. */
const SOURCE_FOLDERS = ["src", "workers", "console", "cli/hosts"];
const SOURCE_FILES = [
  "package.json",
  "package-lock.json",
  "tsconfig.json",
  "node_modules/.package-lock.json",
];

const STAMP_START = "\n// quorate-bundle ";

interface BundleSources {
  /** The folder of the project. */
  readonly rootPath: string;
  bundle(): Promise<string>;
}

/**
 * Returns the source of the Worker: the content of `previousPath` if it is an intact result of this function for the same
 * files, and otherwise a new bundle.
 */
export async function currentBundle(
  previousPath: string,
  { rootPath, bundle }: BundleSources = { rootPath: ROOT, bundle: bundleWorker },
): Promise<string> {
  const versions = fileVersions(rootPath);
  const previous = textOrEmpty(previousPath);
  const isCurrent =
    previous === stamped(previous.slice(0, previous.lastIndexOf(STAMP_START)), versions);
  return isCurrent ? previous : stamped(await bundle(), versions);
}

/** The hash includes the source, so a file that was damaged or edited does not match. */
function stamped(source: string, versions: string): string {
  const hash = createHash("sha256").update(versions).update(source).digest("hex");
  return `${source}${STAMP_START}${hash}\n`;
}

/** Uses the time of the last status change: unlike the modification time, no copy or archive preserves it. */
function fileVersions(rootPath: string): string {
  const inFolders = SOURCE_FOLDERS.flatMap((folder) => {
    const entries = readdirSync(join(rootPath, folder), { recursive: true, withFileTypes: true });
    return entries.map(({ parentPath, name }) => join(parentPath, name));
  });
  const paths = [...inFolders, ...SOURCE_FILES.map((name) => join(rootPath, name))];
  const versions = paths.map((path) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    return `${path} ${stats?.ino} ${stats?.size} ${stats?.ctimeMs}`;
  });
  return versions.join("\n");
}

function textOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    // The first start, or a damaged folder, which the start of the process reports.
    return "";
  }
}
