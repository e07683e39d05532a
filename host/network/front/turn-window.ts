// workerd runs everything that it has read before it reads again. A request, an opening or a close on each of a thousand
// connections would stop it for seconds. So a front passes on only a few for each turn of workerd, and its clients take turns.

import type { Socket } from "node:net";
import { FairTree } from "../../../src/limits/fair-tree.ts";
import type { Owner } from "../tls/origin.ts";
import { dataTurns } from "../tls/turns.ts";

/** Each costs workerd about a millisecond of a slow core, and a follower gives its leader 150 ms. */
export const WINDOW_SIZE = 16;

/** A piece of work. A request has a turn for its head, and another one for the end of its body if that comes later. */
export interface Ticket {
  readonly owner: Owner;
  /** The work is dropped when this closes. */
  readonly socket: Socket;
}

/** Sends workerd something that it answers at once, and calls `done` after the answer or a failure. */
type Probe = (done: () => void) => void;

interface Turn {
  readonly ticket: Ticket;
  readonly run: () => void;
  readonly cancel: () => void;
}

export class TurnWindow {
  readonly #sendProbe: Probe;
  readonly #size: number;
  readonly #waiting = new FairTree<Turn>();
  /** The forwarded work that workerd may not have run yet. */
  readonly #unconfirmed = new Set<Ticket>();
  #isProbing = false;
  #isScheduled = false;

  constructor(sendProbe: Probe, size = WINDOW_SIZE) {
    this.#size = size;
    this.#sendProbe = sendProbe;
  }

  /** Calls `run` now or in the turn of its owner, unless the client has left by then. */
  inTurn(ticket: Ticket, run: () => void): void {
    if (this.#unconfirmed.has(ticket)) {
      run();
      return;
    }
    const { owner, socket } = ticket;
    if (socket.destroyed) return;
    const turn: Turn = { ticket, run, cancel: () => this.#waiting.delete(turn) };
    socket.once("close", turn.cancel);
    this.#waiting.add(owner.path, turn);
    this.#advance();
  }

  /** To be called when workerd has responded. It still has the request of a client that has left. */
  onResponse(ticket: Ticket): void {
    this.#confirm([ticket]);
  }

  /** Each response frees a place, so without a turn of its own this work would never leave time for accepting connections. */
  #advance(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    dataTurns.add(["workerd"], () => {
      this.#isScheduled = false;
      this.#fill();
    });
  }

  #fill(): void {
    while (this.#unconfirmed.size < this.#size) {
      const next = this.#waiting.take(1);
      if (next === null) return;
      const { ticket, run, cancel } = next;
      this.#waiting.charge(1);
      ticket.socket.off("close", cancel);
      if (ticket.socket.destroyed) continue;
      this.#unconfirmed.add(ticket);
      run();
    }
    if (this.#waiting.size > 0 && !this.#isProbing) this.#probe();
  }

  #confirm(tickets: readonly Ticket[]): void {
    for (const ticket of tickets) this.#unconfirmed.delete(ticket);
    this.#advance();
  }

  /** The answer to a later probe shows that earlier work is done or only waits, as for a commit or a new record. */
  #probe(): void {
    const earlier = [...this.#unconfirmed];
    this.#isProbing = true;
    this.#sendProbe(() => {
      this.#isProbing = false;
      this.#confirm(earlier);
    });
  }
}
