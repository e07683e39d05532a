/** Reads a response body as a stream. */

import { AbortTimer, abortable } from "./abort-timer.ts";
import type { OpenResponse } from "./transport.ts";

/**
 * Yields the chunks of a body. Throws when the connection fails, and when no bytes arrive for
 * `silenceMs`.
 */
export async function* chunksOf(
  { response, timer }: OpenResponse,
  silenceMs: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  const reader = response.body?.getReader();
  if (reader === undefined) return;
  try {
    for (;;) {
      timer.restart(silenceMs);
      // Not every implementation of fetch applies the request's signal to the body.
      const { done, value } = await abortable(reader.read(), timer.signal);
      // The time that the consumer spends on a chunk does not count as silence.
      timer.stop();
      if (done) return;
      yield value as Uint8Array;
    }
  } finally {
    timer.end();
    // Fails when the abort of the request has already closed the body.
    void reader.cancel().catch(() => undefined);
  }
}

/** Reads a whole body, for as long as bytes arrive at least every `silenceMs`. */
export async function slowText(
  response: Response,
  attempt: AbortTimer,
  silenceMs: number,
): Promise<string> {
  attempt.stop();
  const timer = new AbortTimer(attempt.signal);
  const decoder = new TextDecoder();
  let text = "";
  for await (const chunk of chunksOf({ response, timer, isSuperseded: null }, silenceMs))
    text += decoder.decode(chunk, { stream: true });
  return text + decoder.decode();
}
