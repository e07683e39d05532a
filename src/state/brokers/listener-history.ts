/**
 * Decides from test connections whether a broker's process is dead. A refused connection alone
 * proves nothing: it may come from a firewall, or the address may mean something else on this
 * machine. It counts as proof only if the same ports recently accepted our connections.
 *
 * A controller's host or a bridge makes the connections (`host/network/listener-checker.ts`).
 */

export interface ListenerRequest {
  readonly brokerId: number;
  readonly epoch: number;
  /** The listeners in the broker's registration. */
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  /** The broker is a suspect. False for a routine check. */
  readonly isSuspected: boolean;
}

/**
 * `open`: the ports accept connections, so we could detect a crash. `closed`: they used to, and now
 * refuse them, which proves that the process is dead. `unknown`: we cannot tell.
 */
export type ListenerState = "open" | "closed" | "unknown";

export interface ListenerReport {
  readonly brokerId: number;
  readonly epoch: number;
  readonly state: ListenerState;
}

/** `failed` is any other error, or a timeout. */
export type ConnectOutcome = "accepted" | "refused" | "failed";

/** The interval of routine checks. */
export const ROUTINE_MS = 30_000;
/** For how long a suspect is checked. Longer than two heartbeat intervals of a stock broker. */
export const SUSPICION_MS = 5000;

/** The results of checking one broker incarnation from one machine. */
export class ListenerHistory {
  /** The indexes of the addresses that have ever accepted a connection. */
  readonly #accepting = new Set<number>();
  /** When all those addresses last accepted a connection. A failed routine check resets this. */
  #openMs = Number.NEGATIVE_INFINITY;

  /** Records a check, with one outcome for each address, and returns what it shows. */
  add(outcomes: readonly ConnectOutcome[], isSuspected: boolean, nowMs: number): ListenerState {
    for (const [index, outcome] of outcomes.entries())
      if (outcome === "accepted") this.#accepting.add(index);
    if (this.#accepting.size === 0) return "unknown";
    const known = [...this.#accepting].map((index) => outcomes[index]);
    if (known.every((outcome) => outcome === "accepted")) {
      this.#openMs = nowMs;
      return "open";
    }
    // A routine check has failed, perhaps because of a new firewall rule. Forget that the ports
    // were open, or the next lost connection would look like a crash.
    if (!isSuspected) this.#openMs = Number.NEGATIVE_INFINITY;
    const wasOpen = nowMs - this.#openMs < 2 * ROUTINE_MS;
    return wasOpen && known.every((outcome) => outcome === "refused") ? "closed" : "unknown";
  }
}
