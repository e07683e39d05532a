// Stands between TCP and TLS on listeners that request certificates. OpenSSL processes a chain before it knows whether the chain
// is trusted, with a cost that can grow with the square of its size, in the thread that forwards the traffic of voters.

import type { Socket } from "node:net";
import { constants } from "node:os";
import { Duplex } from "node:stream";
import { setImmediate, setTimeout } from "node:timers/promises";
import type { TLSSocket } from "node:tls";
import { networkOf } from "../../src/base/ip-address.ts";
import { FairQueue } from "../../src/limits/fair-queue.ts";

/** All that a client sends in a handshake. With four certificates for RSA keys of 4,096 bits that is about 8 KiB. */
export const MAX_HANDSHAKE_BYTES = 12_288;
/** More than a step of an ordinary handshake takes. */
const QUANTUM_MS = 20;

type Written = (error?: Error | null) => void;

/** Where Node keeps the adapter through which TLS writes to a stream of JavaScript. */
interface Adapted {
  readonly ssl: { readonly _parentWrap: { doWrite(request: object, chunks: Buffer[]): number } };
}

/**
 * Node's adapter asserts that its writes do not overlap, which ends the process. They do if a client provokes an alert during an
 * empty write. On `socket`, which must use a `PacedSocket`, such a write fails and ends the connection instead.
 */
export function failOverlappingWrites(socket: TLSSocket): void {
  const adapter = (socket as unknown as Adapted).ssl._parentWrap;
  const write = adapter.doWrite.bind(adapter);
  adapter.doWrite = (request, chunks) => {
    try {
      return write(request, chunks);
    } catch {
      process.nextTick(() => socket.destroy());
      return -constants.errno.EPIPE;
    }
  };
}

/** The steps of the handshakes of all listeners, by the network of their clients. */
const steps = new FairQueue<PacedSocket>(QUANTUM_MS);
let isRunning = false;

/** Runs one step per turn of the event loop. After a long one, established connections get the same time for themselves. */
async function runSteps(): Promise<void> {
  isRunning = true;
  for (let next = steps.take(); next !== null; next = steps.take()) {
    const startMs = performance.now();
    next.item.step();
    await setImmediate();
    const elapsedMs = performance.now() - startMs;
    next.share.spent += elapsedMs;
    if (elapsedMs > QUANTUM_MS) await setTimeout(elapsedMs);
  }
  isRunning = false;
}

/** Passes the bytes of a handshake on in turns, up to `MAX_HANDSHAKE_BYTES`. Emits "excess" if the handshake needs more. */
export class PacedSocket extends Duplex {
  readonly #tcp: Socket;
  readonly #network: string;
  /** Null after the handshake. */
  #bytesLeft: number | null = MAX_HANDSHAKE_BYTES;
  #isQueued = false;
  #wantsBytes = true;

  constructor(tcp: Socket) {
    super();
    this.#tcp = tcp;
    this.#network = networkOf(tcp.remoteAddress ?? "");
    tcp.on("readable", () => this.#forward());
    tcp.once("end", () => this.push(null)).once("close", () => this.destroy());
  }

  /** Ends the limits. */
  onSecure(): void {
    this.#bytesLeft = null;
    process.nextTick(() => this.#forward());
  }

  override _read(): void {
    this.#wantsBytes = true;
    this.#forward();
  }

  override _writev(chunks: { chunk: Buffer }[], written: Written): void {
    this.#tcp.write(Buffer.concat(chunks.map(({ chunk }) => chunk)), written);
  }

  override _final(written: Written): void {
    this.#tcp.end(written);
  }

  override _destroy(error: Error | null, written: Written): void {
    if (this.#isQueued) steps.remove((socket) => socket === this);
    this.#tcp.destroy();
    written(error);
  }

  #forward(): void {
    if (this.#bytesLeft !== null && this.#tcp.readableLength > 0) this.#queueStep();
    else if (this.#wantsBytes) this.#pass();
  }

  /** Without any bytes, the read lets the socket report its next ones or its end. */
  #pass(size?: number): void {
    const bytes: Buffer | null = this.#tcp.read(size);
    if (bytes !== null) this.#wantsBytes = this.push(bytes);
  }

  #queueStep(): void {
    if (this.#isQueued || this.destroyed) return;
    this.#isQueued = true;
    steps.add(this.#network, this);
    if (!isRunning) void runSteps();
  }

  /** Passes on what has arrived of the handshake. */
  step(): void {
    if (this.#bytesLeft === 0) {
      this.emit("excess");
      return;
    }
    // The first request can follow the end of the handshake in the same segment.
    if (this.#bytesLeft !== null) {
      const size = Math.min(this.#bytesLeft, this.#tcp.readableLength);
      this.#bytesLeft -= size;
      this.#pass(size);
    }
    this.#isQueued = false;
    this.#forward();
  }
}
