/** The faults that a plan can schedule. */

/** The id of a controller, or the leader at the time of the fault. */
export type Target = number | "leader";

/** The rows that a fault damages. */
interface Place {
  readonly target: Target;
  /** Null for a random table. */
  readonly table: string | null;
  /** The seed from which the row, the column and the bit are drawn. */
  readonly draw: number;
  /** Whether the controller restarts, so that it has no copy of the rows in memory. */
  readonly restarts: boolean;
}

/** The faults that only a minority of the voters may have at a time. */
export type DamageFault =
  | ({ readonly kind: "flip-bit"; readonly column?: string } & Place)
  | ({ readonly kind: "lose-rows"; readonly rows: number } & Place)
  | {
      readonly kind: "lose-tail" | "older-copy";
      readonly target: Target;
      /** After this time the controller crashes, and loses all writes of this time. */
      readonly forMs: number;
      /**
       * The other controllers crash with it, and the last one returns after this time. Null if they
       * keep running.
       */
      readonly othersDownMs: number | null;
    }
  | { readonly kind: "lose-database"; readonly target: Target }
  | {
      readonly kind: "clock-step";
      readonly target: Target;
      readonly byMs: number;
      /** The clock is corrected after this time. */
      readonly forMs: number;
    };

export type Fault =
  | DamageFault
  | { readonly kind: "crash"; readonly target: Target; readonly downMs: number }
  | { readonly kind: "crash-all"; readonly downMs: number }
  | { readonly kind: "evict"; readonly target: Target }
  | { readonly kind: "isolate"; readonly target: Target; readonly forMs: number }
  | { readonly kind: "split"; readonly side: readonly number[]; readonly forMs: number }
  | { readonly kind: "one-way"; readonly from: Target; readonly to: Target; readonly forMs: number }
  | { readonly kind: "bridge"; readonly target: Target; readonly forMs: number }
  | {
      readonly kind: "black-hole";
      readonly from: Target;
      readonly to: Target;
      readonly forMs: number;
    }
  | { readonly kind: "clog"; readonly from: Target; readonly to: Target; readonly forMs: number }
  | {
      readonly kind: "lag";
      readonly target: Target;
      readonly lagMs: number;
      readonly forMs: number;
    }
  | { readonly kind: "isolate-new-leaders"; readonly leaders: number; readonly forMs: number }
  | { readonly kind: "isolate-leaders"; readonly gapsMs: readonly number[]; readonly forMs: number }
  | { readonly kind: "swizzle"; readonly order: readonly number[]; readonly gapMs: number }
  | { readonly kind: "pause"; readonly target: Target; readonly forMs: number }
  | {
      readonly kind: "slow-disk";
      readonly target: Target;
      readonly syncMs: number;
      readonly forMs: number;
    }
  | { readonly kind: "disk-failure"; readonly target: Target; readonly accesses: number }
  | { readonly kind: "clock-jump"; readonly target: Target; readonly byMs: number }
  | { readonly kind: "second-instance"; readonly target: Target; readonly forMs: number }
  | { readonly kind: "upgrade"; readonly target: Target }
  | { readonly kind: "lose-disk"; readonly target: Target }
  | {
      readonly kind: "broker-crash";
      readonly broker: number;
      readonly downMs: number;
      readonly wipe: boolean;
    }
  /** All machines lose power, and `broker` returns without one of its two disks. */
  | { readonly kind: "site-outage"; readonly broker: number; readonly downMs: number }
  /** The broker loses its unflushed messages. */
  | { readonly kind: "power-failure"; readonly broker: number; readonly downMs: number }
  | { readonly kind: "broker-pause"; readonly broker: number; readonly forMs: number }
  | { readonly kind: "broker-shutdown"; readonly broker: number; readonly downMs: number };

export type ScheduledFault = Fault & { readonly atMs: number };

/**
 * A voter stays down, or returns with damaged records, a damaged index of its log, an older copy,
 * or no database.
 */
export type Mishap = "down" | "records" | "index" | "copy" | "database";

/** Faults of a majority of the voters at the same time. */
export interface DoubleFault {
  /** One for each victim. The first one strikes the leader, unless that survives. */
  readonly mishaps: readonly Mishap[];
  /**
   * The best of the other voters. With "behind" and "replaced-leader" they are cut off while the
   * victims commit.
   */
  readonly survivor: "leader" | "follower" | "behind" | "replaced-leader";
  /** The time until the victims start again. */
  readonly downMs: number;
}
