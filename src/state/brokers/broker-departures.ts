/**
 * The removals of brokers and log directories from their partitions that take several events. In
 * memory only: a new active controller begins them again when the broker's session expires or its
 * next request arrives, and finds the partitions that are done already changed.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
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

/** Why a broker is fenced. The broker itself asks for the last two. */
export const FENCING_CAUSES = [
  "connections-closed",
  "session-expired",
  "hold-ended",
  "requested",
  "shut-down",
] as const;

export type FencingCause = (typeof FENCING_CAUSES)[number];
export type ExpiryCause = Extract<FencingCause, "session-expired" | "hold-ended">;

export interface Departure {
  readonly brokerId: number;
  readonly epoch: number;
  readonly purpose: Purpose;
  readonly removal: Removal;
  /** Only for `fence`. */
  readonly cause?: FencingCause;
  /** The removal has left out a partition that only this broker can lead, so no fencing follows. */
  readonly hasSpared?: boolean;
  /** Where the removal continues; null when it is complete. */
  readonly next: RemovalPosition | null;
}

const REASONS: Readonly<Record<Exclude<Purpose, "fence">, string>> = {
  "shut-down": "controlled-shutdown",
  register: "broker-restarted",
  unregister: "unregistered",
  "lose-dirs": "log-dirs-failed",
};

/**
 * The cause of each batch of a removal. The record about the broker itself is in only one of them.
 */
export function departureCause(
  brokerId: number,
  { purpose, cause = "requested", hasSpared }: Pick<Departure, "purpose" | "cause" | "hasSpared">,
): BatchCause {
  if (purpose !== "fence") return { reason: REASONS[purpose], brokerId };
  if (hasSpared === true) return { reason: "fencing-deferred", brokerId };
  return { reason: cause === "requested" ? "fencing-requested" : cause, brokerId };
}

/** False for a fencing by the failure detector, which the next heartbeat cancels. */
export function isRequestedFencing({ cause = "requested" }: Departure): boolean {
  return cause === "requested" || cause === "shut-down";
}

const NONE: readonly Departure[] = [];

export class BrokerDepartures implements Departures {
  /** In the order in which they continue. */
  #departures: Departure[] = [];
  /**
   * Indexes, because decisions ask for each replica. A directory has the number of its removals.
   */
  readonly #byBroker = new SeededMap<number, readonly Departure[]>();
  readonly #directories = new Map<Uuid, number>();

  /** True when a removal is not complete. */
  get hasWork(): boolean {
    return this.#departures.some(isUnfinished);
  }

  /** True while a broker with an expired session is being removed. */
  get hasExpiry(): boolean {
    return this.#departures.some(
      ({ cause }) => cause === "session-expired" || cause === "hold-ended",
    );
  }

  add(departure: Departure): void {
    this.#departures.push(departure);
    this.#byBroker.set(departure.brokerId, [...this.#ofBroker(departure.brokerId), departure]);
    this.#countDirectories(departure, 1);
  }

  remove(departure: Departure): void {
    const { brokerId } = departure;
    if (!this.#ofBroker(brokerId).includes(departure)) return;
    this.#departures = this.#departures.filter((other) => other !== departure);
    const others = this.#ofBroker(brokerId).filter((other) => other !== departure);
    if (others.length > 0) this.#byBroker.set(brokerId, others);
    else this.#byBroker.delete(brokerId);
    this.#countDirectories(departure, -1);
  }

  find(brokerId: number, purpose: Purpose): Departure | null {
    return this.#ofBroker(brokerId).find((one) => one.purpose === purpose) ?? null;
  }

  /** The removal that has waited longest for its next step; null when all are complete. */
  nextUnfinished(): Departure | null {
    return this.#departures.find(isUnfinished) ?? null;
  }

  isBrokerDeparting(brokerId: number): boolean {
    return this.#ofBroker(brokerId).some(({ purpose }) => purpose !== "lose-dirs");
  }

  isDirectoryDeparting(directory: Uuid): boolean {
    return this.#directories.has(directory);
  }

  #ofBroker(brokerId: number): readonly Departure[] {
    return this.#byBroker.get(brokerId) ?? NONE;
  }

  #countDirectories({ removal }: Departure, change: 1 | -1): void {
    for (const directory of removal.kind === "offline-dirs" ? removal.dirs : []) {
      const count = (this.#directories.get(directory) ?? 0) + change;
      if (count > 0) this.#directories.set(directory, count);
      else this.#directories.delete(directory);
    }
  }
}

/** UnregisterBroker continues its removal itself. */
function isUnfinished({ next, purpose }: Departure): boolean {
  return next !== null && purpose !== "unregister";
}
