// The TCP connections of one listener. A close waits behind the unsent bytes, so a peer that reads nothing could keep its connection
// beyond all limits of the Worker. A socket's own timeout does not help: each byte from the peer restarts it. Such a
// connection is reset, because the kernel keeps its unsent bytes after an orderly close.

import type { Socket } from "node:net";

export const SOCKET_LIMITS = {
  /** Protects the file descriptors of the process. It is above the sum of the limits that evict connections. */
  total: 4096,
  /** A peer that reads nothing of its unsent bytes for so long is disconnected. */
  stallTimeoutMs: 30_000,
};
const CHECKS_PER_TIMEOUT = 10;

interface Progress {
  /** To which the front writes: the TCP socket, or the TLS socket on it. */
  outer: Socket;
  sentBytes: number;
  stalledChecks: number;
}

export class OpenSockets {
  readonly #maxCount: number;
  /** Oldest first. */
  readonly #sockets = new Map<Socket, Progress>();
  readonly #timer: NodeJS.Timeout;

  constructor({ total, stallTimeoutMs } = SOCKET_LIMITS) {
    this.#maxCount = total;
    this.#timer = setInterval(
      () => this.#closeStalled(),
      stallTimeoutMs / CHECKS_PER_TIMEOUT,
    ).unref();
  }

  /** At the limit it closes the newest connection with unsent bytes. Without one it closes `socket`, and returns false. */
  add(socket: Socket): boolean {
    if (this.#sockets.size >= this.#maxCount) {
      const evicted =
        [...this.#sockets].findLast((entry) => hasUnsentBytes(...entry))?.[0] ?? socket;
      this.#sockets.delete(evicted);
      abort(evicted);
      if (evicted === socket) return false;
    }
    this.#sockets.set(socket, { outer: socket, sentBytes: 0, stalledChecks: 0 });
    socket.once("close", () => this.#sockets.delete(socket));
    return true;
  }

  /** Also watches the bytes that wait inside TLS. OpenSSL sends nothing while its peer leaves a KeyUpdate incomplete. */
  onSecured(tcp: Socket, tls: Socket): void {
    const progress = this.#sockets.get(tcp);
    if (progress !== undefined) progress.outer = tls;
  }

  close(): void {
    clearInterval(this.#timer);
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  #closeStalled(): void {
    for (const [socket, progress] of this.#sockets) {
      const sentBytes = progress.outer.bytesWritten - progress.outer.writableLength;
      const isStalled = hasUnsentBytes(socket, progress) && sentBytes === progress.sentBytes;
      progress.sentBytes = sentBytes;
      progress.stalledChecks = isStalled ? progress.stalledChecks + 1 : 0;
      if (progress.stalledChecks >= CHECKS_PER_TIMEOUT) abort(socket);
    }
  }
}

/** A front closes a socket as soon as its end is sent, so one that has ended still waits for that. */
function hasUnsentBytes(tcp: Socket, { outer }: Progress): boolean {
  return tcp.writableLength > 0 || outer.writableLength > 0 || outer.writableEnded;
}

/** libuv refuses a reset during a shutdown. */
function abort(tcp: Socket): void {
  if (tcp.writableEnded && tcp.writableLength === 0) tcp.destroy();
  else tcp.resetAndDestroy();
}
