// workerd runs everything that it has read before it reads again. A chunk of 64 KiB can cost 3 ms, so one on each of a thousand
// connections would keep the fetches of voters waiting for seconds.

import { ConnectionRank } from "../../src/limits/connection-limit.ts";
import { SMALL_BYTES } from "../transport/read-buffer.ts";

/** Lets one large chunk pass in each turn of the event loop, besides those of brokers and voters. */
export class ChunkTurns {
  readonly #nextTurn: () => Promise<void>;
  #last = Promise.resolve();

  constructor(nextTurn: () => Promise<void>) {
    this.#nextTurn = nextTurn;
  }

  /** Resolves when a chunk may be handled; null if it need not wait. `rank` is the `ConnectionRank` of its connection. */
  take(rank: number, sizeBytes: number, isOpen: () => boolean): Promise<void> | null {
    if (sizeBytes < SMALL_BYTES || rank >= ConnectionRank.BROKER) return null;
    const turn = this.#last;
    // Several connections can open and be evicted in one turn, so their chunks would pile up.
    this.#last = turn.then(() => (isOpen() ? this.#nextTurn() : undefined));
    return turn;
  }
}
