/**
 * Splits a byte stream into Kafka's length-prefixed frames. The chunks of the stream may have any
 * boundaries.
 */

import { allocateBytes } from "../base/byte-slab.ts";
import { MalformedError } from "../base/malformed-error.ts";

/** The length of a frame precedes it as an int32. */
export const PREFIX_BYTES = 4;
const SMALLEST_BUFFER_BYTES = 512;

/** Thrown for a frame that exceeds the maximum length. The splitter keeps none of its bytes. */
export class FrameTooLargeError extends MalformedError {
  /** The length of the frame without its prefix. */
  readonly sizeBytes: number;
  /** The bytes that have arrived after the prefix. */
  readonly start: Uint8Array;

  constructor(message: string, sizeBytes: number, start: Uint8Array) {
    super(message);
    this.sizeBytes = sizeBytes;
    this.start = start;
  }
}

/** Returns a copy of a message with its length prefix, for short-lived use. */
export function withLengthPrefix(message: Uint8Array): Uint8Array {
  const frame = allocateBytes(PREFIX_BYTES + message.length);
  for (let i = 0; i < PREFIX_BYTES; i++) frame[i] = message.length >>> (24 - 8 * i);
  frame.set(message, PREFIX_BYTES);
  return frame;
}

/**
 * A frame that lies within one chunk is returned as a view of it. An incomplete frame is collected
 * in a buffer that doubles as needed. Many tiny chunks thus stay cheap, and a client cannot make us
 * allocate memory just by sending a large length.
 */
export class FrameSplitter {
  readonly #maxFrameBytes: number;
  #buffer = new Uint8Array(0);
  #buffered = 0;
  /** The number of buffered bytes at which the next frame may be complete. */
  #needed = PREFIX_BYTES;

  /** `maxFrameBytes` is the maximum length of a frame without its prefix. */
  constructor(maxFrameBytes: number) {
    this.#maxFrameBytes = maxFrameBytes;
  }

  /** The number of buffered bytes of an incomplete frame. */
  get bufferedBytes(): number {
    return this.#buffered;
  }

  /**
   * Adds a chunk and returns the frames that are complete. Throws MalformedError for an invalid
   * length. That is a FrameTooLargeError if the length is too large, and no other frame is lost.
   */
  push(bytes: Uint8Array): Uint8Array[] {
    if (this.#buffered === 0) return this.#split(bytes);
    this.#append(bytes);
    if (this.#buffered < this.#needed) return [];
    // The frames are views of this buffer, so the remaining bytes move to a new one.
    const joined = this.#buffer.subarray(0, this.#buffered);
    this.clear();
    return this.#split(joined);
  }

  /** Discards the incomplete frame. */
  clear(): void {
    this.#buffer = new Uint8Array(0);
    this.#buffered = 0;
  }

  /** Returns the complete frames of `source` and buffers the rest. */
  #split(source: Uint8Array): Uint8Array[] {
    const frames: Uint8Array[] = [];
    let position = 0;
    for (;;) {
      this.#needed = this.#sizeAt(source, position);
      const end = position + this.#needed;
      if (end > source.length) break;
      frames.push(source.subarray(position + PREFIX_BYTES, end));
      position = end;
    }
    if (position < source.length) this.#append(source.subarray(position));
    return frames;
  }

  /**
   * The length of the frame at `position` including its prefix, or the length of the prefix while
   * that is incomplete.
   */
  #sizeAt(source: Uint8Array, position: number): number {
    if (source.length - position < PREFIX_BYTES) return PREFIX_BYTES;
    let length = 0;
    for (let i = 0; i < PREFIX_BYTES; i++) length = (length << 8) | (source[position + i] ?? 0);
    if (length >= 0 && length <= this.#maxFrameBytes) return PREFIX_BYTES + length;
    const message = `frame of ${length} bytes: 0 to ${this.#maxFrameBytes} bytes are allowed`;
    if (length < 0 || position > 0) throw new MalformedError(message);
    throw new FrameTooLargeError(message, length, source.subarray(PREFIX_BYTES));
  }

  #append(bytes: Uint8Array): void {
    const needed = this.#buffered + bytes.length;
    if (needed > this.#buffer.length) {
      const doubled = Math.max(this.#buffer.length * 2, SMALLEST_BUFFER_BYTES);
      const capacity = Math.max(needed, Math.min(doubled, this.#needed));
      const grown = new Uint8Array(capacity);
      grown.set(this.#buffer.subarray(0, this.#buffered));
      this.#buffer = grown;
    }
    this.#buffer.set(bytes, this.#buffered);
    this.#buffered = needed;
  }
}
