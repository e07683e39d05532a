// A data folder that does not outlast this process.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterThisProcess } from "../workerd/watchdog.ts";

/**
 * Only its owner can open the folder. Unless `remove` is called, it is removed shortly after this
 * process has ended.
 */
export function temporaryFolder(): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), "quorate-temporary-"));
  const cancel = afterThisProcess("remove", path);
  return {
    path,
    remove() {
      rmSync(path, { recursive: true, force: true });
      cancel();
    },
  };
}
