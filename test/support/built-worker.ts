/** The module `#worker` in the layers that build the command in their global setup. */

import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { MAIN } from "../harness/command.ts";

/** Returns the Worker with its console. */
export function builtWorker(): Promise<string> {
  return readFile(join(dirname(MAIN), "worker.js"), "utf8");
}
