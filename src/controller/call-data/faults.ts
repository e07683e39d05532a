/**
 * The faults of a controller: the one list of conditions that need an operator, for
 * `quorate status`, `quorate doctor`, the console and the alerts. A rule that refuses work until an
 * operator acts must raise one.
 *
 * Each name also has an entry in `client/sentences/faults.ts`, a rule in ops/alerts.yml and a
 * section in docs/operating/faults.md. A fault with a critical rule is also in `CRITICAL_FAULTS`.
 */

import { NEWER_BUILD_PHRASE } from "../../base/malformed-error.ts";

export const FAULT_NAMES = [
  /** The state failed its verification, and is rebuilt from the snapshot and the log. */
  "state-damaged",
  /** The log or a snapshot failed its verification, and is fetched from the leader again. */
  "log-damaged",
  /**
   * The vote, the format document or whole transactions are lost. The controller rejoins with the
   * help of the others.
   */
  "storage-lost",
  /**
   * The database lacks records that this controller had acknowledged, or is the clone of a running
   * voter's.
   */
  "storage-copied",
  /** One of these repairs cannot end without a risk to committed records. */
  "repair-blocked",
  /** The leader's log lacks records that this controller knew to be committed. */
  "committed-records-lost",
  /** The digest of the state differs from that of the majority, also after a repair. */
  "state-diverged",
  /** This controller cannot apply a record of the leader. */
  "record-rejected",
  /** A newer build wrote a record or the database, and this one cannot read it. */
  "build-outdated",
  /** This controller has resigned because it could not commit its records. */
  "commit-stalled",
  /** The clock is far from those of the other voters. */
  "clock-skewed",
  /** Another voter has other values of properties that protect the cluster. */
  "properties-differ",
  /**
   * Another voter runs, but a certificate, a password, a permission or its identity prevents a
   * connection.
   */
  "peer-refused",
  /** Controllers from before and from after a recovery or a restore are running. */
  "quorum-conflict",
  /** This leader sends no records to brokers that have metadata which its log lacks. */
  "broker-ahead",
  /**
   * Unfenced brokers send heartbeats, but their metadata offset stays at one value behind the
   * committed log.
   */
  "broker-stuck",
  /** A broker has the node ID of a voter, and exits whenever that voter leads. */
  "broker-id-conflict",
  /** Brokers are held (docs/internals/fencing.md#how-a-broker-fails). */
  "brokers-silent",
  /**
   * A partition stays offline, because its eligible replica has lost its disk and the best survivor
   * is not available.
   */
  "replica-emptied",
  /**
   * A write has failed because the disk is full. The host or the gateway reports this fault and the
   * following ones.
   */
  "disk-full",
  /** A write has failed because the file system is read-only. */
  "disk-read-only",
  /** The operating system has reported another error for the database file. */
  "disk-failed",
  /** The controller fails again and again after its start. */
  "restart-loop",
  /** The controller responds, but its clock stands still or its timer does not fire. */
  "timers-stopped",
  /** The controller does not respond to the gateway. */
  "controller-down",
] as const;

export type FaultName = (typeof FAULT_NAMES)[number];

export interface Fault {
  readonly name: FaultName;
  /** What the controller has observed, for example the damaged row. */
  readonly detail: string;
  readonly sinceMs: number;
}

/** How often each fault has begun. Faults that have not occurred are absent. */
export type FaultCounts = Partial<Record<FaultName, number>>;

/** Added to every reply to the "member" and "metrics" calls, even to a refusal. */
export interface FaultReport {
  readonly faults: readonly Fault[];
  readonly faultCounts: FaultCounts;
}

/**
 * The host adds this to each reply that has a `FaultReport`, and to the reply to a read with
 * `requiresProgress`. It lets the gateway notice that the controller's timers have stopped.
 */
export interface TimerReport {
  /** The time on the controller's clock up to which its timers have fired. */
  readonly timersMs?: number;
}

const ERROR_PATTERNS: readonly (readonly [FaultName, RegExp])[] = [
  ["disk-full", /\bSQLITE_FULL\b/],
  ["disk-read-only", /\bSQLITE_READONLY\b/],
  ["disk-failed", /\bSQLITE_(IOERR|CANTOPEN)\b/],
  ["build-outdated", new RegExp(NEWER_BUILD_PHRASE)],
  ["restart-loop", /^restart-loop: /],
];

/**
 * Recognizes a fault from an error message, which is all that the platform passes on. Returns null
 * for other errors.
 */
export function faultOfError(message: string): FaultName | null {
  return ERROR_PATTERNS.find(([, pattern]) => pattern.test(message))?.[0] ?? null;
}
