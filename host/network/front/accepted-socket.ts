// A TCP connection of a listener. Its reads are small and take turns, and further bytes stay in the kernel. Node's own socket reads
// 64 KiB at once and buffers as much again, also in single bytes, for each of thousands of unauthenticated connections.

import { Socket, type SocketConstructorOpts } from "node:net";
import { Duplex } from "node:stream";
import type { Owner } from "../tls/origin.ts";
import { addDataStep, removeStep } from "../tls/turns.ts";

/** As much as a TLS record carries. */
export const READ_BYTES = 16_384;
/** A paused socket reads on up to this size, and so notices the end of an idle connection. */
const BUFFERED_BYTES = 256;
/** Node then sends ten probes, one per second. */
const KEEP_ALIVE_DELAY_MS = 10_000;
/** For all sockets of this thread. */
const readBuffer = Buffer.alloc(READ_BYTES);

type Received = Uint8Array | Error | null;

export class AcceptedSocket extends Socket {
  readonly #owner: Owner;
  /** At most one read, and the end or a reset. */
  readonly #waiting: Received[] = [];
  #wantsMore = false;

  /** `handle` is Node's handle of the connection. */
  constructor(handle: object, owner: Owner) {
    // A copy in Node's pool would keep all 8 KiB of it.
    const callback = (length: number) => this.push(new Uint8Array(readBuffer.subarray(0, length)));
    super({
      handle,
      allowHalfOpen: true,
      readableHighWaterMark: BUFFERED_BYTES,
      onread: { buffer: readBuffer, callback },
    } as SocketConstructorOpts);
    this.#owner = owner;
    this.setNoDelay().setKeepAlive(true, KEEP_ALIVE_DELAY_MS);
    this.on("error", () => undefined);
  }

  /** Node stops reading when this returns false, and starts again once the stream has got the bytes and wants more. */
  override push(received: Received): boolean {
    this.#wantsMore = false;
    if (this.#waiting.push(received) === 1) addDataStep(this.#owner, this.#step);
    return this.#wantsMore;
  }

  /** A reset takes a turn too, because a client can reset thousands of connections at once. */
  override destroy(error?: NodeJS.ErrnoException): this {
    if (error?.syscall !== "read") return super.destroy(error);
    this.push(error);
    return this;
  }

  readonly #step = (): void => {
    for (const received of this.#waiting.splice(0)) {
      if (received instanceof Error) super.destroy(received);
      else this.#wantsMore = !this.destroyed && super.push(received);
    }
  };

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    if (this.#waiting.splice(0).length > 0) removeStep(this.#step);
    super._destroy(error, done);
  }
}

// With `onread`, these methods of a socket start and stop reading whatever the stream has buffered.
const { pause, resume, read } = Duplex.prototype;
Object.assign(AcceptedSocket.prototype, { pause, resume, read });
