/**
 * One round of comparing the voters' states. The leader polls each voter until it has a digest of
 * its state at the chosen offset, or gives up on that voter. The verdict is the digest that a
 * majority shares.
 */

import type {
  VerificationReport,
  VoterProgress,
  VoterState,
} from "../../call-data/verification.ts";
import type { DigestRequest, Verdict } from "./messages.ts";

/** Sends the request to a voter. `onResult` gets null if the call fails. */
export type RequestDigest = (
  voterId: number,
  request: DigestRequest,
  onResult: (progress: VoterProgress | null, nowMs: number) => void,
) => void;

interface Participant {
  progress: VoterProgress;
  /** Infinity while a call is pending, and once the voter has finished. */
  nextPollMs: number;
  lastResponseMs: number;
  /** When the voter last reported anything other than waiting for the round's records. */
  lastWorkedMs: number;
}

/** We poll quickly at first, so that a small state is compared at once, and then slow down. */
const MIN_POLL_MS = 20;
const MAX_POLL_MS = 1000;
/** When to give up on a silent voter. This allows for a restart after it has found damage. */
const MAX_SILENCE_MS = 3000;
const MAX_BEHIND_MS = 30_000;
const WORKING: readonly VoterState[] = ["waiting", "scrubbing", "computing"];
const NOT_STARTED: VoterProgress = { state: "waiting", detail: null, digest: null, repair: null };

export class ComparisonRound {
  #request: DigestRequest;
  readonly #requestDigest: RequestDigest;
  readonly #startedMs: number;
  readonly #participants = new Map<number, Participant>();

  constructor(
    request: DigestRequest,
    voterIds: readonly number[],
    requestDigest: RequestDigest,
    nowMs: number,
  ) {
    this.#request = request;
    this.#requestDigest = requestDigest;
    this.#startedMs = nowMs;
    for (const id of voterIds)
      this.#participants.set(id, {
        progress: NOT_STARTED,
        nextPollMs: nowMs,
        lastResponseMs: nowMs,
        lastWorkedMs: nowMs,
      });
  }

  get request(): DigestRequest {
    return this.#request;
  }

  /** Null until every voter has finished, or we have given up on it. */
  get verdict(): Verdict | null {
    const voters = [...this.#participants.keys()];
    if (voters.some((id) => this.awaits(id))) return null;
    const digests = [...this.#participants.values()].flatMap(
      ({ progress }) => progress.digest ?? [],
    );
    const { epoch, number } = this.#request;
    const digest = majorityDigest(digests, voters.length);
    return { epoch, number, digest, isSplit: new Set(digests).size > 1 };
  }

  report(nowMs: number): VerificationReport {
    const { verdict } = this;
    const voters = Array.from(
      this.#participants,
      ([controllerId, { progress, lastResponseMs }]) => {
        const isJudged = verdict !== null && progress.digest !== null;
        const state = isJudged ? judged(progress.digest, verdict.digest) : progress.state;
        const repair = progress.repair && {
          ...progress.repair,
          ageMs: progress.repair.ageMs + nowMs - lastResponseMs,
        };
        return { controllerId, ...progress, state, repair };
      },
    );
    return { endOffset: this.#request.endOffset, isComplete: verdict !== null, voters };
  }

  /** Whether the round still waits for the digest of this voter. */
  awaits(voterId: number): boolean {
    const participant = this.#participants.get(voterId);
    return participant !== undefined && WORKING.includes(participant.progress.state);
  }

  /** Lets the voters continue without pauses. */
  hurry(): void {
    this.#request = { ...this.#request, isUrgent: true };
  }

  nextDeadlineMs(): number {
    return Math.min(...Array.from(this.#participants.values(), ({ nextPollMs }) => nextPollMs));
  }

  onDeadline(nowMs: number): void {
    for (const [id, participant] of this.#participants) {
      if (nowMs < participant.nextPollMs) continue;
      participant.nextPollMs = Number.POSITIVE_INFINITY;
      this.#requestDigest(id, this.#request, (progress, receivedMs) => {
        update(participant, progress, receivedMs);
        if (!this.awaits(id)) return;
        const intervalMs = Math.max((receivedMs - this.#startedMs) / 4, MIN_POLL_MS);
        participant.nextPollMs = receivedMs + Math.min(intervalMs, MAX_POLL_MS);
      });
    }
  }
}

/** The digest that more than half of all voters have; null without one. */
export function majorityDigest(digests: readonly string[], voterCount: number): string | null {
  const countOf = (digest: string) => digests.filter((other) => other === digest).length;
  return digests.find((digest) => countOf(digest) > voterCount / 2) ?? null;
}

/** The final state of a voter with a digest. */
export function judged(digest: string, majority: string | null): VoterState {
  if (majority === null) return "undecided";
  return digest === majority ? "equal" : "differs";
}

function update(participant: Participant, progress: VoterProgress | null, nowMs: number): void {
  const giveUp = (detail: string): void => {
    participant.progress = { ...participant.progress, state: "unavailable", detail };
  };
  if (progress === null) {
    if (nowMs - participant.lastResponseMs < MAX_SILENCE_MS) return;
    giveUp("It does not respond. It may be stopped, or repairing its storage.");
    return;
  }
  participant.progress = progress;
  participant.lastResponseMs = nowMs;
  if (progress.state !== "waiting") participant.lastWorkedMs = nowMs;
  else if (nowMs - participant.lastWorkedMs >= MAX_BEHIND_MS) giveUp("It is behind the leader.");
}
