/** A temporary folder for the data, logs and configurations of one test. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates an empty folder. With QUORATE_KAFKA_KEEP it is kept after the test for inspection. */
export function makeTestFolder(name: string): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), `quorate-${name}-`));
  return {
    path,
    remove: () => {
      if (process.env.QUORATE_KAFKA_KEEP === undefined)
        rmSync(path, { recursive: true, force: true });
    },
  };
}
