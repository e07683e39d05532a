/** Finds the installed programs that tests need. */

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

/** The PATH of an ordinary user lacks the folders of programs such as nft. */
export const SYSTEM_PATH = [process.env.PATH, "/usr/sbin", "/sbin"].join(delimiter);

/** Returns the file of a program, or undefined if no folder of `searchPath` contains it. */
export function findProgram(name: string, searchPath = SYSTEM_PATH): string | undefined {
  return searchPath
    .split(delimiter)
    .map((folder) => join(folder, name))
    .find(existsSync);
}
