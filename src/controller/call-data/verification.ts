/**
 * The report of a verification: the voters check their storage and compare the digests of their
 * states.
 */

import type { FaultName } from "./faults.ts";

/** The states of a voter that has not finished. "computed" waits for the other voters. */
export const PENDING_STATES = ["waiting", "scrubbing", "computing", "computed"] as const;

export const FINAL_STATES = [
  /** Its digest is that of the majority. */
  "equal",
  /** Its digest is not that of the majority. */
  "differs",
  /** No digest has a majority. */
  "undecided",
  /** It has found damage, which is not repaired yet. */
  "damaged",
  /** It has no digest for this offset. */
  "unavailable",
] as const;

export type VoterState = (typeof PENDING_STATES)[number] | (typeof FINAL_STATES)[number];

export interface VoterProgress {
  readonly state: VoterState;
  /** How far the voter is, or why it has no digest. */
  readonly detail: string | null;
  readonly digest: string | null;
  /** Set if the controller last restarted to repair a fault: which fault, and how long ago. */
  readonly repair: { readonly fault: FaultName; readonly ageMs: number } | null;
}

/** The advice for a controller whose directory ID differs from the one in the voter set. */
export function replacementAdvice(id: number): string {
  return `Controller ${id} runs with a new directory, which is not a voter yet. Run \`quorate voter replace ${id}\`.`;
}

export interface VerificationReport {
  /** The digests cover the records below this offset. */
  readonly endOffset: number;
  readonly isComplete: boolean;
  readonly voters: readonly (VoterProgress & { readonly controllerId: number })[];
}
