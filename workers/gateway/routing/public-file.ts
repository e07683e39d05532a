/** A large response that needs no token and never changes. It is encoded and compressed once, because any client can repeat its request. */

import { responseStream } from "./bodies.ts";
import type { GatewayContext } from "./gateway-context.ts";

/** The platform queues several pieces for each connection, so small ones bound what a client without a token occupies. */
const PIECE_BYTES = 4096;

export class PublicFile {
  readonly #text: () => string;
  readonly #headers: Readonly<Record<string, string>>;
  #bytes: Uint8Array<ArrayBuffer> | null = null;
  /** A public response is sent in small pieces, and each one waits for a turn of a busy process. */
  #compressed: Uint8Array<ArrayBuffer> | null = null;

  /** `text` is called at the first use, because most isolates never need it. */
  constructor(text: () => string, headers: Readonly<Record<string, string>>) {
    this.#text = text;
    this.#headers = headers;
  }

  /** Returns the content. A caller can use this to move the work out of the first request. */
  encode(): Uint8Array<ArrayBuffer> {
    this.#bytes ??= new Uint8Array(new TextEncoder().encode(this.#text()));
    return this.#bytes;
  }

  async respond(context: GatewayContext): Promise<Response> {
    const bytes = this.encode();
    if (!acceptsGzip(context.req.raw))
      return new Response(inPieces(context, bytes), { headers: this.#headers });
    this.#compressed ??= await gzip(bytes);
    const headers = { ...this.#headers, "Content-Encoding": "gzip" };
    const init = { headers, encodeBody: "manual" } as const;
    return new Response(inPieces(context, this.#compressed), init);
  }
}

/** All responses share `bytes`, so they need no memory of their own. */
function inPieces(context: GatewayContext, bytes: Uint8Array): ReadableStream<Uint8Array> {
  let end = 0;
  return responseStream(context, () => {
    if (end >= bytes.length) return null;
    end += PIECE_BYTES;
    return bytes.slice(end - PIECE_BYTES, end);
  });
}

/** Cloudflare and Miniflare replace Accept-Encoding, and keep the client's own value in `cf`. */
function acceptsGzip(request: Request): boolean {
  const { cf } = request as {
    readonly cf?: { readonly colo?: unknown; readonly clientAcceptEncoding?: unknown };
  };
  const accepted =
    cf?.colo === undefined ? request.headers.get("Accept-Encoding") : cf.clientAcceptEncoding;
  return String(accepted).includes("gzip");
}

async function gzip(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer>> {
  const stream = new Blob([bytes]).stream().pipeThrough(new CompressionStream("gzip"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
