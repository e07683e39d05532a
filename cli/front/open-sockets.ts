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
      const evicted = [...this.#sockets.keys()].findLast(hasUnsentBytes) ?? socket;
      this.#sockets.delete(evicted);
      evicted.resetAndDestroy();
      if (evicted === socket) return false;
    }
    this.#sockets.set(socket, { sentBytes: 0, stalledChecks: 0 });
    socket.once("close", () => this.#sockets.delete(socket));
    return true;
  }

  close(): void {
    clearInterval(this.#timer);
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  #closeStalled(): void {
    for (const [socket, progress] of this.#sockets) {
      const sentBytes = socket.bytesWritten - socket.writableLength;
      const isStalled = hasUnsentBytes(socket) && sentBytes === progress.sentBytes;
      progress.sentBytes = sentBytes;
      progress.stalledChecks = isStalled ? progress.stalledChecks + 1 : 0;
      if (progress.stalledChecks >= CHECKS_PER_TIMEOUT) socket.resetAndDestroy();
    }
  }
}

function hasUnsentBytes(socket: Socket): boolean {
  return socket.writableLength > 0;
}
