/**
 * The removals of brokers and log directories from their partitions that take several events. In memory only: a new active
 * controller begins them again when the broker's session expires or its next request arrives, and finds the partitions that
 * are done already changed.
 */

import type { Uuid } from "../../base/uuid.ts";
import type { BatchCause } from "../../protocol/batch-cause.ts";
import type { Departures } from "../model/metadata-view.ts";
import type { Removal, RemovalPosition } from "../partitions/broker-removal.ts";

/**
 * What follows when the removal is complete:
 * - `fence`: the broker is fenced.
 * - `shut-down`: the broker may shut down once the other brokers know the new leaders.
 * - `register`: the next incarnation of the broker is registered at its next request.
 * - `unregister`: the registration is removed.
 * - `lose-dirs`: the log directories are removed from the registration.
 */
type Purpose = "fence" | "shut-down" | "register" | "unregister" | "lose-dirs";

/** Why a broker is fenced. */
export type FencingCause = "session-expired" | "requested" | "shut-down";

export interface Departure {
  readonly brokerId: number;
  readonly epoch: number;
  readonly purpose: Purpose;
  readonly removal: Removal;
  /** Only for `fence`. */
  readonly cause?: FencingCause;
  /** Where the removal continues; null when it is complete. */
  readonly next: RemovalPosition | null;
}

const REASONS: Readonly<Record<Exclude<Purpose, "fence">, string>> = {
  "shut-down": "controlled-shutdown",
  register: "broker-restarted",
  unregister: "unregistered",
  "lose-dirs": "log-dirs-failed",
};

/** The cause of each batch of a removal. The record about the broker itself is in only one of them. */
export function departureCause(
  brokerId: number,
  { purpose, cause = "requested" }: Pick<Departure, "purpose" | "cause">,
): BatchCause {
  if (purpose !== "fence") return { reason: REASONS[purpose], brokerId };
  return { reason: cause === "requested" ? "fencing-requested" : cause, brokerId };
}

export class BrokerDepartures implements Departures {
  /** In the order in which they continue. */
  #departures: Departure[] = [];

  /** True when a removal is not complete. */
  get hasWork(): boolean {
    return this.#departures.some(isUnfinished);
  }

  add(departure: Departure): void {
    this.#departures.push(departure);
  }

  remove(departure: Departure): void {
    this.#departures = this.#departures.filter((other) => other !== departure);
  }

  find(brokerId: number, purpose: Purpose): Departure | null {
    const isMatch = (one: Departure): boolean =>
      one.brokerId === brokerId && one.purpose === purpose;
    return this.#departures.find(isMatch) ?? null;
  }

  /** The removal that has waited longest for its next step; null when all are complete. */
  nextUnfinished(): Departure | null {
    return this.#departures.find(isUnfinished) ?? null;
  }

  isBrokerDeparting(brokerId: number): boolean {
    return this.#departures.some((one) => {
      return one.brokerId === brokerId && one.purpose !== "lose-dirs";
    });
  }

  isDirectoryDeparting(directory: Uuid): boolean {
    return this.#departures.some(({ removal }) => {
      return removal.kind === "offline-dirs" && removal.dirs.includes(directory);
    });
  }
}

/** UnregisterBroker continues its removal itself. */
function isUnfinished({ next, purpose }: Departure): boolean {
  return next !== null && purpose !== "unregister";
}
