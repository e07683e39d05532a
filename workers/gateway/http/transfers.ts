/**
 * Limits what slow HTTP clients occupy in this isolate. A transfer is a request body that is being received, or a large
 * response or a stream that is being sent.
 */

import { ByteWriter } from "../../../src/base/byte-writer.ts";
import { BufferLimit } from "../../../src/limits/buffer-limit.ts";
import {
  ConnectionLimit,
  MAX_CONNECTIONS_PER_ADDRESS,
} from "../../../src/limits/connection-limit.ts";
import type { LimitName } from "../../../src/limits/limit-counts.ts";
import { RateLimit } from "../../../src/limits/rate-limit.ts";
import { badRequest, HttpError } from "./kafka-error.ts";

const MAX_TRANSFERS = 2000;
/** Separate limits, because a request body needs no valid token and must not evict responses. */
const MAX_REQUEST_BYTES = 16 * 1024 * 1024;
const MAX_UNSENT_BYTES = 32 * 1024 * 1024;
/** Each chunk of a request costs a turn of the event loop. The largest body needs 750 TCP segments. */
const MAX_CHUNKS = 2048;
/** The platform gets a response in pieces of this size. workerd queues up to 16 pieces or about 400 KB for each connection. */
const PIECE_BYTES = 65_536;
/** Small pieces keep that queue small for clients without a token. The rest stays here, where an eviction frees it. */
const PUBLIC_PIECE_BYTES = 4096;
/** For each address. A client has to request megabytes to fill the kernel's buffers, before a connection stalls. */
const PUBLIC_BYTES_PER_SECOND = 2 * 1024 * 1024;
/** A client that takes no piece for this long is disconnected. */
const SEND_TIMEOUT_MS = 30_000;
/** How often a response checks its client. Event streams are many and last long, so they check less often. */
const CHECK_MS = 5000;
const PUBLIC_CHECK_MS = 1000;

/** The client of a response. */
interface Recipient {
  readonly address: string | null;
  /** Whether the response needs no access token. */
  readonly isPublic: boolean;
  /** Ends the request, which an error of a stalled stream does not. workerd closes the socket once its queue has room. */
  disconnect(): void;
}

/** Returns the next part of a response, which is not empty, or null at its end. */
export type NextPart = () => Promise<Uint8Array | null> | Uint8Array | null;

/** An eviction only drops the bytes: the platform does not allow a request to touch the streams of another one. See `#watch`. */
interface Transfer {
  readonly address: string | null;
  readonly limit: ConnectionLimit<Transfer>;
  lastResponseAt: number;
  /** A copy of the bytes: each chunk of the platform keeps a buffer of several KB, even for a single byte. */
  buffer: ByteWriter | null;
  bufferedBytes: number;
  evictedBy: LimitName | null;
  /** For how long the client has not taken the last piece; null while it waits for the next one. */
  stalledMs: number | null;
}

