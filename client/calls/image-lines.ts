/** Parses the response for `client.log.image`, which has one JSON object per line. */

import type { ImageLine } from "../generated/types.ts";
import { chunksOf } from "../http/body.ts";
import { messageOf, QuorateError } from "../http/quorate-error.ts";
import type { OpenResponse } from "../http/transport.ts";

const SILENCE_MS = 30_000;

export type ImageItem = Exclude<ImageLine, { readonly type: "END" }>;

/**
 * Yields all lines but END. Throws when the image is incomplete, possibly after it has yielded a
 * part.
 */
export async function* imageLines(
  response: OpenResponse,
): AsyncGenerator<ImageItem, void, undefined> {
  let items = 0;
  for await (const line of linesOf(response)) {
    const parsed = parse(line);
    if (parsed.type === "END") {
      if (parsed.items !== items) throw truncated(`${items} of ${parsed.items} lines received`);
      return;
    }
    if (parsed.type !== "IMAGE") items += 1;
    yield parsed;
  }
  throw truncated("the line END is missing");
}

async function* linesOf(response: OpenResponse): AsyncGenerator<string, void, undefined> {
  const decoder = new TextDecoder();
  let rest = "";
  try {
    for await (const chunk of chunksOf(response, SILENCE_MS)) {
      const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
      rest = lines.pop() ?? "";
      yield* lines;
    }
  } catch (error) {
    throw truncated(messageOf(error), error);
  }
}

function parse(line: string): ImageLine {
  try {
    return JSON.parse(line) as ImageLine;
  } catch (error) {
    throw truncated("a line is not JSON", error);
  }
}

function truncated(why: string, cause?: unknown): QuorateError {
  const message = `Incomplete image: ${why}. Read it again.`;
  return new QuorateError(message, { status: null, errorCode: null, cause });
}
