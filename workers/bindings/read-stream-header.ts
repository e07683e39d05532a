// Apart from `stream-header.ts`, which Node imports too, because only workerd has `readAtLeast`.

import { decodeHeader } from "./stream-header.ts";

/**
 * Reads a header from a socket of the Worker. Rejects if the stream ends before the header does.
 */
export function readStreamHeader<T>(reader: ReadableStreamBYOBReader): Promise<T> {
  return decodeHeader(async (size) => {
    const { value } = await reader.readAtLeast(size, new Uint8Array(size));
    if (value?.length !== size) throw new Error("The connection has ended within its header");
    return value;
  });
}