export class Transfers {
  /**
   * Separate limits, so that clients without a token evict no stream. A response that the platform drops reports
   * no end and stays until a newer one evicts it.
   */
  readonly #open = { body: newLimit(), public: newLimit(), authenticated: newLimit() };
  readonly #buffers = {
    "request-bytes": new BufferLimit<Transfer>(MAX_REQUEST_BYTES),
    "unsent-bytes": new BufferLimit<Transfer>(MAX_UNSENT_BYTES),
  };
  readonly #exceededLimits: Record<LimitName, number>;
  readonly #publicBytes = new RateLimit(PUBLIC_BYTES_PER_SECOND, { burstSeconds: 16 });
  #pieces = 0;

  /** Evictions are counted in `exceededLimits`. */
  constructor(exceededLimits: Record<LimitName, number>) {
    this.#exceededLimits = exceededLimits;
  }

  /** Reads a body. Throws 413 as soon as it exceeds `maxBytes`, 400 if it breaks off or has too many chunks, and 429 after an eviction. */
  async receive(request: Request, address: string | null, maxBytes: number): Promise<Uint8Array> {
    if (Number(request.headers.get("Content-Length") ?? 0) > maxBytes) throw tooLarge(maxBytes);
    if (request.body === null) return new Uint8Array(0);
    const reader = request.body.getReader();
    const transfer = this.#begin(address, this.#open.body);
    try {
      for (let chunks = 0; ; chunks++) {
        const { done, value } = await reader.read();
        if (transfer.evictedBy !== null) throw evicted(transfer.evictedBy);
        if (done) return transfer.buffer?.finish() ?? new Uint8Array(0);
        if (chunks === MAX_CHUNKS)
          throw badRequest(`The request body has more than ${MAX_CHUNKS} chunks.`);
        if (transfer.bufferedBytes + value.length > maxBytes) throw tooLarge(maxBytes);
        this.#hold(transfer, value, "request-bytes");
      }
    } catch (error) {
      void reader.cancel().catch(() => {});
      throw error instanceof HttpError ? error : badRequest("The request body is incomplete.");
    } finally {
      this.#end(transfer);
    }
  }

  /** Counts a large response that needs no token; throws 429 beyond the rate. Unknown addresses share one rate. */
  admitPublic(address: string | null, bytes: number, nowMs: number): void {
    if (this.#publicBytes.take(address ?? "", nowMs) > 0) {
      this.#exceededLimits["request-rate"] += 1;
      throw new HttpError(429, 42902, "Too many downloads from this address.", {
        "Retry-After": "1",
      });
    }
    this.#publicBytes.charge(address ?? "", bytes, nowMs);
  }

  /** A response body that requests each part when the client has read the previous one. It fails after an eviction. */
  send(recipient: Recipient, nextPart: NextPart): ReadableStream<Uint8Array> {
    const limit = recipient.isPublic ? this.#open.public : this.#open.authenticated;
    const transfer = this.#begin(recipient.address, limit);
    // Of responses that begin together, one would otherwise evict the other before its first byte.
    transfer.lastResponseAt = ++this.#pieces;
    const pieceBytes = recipient.isPublic ? PUBLIC_PIECE_BYTES : PIECE_BYTES;
    let stopWatching: (() => void) | undefined;
    const end = (): void => {
      stopWatching?.();
      this.#end(transfer);
    };
    let position = 0;
    let isCancelled = false;
    const nextPiece = async (): Promise<Uint8Array | null> => {
      transfer.lastResponseAt = ++this.#pieces;
      if (transfer.evictedBy === null && position >= transfer.bufferedBytes) {
        this.#release(transfer);
        position = 0;
        const part = await nextPart();
        if (part === null || part.length <= pieceBytes || isCancelled) return part;
        this.#hold(transfer, part, "unsent-bytes");
      }
      if (transfer.evictedBy !== null) throw evicted(transfer.evictedBy);
      position += pieceBytes;
      // A copy, because a view would keep the whole part in memory.
      return transfer.buffer?.finish().slice(position - pieceBytes, position) ?? null;
    };
    const source: UnderlyingSource<Uint8Array> = {
      pull: async (controller) => {
        stopWatching ??= this.#watch(transfer, recipient);
        transfer.stalledMs = null;
        let piece: Uint8Array | null = null;
        try {
          piece = await nextPiece();
        } finally {
          if (piece === null) end();
        }
        transfer.stalledMs = 0;
        if (isCancelled) return;
        if (piece === null) controller.close();
        else controller.enqueue(piece);
      },
      cancel: () => {
        isCancelled = true;
        end();
      },
    };
    return new ReadableStream(source, { highWaterMark: 0 });
  }

  /** Disconnects a client that does not read, after an eviction or the timeout. Returns a function that stops the timer. */
  #watch(transfer: Transfer, { isPublic, disconnect }: Recipient): () => void {
    const intervalMs = isPublic ? PUBLIC_CHECK_MS : CHECK_MS;
    const timer = setInterval(() => {
      // A request that waits for a controller may carry the reads of others, which would end with it.
      if (transfer.stalledMs === null) return;
      transfer.stalledMs += intervalMs;
      if (transfer.stalledMs <= (transfer.evictedBy === null ? SEND_TIMEOUT_MS : intervalMs))
        return;
      if (transfer.evictedBy === null) this.#evict(transfer, "unsent-bytes");
      clearInterval(timer);
      disconnect();
    }, intervalMs);
    return () => clearInterval(timer);
  }

  #begin(address: string | null, limit: ConnectionLimit<Transfer>): Transfer {
    const transfer = {
      address,
      limit,
      lastResponseAt: 0,
      buffer: null,
      bufferedBytes: 0,
      evictedBy: null,
      stalledMs: null,
    };
    const eviction = limit.add(transfer);
    if (eviction !== null) this.#evict(eviction.connection, eviction.limit);
    return transfer;
  }

  #hold(transfer: Transfer, chunk: Uint8Array, limit: "request-bytes" | "unsent-bytes"): void {
    transfer.buffer ??= new ByteWriter(chunk.length);
    transfer.buffer.raw(chunk);
    transfer.bufferedBytes += chunk.length;
    for (const slow of this.#buffers[limit].update(transfer)) this.#evict(slow, limit);
  }

  #evict(transfer: Transfer, limit: LimitName): void {
    this.#exceededLimits[limit] += 1;
    transfer.evictedBy = limit;
    this.#end(transfer);
  }

  #end(transfer: Transfer): void {
    this.#release(transfer);
    transfer.limit.remove(transfer);
  }

  #release(transfer: Transfer): void {
    transfer.buffer = null;
    transfer.bufferedBytes = 0;
    for (const buffers of Object.values(this.#buffers)) buffers.remove(transfer);
  }
}

function newLimit(): ConnectionLimit<Transfer> {
  return new ConnectionLimit(MAX_TRANSFERS, MAX_CONNECTIONS_PER_ADDRESS);
}

function tooLarge(maxBytes: number): HttpError {
  return new HttpError(413, 413, `The request body exceeds ${maxBytes} bytes.`);
}

function evicted(limit: LimitName): HttpError {
  const message = `The gateway has reached its limit ${limit} and dropped the slowest request. Nothing was changed.`;
  return new HttpError(429, 42902, message, { "Retry-After": "1" });
}
