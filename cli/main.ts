// The `quorate` command.

import { exitWithError } from "./command/explain.ts";
import { createProgram } from "./program.ts";

createProgram().parseAsync().catch(exitWithError);
