/**
 * What TCP connections from one machine show about the process of a broker. A refusal alone proves
 * nothing: a firewall can cause it, and so can an address that means something else on that
 * machine. The host of a controller or a bridge makes the connections.
 */

export interface ListenerRequest {
  readonly brokerId: number;
  readonly epoch: number;
  /** From the registration of the broker. */
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  /** The broker has no connection to the active controller. False for a routine check. */
  readonly isSuspected: boolean;
}

/** With `open`, a crash would lead to `closed`, which is the proof that the process has ended. */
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
/**
 * For how long a broker without connections is checked. Longer than two heartbeat intervals of a
 * stock broker.
 */
export const SUSPICION_MS = 5000;

/** The checks of one incarnation from one machine. */
export class ListenerHistory {
  /** The indexes of the addresses that have ever accepted a connection. */
  readonly #accepting = new Set<number>();
  /** When all of them have last accepted one, unless a routine check has failed since. */
  #openMs = Number.NEGATIVE_INFINITY;

  /** Adds a check, which has an outcome for each address. */
  add(outcomes: readonly ConnectOutcome[], isSuspected: boolean, nowMs: number): ListenerState {
    for (const [index, outcome] of outcomes.entries())
      if (outcome === "accepted") this.#accepting.add(index);
    if (this.#accepting.size === 0) return "unknown";
    const known = [...this.#accepting].map((index) => outcomes[index]);
    if (known.every((outcome) => outcome === "accepted")) {
      this.#openMs = nowMs;
      return "open";
    }
    // A firewall rule that is added later must not turn the next lost connection into a crash.
    if (!isSuspected) this.#openMs = Number.NEGATIVE_INFINITY;
    const wasOpen = nowMs - this.#openMs < 2 * ROUTINE_MS;
    return wasOpen && known.every((outcome) => outcome === "refused") ? "closed" : "unknown";
  }
}
