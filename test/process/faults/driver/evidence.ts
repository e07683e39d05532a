/**
 * The folder of a run: the output of the controllers, and after a violation the histories, the
 * report and the databases.
 */

import {
  cpSync,
  createWriteStream,
  mkdtempSync,
  rmSync,
  type WriteStream,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

export class Evidence {
  readonly folder: string;
  readonly #logs = new Map<number, WriteStream>();
  readonly #files = new Map<string, () => readonly unknown[]>();
  #isSaved = false;

  constructor(parentFolder: string) {
    this.folder = mkdtempSync(join(parentFolder, "quorate-faults-"));
  }

  /** Records a line that a process printed, or a signal that it got. */
  line(controllerId: number, line: string): void {
    let log = this.#logs.get(controllerId);
    if (log === undefined) {
      log = createWriteStream(join(this.folder, `controller-${controllerId}.log`));
      this.#logs.set(controllerId, log);
    }
    if (!log.writableEnded) log.write(`${performance.now().toFixed(1)} ${line}\n`);
  }

  /**
   * Adds a file that `save` writes, with one line for each item. Items other than strings become
   * JSON.
   */
  add(fileName: string, items: () => readonly unknown[]): void {
    this.#files.set(fileName, items);
  }

  save(report: object, dataPath: string): void {
    this.#isSaved = true;
    for (const [fileName, items] of this.#files) {
      const lines = items().map((item) => (typeof item === "string" ? item : JSON.stringify(item)));
      writeFileSync(join(this.folder, fileName), lines.join("\n"));
    }
    writeFileSync(join(this.folder, "report.json"), JSON.stringify(report, null, 2));
    cpSync(dataPath, join(this.folder, "data"), { recursive: true });
  }

  /** Removes the folder unless `save` was called. */
  async close(): Promise<void> {
    await Promise.all(
      [...this.#logs.values()].map((log) => new Promise<void>((done) => log.end(() => done()))),
    );
    if (!this.#isSaved) rmSync(this.folder, { recursive: true, force: true });
  }
}
