// Reports why connections of clients fail. Clients retry several times per second, so each cause is reported once per address.

import { type WriteLine, writeEvent } from "../tls/write-event.ts";

/** A failure that persists is reported again after this time. */
const WINDOW_MS = 3_600_000;
/** Bounds the memory and the lines of a window. */
const MAX_REPORTS = 1000;

export class ClientFailures {
  readonly #listener: string;
  readonly #writeLine: WriteLine;
  readonly #reported = new Set<string>();
  #windowStartMs = performance.now();

  constructor(listener: string, writeLine: WriteLine) {
    this.#listener = listener;
    this.#writeLine = writeLine;
  }

  report(host: string, reason: string, nowMs = performance.now()): void {
    if (nowMs - this.#windowStartMs >= WINDOW_MS) {
      this.#reported.clear();
      this.#windowStartMs = nowMs;
    }
    const key = `${host} ${reason}`;
    if (this.#reported.has(key) || this.#reported.size >= MAX_REPORTS) return;
    this.#reported.add(key);
    writeEvent(this.#writeLine, "handshake-failed", { listener: this.#listener, host, reason });
  }
}
