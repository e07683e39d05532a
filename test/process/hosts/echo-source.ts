/** The bundled source of `echo-worker.ts`. */

import { join } from "node:path";
import { bundleWorker } from "../../../tools/build/worker.ts";

export const workerSource = await bundleWorker(join(import.meta.dirname, "echo-worker.ts"));
