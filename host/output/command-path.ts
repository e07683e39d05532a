// How a terminal finds the `quorate` command. We never suggest npx for it: outside a clone or a
// project, npx would download somebody else's package of that name.

import { fileURLToPath } from "node:url";
import { shellWord } from "./shell-word.ts";

/** In the package, this module is part of a bundle in `dist`. */
const ROOT = import.meta.url.endsWith(".ts") ? "../.." : "..";
const COMMAND_FOLDER = fileURLToPath(new URL(`${ROOT}/ops`, import.meta.url));

/** The line that puts this installation's command on the PATH of a shell. */
export const PATH_LINE = `export PATH=${shellWord(COMMAND_FOLDER)}:$PATH`;
