// Bounds the memory of a request body that the gateway has not read yet. Most of it is outside the
// limit on the thread's heap.

import { IncomingMessage } from "node:http";

const MAX_QUEUED_CHUNKS = 64;
/** A Request cannot have a body with these. */
const METHODS_WITHOUT_BODY = ["GET", "HEAD", "TRACE"];

/**
 * Joins the queued chunks. Node limits only their bytes, and a chunk of one byte occupies several
 * hundred.
 */
export class CompactMessage extends IncomingMessage {
  #chunkCount = 0;

  override push(chunk: Buffer | null): boolean {
    const isDue = ++this.#chunkCount % MAX_QUEUED_CHUNKS === 0;
    if (isDue && this.readableLength > 0 && !this.readableFlowing) this.unshift(this.read());
    return super.push(chunk);
  }
}

/**
 * The request with a body that has no queue of its own. The library uses `Readable.toWeb`, which
 * keeps each chunk apart, and on Node 20.12 reads up to a gigabyte ahead.
 */
export function withUnbufferedBody(request: Request, incoming: IncomingMessage): Request {
  const { url, method, headers } = request;
  if (METHODS_WITHOUT_BODY.includes(method)) return request;
  const source: UnderlyingSource<Uint8Array> = {
    // An iterator that stayed open would keep the library from discarding the rest of a refused
    // body.
    async pull(controller) {
      for await (const chunk of incoming.iterator({ destroyOnReturn: false }))
        return controller.enqueue(chunk);
      controller.close();
    },
  };
  const body = new ReadableStream(source, { highWaterMark: 0 });
  return new Request(url, { method, headers, body, duplex: "half" } as RequestInit);
}
