/** The messages with which the voters compare their states. */

import type { VoterProgress } from "../api/verification.ts";
import type { MessageKind } from "../health/peer-messages.ts";

/** Identifies a round: the epoch of its leader, which counts its rounds. */
export interface RoundId {
  readonly epoch: number;
  readonly number: number;
}

export interface DigestRequest extends RoundId {
  /** The voters compute their digests at the offset before this one. It is committed. */
  readonly endOffset: number;
  readonly digestVersion: number;
  /** Whether the voter scrubs its storage first. */
  readonly scrubs: boolean;
  /** Whether the voter works without pauses. */
  readonly isUrgent: boolean;
}

export interface Verdict extends RoundId {
  /** The digest of a majority of the voters; null without one. */
  readonly digest: string | null;
  /** Whether any two digests differ. */
  readonly isSplit: boolean;
}

export interface RoundRequest {
  readonly voterId: number;
  readonly isUrgent: boolean;
  /** The last round in which the voter has taken part. */
  readonly last: RoundId | null;
}

/** From a voter to the leader: asks for a round. */
export const REQUEST_ROUND: MessageKind<RoundRequest, object> = "request-round";
/** From the leader: starts the computation of a digest. The leader repeats it until the response has the result. */
export const COMPUTE_DIGEST: MessageKind<DigestRequest, VoterProgress> = "compute-digest";
/** From the leader to each voter that has sent a digest. */
export const VERDICT: MessageKind<Verdict, object> = "verdict";

export function isSameRound(a: RoundId, b: RoundId | null | undefined): boolean {
  return a.epoch === b?.epoch && a.number === b.number;
}
