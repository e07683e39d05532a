// Forwards a connection's Kafka requests one at a time, which is how Kafka's server reads them. The
// bridge has to do this because a controller cannot pause a WebSocket. It would answer all
// pipelined requests at once, and then close the connection for having too many unsent bytes.

import { Writable } from "node:stream";
import { PREFIX_BYTES } from "../../src/protocol/frame-splitter.ts";

/** The API key of BrokerHeartbeat, as the first two bytes of a request. */
const HEARTBEAT_KEY = [0, 63];

/**
 * Finds the ends of length-prefixed frames without buffering them. The controller validates the
 * lengths.
 */
class FrameEnds {
  #prefixBytes = 0;
  #remainingBytes = 0;
  /** The first two bytes after the prefix of the latest frame, as far as they have arrived. */
  firstBytes: number[] = [];

  /**
   * Consumes bytes up to the end of the current frame and returns their number; null if the frame
   * continues after them.
   */
  next(bytes: Uint8Array): number | null {
    if (this.#prefixBytes === 0) this.firstBytes = [];
    let position = 0;
    for (; this.#prefixBytes < PREFIX_BYTES; this.#prefixBytes++) {
      const byte = bytes[position++];
      if (byte === undefined) return null;
      this.#remainingBytes = this.#remainingBytes * 256 + byte;
    }
    const end = position + this.#remainingBytes;
    this.firstBytes.push(...bytes.subarray(position, end).subarray(0, 2 - this.firstBytes.length));
    this.#remainingBytes = Math.max(end - bytes.length, 0);
    if (end > bytes.length) return null;
    this.#prefixBytes = 0;
    return end;
  }
}

type Send = (bytes: Uint8Array, onSent: () => void) => void;

/** Takes the bytes of a client, with backpressure. */
export class RequestGate extends Writable {
  readonly #send: Send;
  readonly #requests = new FrameEnds();
  readonly #responses = new FrameEnds();
  #isInFlight = false;
  #hasSentHeartbeat = false;
  #resume: (() => void) | null = null;

  constructor(send: Send) {
    super();
    this.#send = send;
  }

  /** Whether a complete request has been passed on, and its response is not complete. */
  get isInFlight(): boolean {
    return this.#isInFlight;
  }

  get hasSentHeartbeat(): boolean {
    return this.#hasSentHeartbeat;
  }

  override _write(bytes: Uint8Array, _encoding: string, done: () => void): void {
    this.#forward(bytes, done);
  }

  /** To be called with all bytes that the controller sends. */
  onResponseBytes(bytes: Uint8Array): void {
    if (this.#responses.next(bytes) === null) return;
    this.#isInFlight = false;
    // Delay the next request, so that the echo confirming this response is sent first.
    if (this.#resume !== null) setImmediate(this.#resume);
    this.#resume = null;
  }

  #forward(bytes: Uint8Array, done: () => void): void {
    if (bytes.length === 0) done();
    else if (this.#isInFlight) this.#resume = () => this.#forward(bytes, done);
    else {
      const end = this.#requests.next(bytes);
      this.#isInFlight = end !== null;
      const { firstBytes } = this.#requests;
      this.#hasSentHeartbeat ||= HEARTBEAT_KEY.every((byte, i) => byte === firstBytes[i]);
      const length = end ?? bytes.length;
      this.#send(bytes.subarray(0, length), () => this.#forward(bytes.subarray(length), done));
    }
  }
}
