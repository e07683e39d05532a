/** One end of a WebSocket, as Workers have it. Its messages can be late, but keep their order. */

import type { Program } from "./clock.ts";
import type { Network } from "./network.ts";

type SocketEvent = { readonly type: "message" | "close"; readonly data?: string | ArrayBuffer };

/** TCP sends a dropped segment again. */
const RETRANSMISSION_MS = 200;

export class SocketEnd {
  readonly #network: Network;
  readonly #listeners = new Map<string, (event: SocketEvent) => void>();
  /** What this end has sent, and the other has not received yet. */
  readonly #unsent: SocketEvent[] = [];
  #other: SocketEnd = this;
  /** The program that has accepted this end. */
  #owner: Program | null = null;
  #isClosed = false;

  static pair(network: Network): [SocketEnd, SocketEnd] {
    const client = new SocketEnd(network);
    const server = new SocketEnd(network);
    client.#other = server;
    server.#other = client;
    return [client, server];
  }

  private constructor(network: Network) {
    this.#network = network;
  }

  accept(): void {
    this.#owner = this.#network.clock.current;
    this.#owner.exitListeners.add(() => {
      this.#listeners.clear();
      this.close();
    });
    this.#other.#transmit();
  }

  addEventListener(type: string, listener: (event: SocketEvent) => void): void {
    this.#listeners.set(type, listener);
  }

  send(data: string | Uint8Array): void {
    if (this.#isClosed) throw new TypeError("The WebSocket is closed.");
    this.#queue({ type: "message", data: typeof data === "string" ? data : data.slice().buffer });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#queue({ type: "close" });
  }

  #queue(event: SocketEvent): void {
    if (this.#unsent.push(event) === 1) this.#transmit();
  }

  #transmit(): void {
    const from = this.#owner;
    const to = this.#other.#owner;
    if (from === null || to === null || this.#unsent.length === 0) return;
    const { clock } = this.#network;
    clock.after(to, this.#network.delayMs(from, to), () => {
      const cut = this.#network.cutBetween(from, to);
      if (cut?.isSilent) return clock.after(to, RETRANSMISSION_MS, () => this.#transmit());
      for (const event of this.#unsent.splice(0))
        this.#other.#receive(cut ? { type: "close" } : event);
    });
  }

  #receive(event: SocketEvent): void {
    if (event.type === "close") this.close();
    this.#listeners.get(event.type)?.(event);
    if (event.type === "close") this.#listeners.clear();
  }
}
