// workerd runs everything that it has read before it reads again, also the next message of a voter. One request on each of a
// thousand connections would stop the controller for seconds. So the front passes on only a few requests for each turn of workerd.

import { Agent, request } from "node:http";
import { FairQueue } from "../../src/limits/fair-queue.ts";

/** A request costs workerd about a millisecond of a slow core, and a follower gives its leader 150 ms. */
export const WINDOW_SIZE = 16;
/** Needs no controller. */
export const PROBE_PATH = "/livez";

/** Forwards a request, and calls `onEnd` when it has its response. Returns false if its client has left. */
export type Forward = (onEnd: () => void) => boolean;

export class RequestWindow {
  readonly #socketPath: string;
  readonly #agent = new Agent({ keepAlive: true, timeout: 2000 });
  readonly #waiting = new FairQueue<Forward>(1);
  /** The forwarded requests that workerd may not have run yet. */
  readonly #unconfirmed = new Set<Forward>();
  #isProbing = false;

  constructor(socketPath: string) {
    this.#socketPath = socketPath;
  }

  /** Calls `forward` now or in the turn of its network (see `networkOf`). */
  add(network: string, forward: Forward): void {
    this.#waiting.add(network, forward);
    this.#advance();
  }

  close(): void {
    this.#agent.destroy();
  }

  #advance(): void {
    while (this.#unconfirmed.size < WINDOW_SIZE) {
      const next = this.#waiting.take();
      if (next === null) return;
      const { item: forward, share } = next;
      share.spent += 1;
      if (forward(() => this.#confirm([forward]))) this.#unconfirmed.add(forward);
    }
    if (this.#waiting.size > 0 && !this.#isProbing) this.#probe();
  }

  #confirm(forwarded: readonly Forward[]): void {
    for (const forward of forwarded) this.#unconfirmed.delete(forward);
    this.#advance();
  }

  /** The response to a later request shows that the earlier ones only wait, as for a commit or a new record. */
  #probe(): void {
    const earlier = [...this.#unconfirmed];
    this.#isProbing = true;
    const options = { agent: this.#agent, socketPath: this.#socketPath, path: PROBE_PATH };
    request(options, (response) => response.on("error", () => undefined).resume())
      .on("error", () => undefined)
      .once("close", () => {
        this.#isProbing = false;
        this.#confirm(earlier);
      })
      .end();
  }
}
