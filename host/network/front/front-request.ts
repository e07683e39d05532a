// A request as Node's parser creates it in the HTTP front. The parser handles up to 16 KiB in one call, in the thread that
// serves all HTTP clients, and pays for each request and each chunk in them.

import { IncomingMessage } from "node:http";

/** Node's backpressure counts bytes, but each chunk of a body takes about this much memory of its own. */
const MIN_CHUNK_BYTES = 256;
/** By how many chunks a body can exceed one for every `MIN_CHUNK_BYTES`. */
const MAX_EXTRA_CHUNKS = { pipelined: 16, first: 256 };

export class FrontRequest extends IncomingMessage {
  /** A pipelined request keeps its chunks while it waits. */
  stage: keyof typeof MAX_EXTRA_CHUNKS = "pipelined";
  readonly #followsClose = this.socket.destroyed;
  #extraChunks = 0;
  #isCutOff = false;

  /**
   * Node treats every offer of an upgrade as the end of HTTP on its connection. The front serves such a request like any other:
   * Java's client offers HTTP/2 with ordinary requests. Node closes the connection of a CONNECT request. Only an upgrade stops
   * the parser, which would otherwise create thousands of requests from the remaining bytes of a closed connection.
   */
  get upgrade(): boolean {
    return this.#followsClose || this.method === "CONNECT";
  }

  set upgrade(_isOffered: boolean) {
    // Node assigns what the client has offered.
  }

  /** Closes the connection if the chunks are too small. The body then never ends, so that no part of it passes for the whole. */
  override push(chunk: Uint8Array | null): boolean {
    if (this.#isCutOff) return true;
    if (chunk === null) return super.push(null);
    this.#extraChunks = Math.max(this.#extraChunks + 1 - chunk.length / MIN_CHUNK_BYTES, 0);
    if (this.#extraChunks <= MAX_EXTRA_CHUNKS[this.stage]) return super.push(chunk);
    this.#isCutOff = true;
    this.socket.destroy();
    return true;
  }
}
