// workerd runs everything that it has read before it reads again, also the next message of a voter. One request on each of a
// thousand connections would stop the controller for seconds. So the front passes on only a few requests for each turn of workerd.

import { Agent, request } from "node:http";
import { FairQueue } from "../../src/limits/fair-queue.ts";

/** A request costs workerd about a millisecond of a slow core, and a follower gives its leader 150 ms. */
export const WINDOW_SIZE = 16;
/** Needs no controller. */
export const PROBE_PATH = "/livez";

/** A request. It has a turn for its head, and another one for the end of its body if that comes later. */
export interface Ticket {
  /** See `networkOf`. */
  readonly network: string;
  /** Whether its client has left. */
  isAbandoned(): boolean;
}

interface Turn {
  readonly ticket: Ticket;
  readonly run: () => void;
}

export class RequestWindow {
  readonly #socketPath: string;
  readonly #agent = new Agent({ keepAlive: true, timeout: 2000 });
  readonly #waiting = new FairQueue<Turn>(1);
  /** The forwarded requests that workerd may not have run yet. */
  readonly #unconfirmed = new Set<Ticket>();
  #isProbing = false;

  constructor(socketPath: string) {
    this.#socketPath = socketPath;
  }

  /** Calls `run` now or in the turn of its network, unless the client has left by then. */
  inTurn(ticket: Ticket, run: () => void): void {
    if (this.#unconfirmed.has(ticket)) {
      run();
      return;
    }
    this.#waiting.add(ticket.network, { ticket, run });
    this.#advance();
  }

  /** To be called when workerd has responded. It still has the request of a client that has left. */
  onResponse(ticket: Ticket): void {
    this.#confirm([ticket]);
  }

  close(): void {
    this.#agent.destroy();
  }

  #advance(): void {
    while (this.#unconfirmed.size < WINDOW_SIZE) {
      const next = this.#waiting.take();
      if (next === null) return;
      const { ticket, run } = next.item;
      next.share.spent += 1;
      if (ticket.isAbandoned()) continue;
      this.#unconfirmed.add(ticket);
      run();
    }
    if (this.#waiting.size > 0 && !this.#isProbing) this.#probe();
  }

  #confirm(tickets: readonly Ticket[]): void {
    for (const ticket of tickets) this.#unconfirmed.delete(ticket);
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
