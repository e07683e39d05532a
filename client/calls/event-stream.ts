/** Parses server-sent events from a byte stream, independent of its chunks (HTML standard, section 9.2). */

import { createParser } from "eventsource-parser";

export interface ServerSentEvent {
  /** The id of this event, which is not inherited from an earlier one as in browsers; null when it has none. */
  readonly id: string | null;
  /** Null for an event without data, which only reports the position of the stream. */
  readonly data: string | null;
}

/** Larger than any event of the log. */
const MAX_CHARACTERS = 2 ** 26;

export class EventStreamParser {
  /** The reconnection time that the stream has sent; null before. */
  retryMs: number | null = null;
  readonly #decoder = new TextDecoder();
  readonly #events: ServerSentEvent[] = [];
  readonly #parser = createParser({
    maxBufferSize: MAX_CHARACTERS,
    onId: (id) => this.#events.push({ id, data: null }),
    onEvent: ({ id = null, data }) => {
      // `onId` has just reported the same event.
      if (id !== null) this.#events.pop();
      this.#events.push({ id, data });
    },
    onRetry: (retryMs) => {
      this.retryMs = retryMs;
    },
    onError({ type }) {
      if (type === "max-buffer-size-exceeded")
        throw new Error(`an event has more than ${MAX_CHARACTERS} characters`);
    },
  });

  /** Adds bytes; returns the events that they complete. Throws when an event is too large. */
  push(bytes: Uint8Array): ServerSentEvent[] {
    this.#parser.feed(this.#decoder.decode(bytes, { stream: true }));
    return this.#events.splice(0);
  }
}
