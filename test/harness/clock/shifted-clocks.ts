/**
 * Sets the system clocks of single workerd processes, with a library that they preload. Needs Linux
 * and a C compiler.
 */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** The names of the folders of the processes of `quorate start`. */
const PROCESSES = ["single", "controller-1", "controller-2", "controller-3"];

export class ShiftedClocks {
  readonly #folder: string;
  /** The environment variables of the processes. */
  readonly environment: Readonly<Record<string, string>>;

  /** Compiles the library into an existing folder. All clocks are right at first. */
  constructor(folder: string) {
    this.#folder = folder;
    const library = join(folder, "shift-clock.so");
    const source = join(import.meta.dirname, "shift-clock.c");
    execFileSync("cc", ["-shared", "-fPIC", "-o", library, source, "-ldl"]);
    for (const name of PROCESSES) writeFileSync(join(folder, name), new BigInt64Array(1));
    this.environment = { LD_PRELOAD: library, SHIFTED_CLOCKS: folder };
  }

  /**
   * Sets the clock of a controller's process, or of the one for all controllers, to the real time
   * plus `seconds`.
   */
  set(process: number | "single", seconds: number): void {
    const path = join(this.#folder, process === "single" ? process : `controller-${process}`);
    // The file is mapped into the process, so it must not be truncated.
    writeFileSync(path, BigInt64Array.of(BigInt(seconds)), { flag: "r+" });
  }
}
