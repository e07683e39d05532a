/** The `quorate` command that tests and benchmarks start. */

import { join } from "node:path";

const ROOT = join(import.meta.dirname, "../..");

/** The script of the command: the one that `prepare-command.ts` has built, or else the sources. */
export const MAIN = process.env.QUORATE_BUILT_COMMAND ?? join(ROOT, "cli/main.ts");
