// The `quorate` command.

import { exitWithError } from "./command/exit-status.ts";
import { createProgram } from "./program.ts";

createProgram().parseAsync().catch(exitWithError);
