// The `quorate` command.

import "./node-version.js";
import { exitWithError } from "./command/exit-status.ts";
import { createProgram } from "./program.ts";

createProgram(process.argv.slice(2))
  .then((program) => program.parseAsync())
  .catch(exitWithError);
