// Writes the log of a long-running command. If the disk is full, the pipe is closed or the reader
// stalls, we drop lines and keep running. The number of dropped lines is logged later.

import type { Writable } from "node:stream";

/** Node queues the lines that a pipe does not accept. */
const MAX_QUEUED_BYTES = 16 * 1024 * 1024;
/** How long a stalled reader can delay the exit. */
const MAX_FLUSH_MS = 5000;

export class ServiceLog {
  readonly #stream: Writable;
  readonly #describeLoss: (count: number) => string;
  #droppedCount = 0;
  /** Whether the last write failed, and so may have left a partial line. */
  #hasFailed = false;

  /** `describeLoss` returns the line that reports dropped lines when the stream works again. */
  constructor(stream: Writable, describeLoss: (count: number) => string) {
    this.#stream = stream.on("error", () => undefined);
    this.#describeLoss = describeLoss;
  }

  write(line: string): void {
    if (this.#stream.writableLength >= MAX_QUEUED_BYTES) {
      this.#droppedCount += 1;
      return;
    }
    const count = this.#droppedCount;
    const separator = this.#hasFailed ? "\n" : "";
    const notice = count === 0 ? "" : `${separator}${this.#describeLoss(count)}\n`;
    this.#droppedCount = 0;
    this.#hasFailed = false;
    this.#stream.write(`${notice}${line}\n`, (error) => {
      if (!error) return;
      this.#droppedCount += count + 1;
      this.#hasFailed = true;
    });
  }

  /** Resolves when the queued lines are written, or after a few seconds. */
  flush(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, MAX_FLUSH_MS);
      this.#stream.write("", () => {
        clearTimeout(timer);
        resolve();
      });
    });
  }
}
