/**
 * Buffers a log on local hosts, where each write to the log costs as much as the rest of the request. Lines are
 * written up to 20 ms late; those in the buffer are lost when the process is killed.
 */

import { executionContext } from "./wait-until.ts";

const MAX_LINES = 64;
const MAX_DELAY_MS = 20;

export class BufferedLog {
  #lines: string[] = [];

  /** Adds a line during a request. Without waitUntil, which keeps a later write alive, it is written at once. */
  write(line: string): void {
    this.#lines.push(line);
    const { waitUntil } = executionContext;
    if (waitUntil === null || this.#lines.length >= MAX_LINES) this.flush();
    else if (this.#lines.length === 1) waitUntil(this.#flushLater());
  }

  async #flushLater(): Promise<void> {
    await scheduler.wait(MAX_DELAY_MS);
    this.flush();
  }

  /** Writes the buffered lines now. */
  flush(): void {
    if (this.#lines.length === 0) return;
    console.log(this.#lines.join("\n"));
    this.#lines = [];
  }
}
