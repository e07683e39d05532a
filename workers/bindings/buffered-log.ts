/**
 * Buffers a log on local hosts, where each write to the log costs as much as the rest of the request. Lines are
 * written up to 20 ms late; those in the buffer are lost when the process is killed.
 */

import { executionContext } from "./wait-until.ts";

/** More than a batch of changes causes, so that its responses do not wait for the write. */
const MAX_LINES = 512;
const MAX_DELAY_MS = 20;

export class BufferedLog<Entry> {
  readonly #lineOf: (entry: Entry) => string;
  #entries: Entry[] = [];

  /** `lineOf` runs when the buffer is written, so that no response waits for it. Entries must not change until then. */
  constructor(lineOf: (entry: Entry) => string) {
    this.#lineOf = lineOf;
  }

  /** Adds a line during a request. Without waitUntil, which keeps a later write alive, it is written at once. */
  write(entry: Entry): void {
    this.#entries.push(entry);
    const { waitUntil } = executionContext;
    if (waitUntil === null || this.#entries.length >= MAX_LINES) this.flush();
    else if (this.#entries.length === 1) waitUntil(this.#flushLater());
  }

  async #flushLater(): Promise<void> {
    await scheduler.wait(MAX_DELAY_MS);
    this.flush();
  }

  /** Writes the buffered lines now. */
  flush(): void {
    if (this.#entries.length === 0) return;
    console.log(this.#entries.map(this.#lineOf).join("\n"));
    this.#entries = [];
  }
}
