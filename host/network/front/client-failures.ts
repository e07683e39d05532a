// Reports why connections of clients fail. Clients retry several times per second, so each cause is reported once per address.

import { type WriteLine, writeEvent } from "../../output/write-event.ts";

/** A failure that persists is reported again after this time. */
const WINDOW_MS = 3_600_000;
/** These bound the memory and the lines of a window. A client can vary its cause with the subject of its certificate. */
const MAX_HOSTS = 1000;
const MAX_CAUSES_PER_HOST = 10;

export class ClientFailures {
  readonly #listener: string;
  readonly #writeLine: WriteLine;
  readonly #reported = new Map<string, Set<string>>();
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
    const causes = this.#reported.get(host) ?? new Set();
    if (causes.has(reason) || causes.size >= MAX_CAUSES_PER_HOST) return;
    if (causes.size === 0 && this.#reported.size >= MAX_HOSTS) return;
    this.#reported.set(host, causes.add(reason));
    writeEvent(this.#writeLine, "handshake-failed", { listener: this.#listener, host, reason });
  }
}
