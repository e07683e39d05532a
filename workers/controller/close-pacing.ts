// Spreads the ends of TCP connections over time. Each costs the platform about 0.6 ms, and hundreds in a row would delay the
// messages of peers for long enough to cause an election.

const INTERVAL_MS = 2;
/** The ends of this many milliseconds pass at once. */
const BURST_MS = 32;
/** Enough for all connections of a controller. It also limits the delay when the clock was set back. */
const MAX_BACKLOG_MS = 2000;

export class ClosePacing {
  #nextMs = 0;

  /** Reserves the turn of a connection, and returns the time until then. */
  delayMs(nowMs: number): number {
    const backlogMs = Math.min(Math.max(this.#nextMs - nowMs, 0), MAX_BACKLOG_MS);
    this.#nextMs = nowMs + backlogMs + INTERVAL_MS;
    return Math.max(backlogMs - BURST_MS, 0);
  }
}
