/**
 * Reads the server-sent events (HTML standard, section 9.2) of one connection for `log-feed.ts`. An
 * event may be split across any number of chunks.
 */

import { createParser } from "eventsource-parser";
import { sleep } from "../http/backoff.ts";
import { chunksOf } from "../http/body.ts";
import { QuorateError } from "../http/quorate-error.ts";
import type { OpenResponse } from "../http/transport.ts";

export interface ServerSentEvent {
  /** The event's ID, or null if it has none. Unlike browsers, we do not reuse the previous ID. */
  readonly id: string | null;
  /** Null for an event without data, which only reports the position of the stream. */
  readonly data: string | null;
}

/** Larger than any event of the log. */
const MAX_CHARACTERS = 2 ** 26;
/** The gateway sends at least a comment every 10 s. */
const SILENCE_MS = 30_000;
/**
 * After this time without an event, the client checks whether another gateway should serve the
 * stream.
 */
const STALL_MS = 5000;
const MAX_PAUSE_MS = 10_000;

export class EventStreamParser {
  /** The reconnection delay that the server asked for, or null if it has not sent one. */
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

/**
 * The events of each chunk, until the stream ends or breaks. Sets `pauseMs` to the reconnection
 * time that the stream sends.
 */
export async function* eventsOf(
  stream: OpenResponse,
  reconnection: { pauseMs: number },
): AsyncGenerator<ServerSentEvent[], void, undefined> {
  const parser = new EventStreamParser();
  const chunks = chunksOf(stream, SILENCE_MS);
  const progress = { events: 0 };
  void endWhenSuperseded(stream, progress);
  try {
    for (let chunk = await nextOf(chunks); chunk !== null; chunk = await nextOf(chunks)) {
      const events = parser.push(chunk);
      progress.events += events.length;
      reconnection.pauseMs = Math.min(parser.retryMs ?? reconnection.pauseMs, MAX_PAUSE_MS);
      yield events;
    }
  } finally {
    stream.timer.end();
    await chunks.return();
  }
}

/**
 * A stream from a gateway that is frozen or cut off from the quorum takes a long time to fail.
 * While no events arrive, probe the gateways, and end the stream if another is now preferred.
 */
async function endWhenSuperseded(
  { timer, isSuperseded }: OpenResponse,
  progress: { events: number },
): Promise<void> {
  if (isSuperseded === null) return;
  for (;;) {
    const { events } = progress;
    await sleep(STALL_MS, timer.signal);
    if (timer.signal.aborted) return;
    if (progress.events === events && (await isSuperseded())) timer.end();
  }
}

/**
 * Returns the next chunk, or null if the stream has ended or failed. Failures are ignored, because
 * the feed reconnects in both cases.
 */
async function nextOf(chunks: AsyncGenerator<Uint8Array, void>): Promise<Uint8Array | null> {
  try {
    return (await chunks.next()).value ?? null;
  } catch {
    return null;
  }
}

/** Opens a stream; null when the signal has aborted. */
export async function openOrEnd(
  open: () => Promise<OpenResponse>,
  signal: AbortSignal | undefined,
): Promise<OpenResponse | null> {
  try {
    return await open();
  } catch (error) {
    if (signal?.aborted) return null;
    throw error;
  }
}

export function jsonIn(data: string): unknown {
  try {
    return JSON.parse(data);
  } catch (cause) {
    const facts = { status: null, errorCode: null, cause };
    throw new QuorateError("Cannot follow the log: an event is not JSON.", facts);
  }
}
