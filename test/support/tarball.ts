/** Packs the current files as a user does. */

import { execFile } from "node:child_process";
import { cpSync, existsSync, rmSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { ROOT } from "./command.ts";

const run = promisify(execFile);

/**
 * The environment of a user's shell: without the programs of this clone, and without the variables
 * of `npm run`.
 */
export const USER_ENV: NodeJS.ProcessEnv = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("npm_"))),
  PATH: String(process.env.PATH)
    .split(delimiter)
    .filter((path) => !path.includes("node_modules"))
    .join(delimiter),
};

/** Copies the files that git does not ignore to a new folder in `folder`, and returns its path. */
export async function copyClone(folder: string): Promise<string> {
  const clone = join(folder, "clone");
  const listed = await run("git", ["ls-files", "-zco", "--exclude-standard"], { cwd: ROOT });
  for (const path of listed.stdout.split("\0").filter(Boolean)) {
    if (existsSync(join(ROOT, path))) cpSync(join(ROOT, path), join(clone, path));
  }
  return clone;
}

/**
 * Runs `npm pack` and returns the path of the tarball in `folder`. It builds in a copy, so
 * concurrent tests share no dist/.
 */
export async function packTarball(folder: string): Promise<string> {
  const clone = await copyClone(folder);
  symlinkSync(join(ROOT, "node_modules"), join(clone, "node_modules"));
  const packed = await run("npm", ["pack", "-s", "--pack-destination", folder], { cwd: clone });
  rmSync(clone, { recursive: true });
  return join(folder, packed.stdout.trim());
}

/** Unpacks the tarball in `folder`, and returns the script of its `quorate` command. */
export async function packagedCommand(folder: string): Promise<string> {
  await run("tar", ["-xf", await packTarball(folder), "-C", folder]);
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  return join(folder, "package/cli/bin.js");
}
