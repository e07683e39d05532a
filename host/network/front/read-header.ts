// Reads the header of `stream-header.ts` from a socket of Node.

import type { Readable } from "node:stream";
import { decodeHeader } from "../../../workers/bindings/stream-header.ts";

/**
 * Reads a header, and leaves the bytes after it in the stream. Rejects if the stream ends before
 * the header does.
 */
export function readHeader<T>(stream: Readable): Promise<T> {
  return decodeHeader((size) => readBytes(stream, size));
}

/**
 * Reads exactly `size` bytes, at least one, from a stream that is not flowing. Rejects if the
 * stream ends before.
 */
export function readBytes(stream: Readable, size: number): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const attempt = (): void => {
      const bytes: Uint8Array | null = stream.read(size);
      if (bytes === null && !stream.destroyed && !stream.readableEnded) return;
      stream.off("readable", attempt).off("end", attempt).off("close", attempt);
      if (bytes?.length === size) resolve(bytes);
      else reject(stream.errored ?? new Error("The connection has ended"));
    };
    stream.on("readable", attempt).on("end", attempt).on("close", attempt);
    attempt();
  });
}
