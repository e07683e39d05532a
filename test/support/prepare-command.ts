/**
 * Global setup of the layers that start Quorate: builds the command and the Worker once. From the sources, each process
 * would load hundreds of TypeScript files and bundle the Worker again.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildCommand } from "../../harness/command.ts";

export async function setup(): Promise<void> {
  // Vitest calls this once for each layer of a run.
  if (process.env.QUORATE_BUILT_COMMAND !== undefined) return;
  const folder = mkdtempSync(join(tmpdir(), "quorate-build-"));
  process.once("exit", () => rmSync(folder, { recursive: true }));
  process.env.QUORATE_BUILT_COMMAND = await buildCommand(folder);
}
