/**
 * Protects the cluster from a controller with a wrong clock, which could otherwise delete all
 * tokens and history as expired (docs/internals/clocks.md#comparing-clocks). Use `timeMs` for any
 * time that is stored or compared with a stored time, and plain `nowMs` for durations.
 *
 * We compare our clock with the other voters' after a start, after a jump in time, when elected,
 * and before deleting expired data. Normally they agree, and `timeMs` equals `nowMs`. If a majority
 * has another time, we use that time and avoid leading.
 */

import * as v from "valibot";
import type { Voter } from "../../../raft/membership/voter-set.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { Faults } from "../../engine/reporting/faults.ts";
import {
  type ClockSample,
  describeOffset,
  judgeByMajority,
  judgeByMedian,
  judgeByWitness,
  MAX_CLOCK_SKEW_MS,
  type Verdict,
} from "./clock-comparison.ts";
import type { MessageKind, PeerMessages } from "./peer-messages.ts";

interface ClockRequest {
  /** The clock of the sender if it may have been set since its last comparison; else null. */
  readonly newClockMs: number | null;
}

interface ClockResponse {
  readonly clockMs: number;
  /** Null if the voter does not know the time of the quorum. */
  readonly quorumTimeMs: number | null;
}

/** The range of a JavaScript date. */
const MAX_TIME_MS = 8.64e15;
const TIME = v.pipe(v.number(), v.minValue(-MAX_TIME_MS), v.maxValue(MAX_TIME_MS));

const CLOCK: MessageKind<ClockRequest, ClockResponse> = {
  name: "clock",
  request: v.object({ newClockMs: v.nullable(TIME) }),
  response: v.object({ clockMs: TIME, quorumTimeMs: v.nullable(TIME) }),
};

/** How soon to repeat a comparison that found no agreement, or retry a deletion that needs one. */
export const CLOCK_RETRY_MS = 1000;
/** Fetches cause two events a second, so a gap this long means a paused process or a clock jump. */
const MAX_GAP_MS = 3000;
/**
 * How long we rely on an agreement. Even NTP's fastest slewing moves a clock only 0.3 s meanwhile.
 */
const AGREEMENT_VALID_MS = 600_000;
/**
 * After this long without a leader, even a voter with a wrong clock campaigns. The others evidently
 * cannot win, perhaps because their logs are shorter.
 */
const MAX_LEADERLESS_MS = 3000;
/** A leader with a wrong clock resigns at most this often, since it may be elected again. */
const HANDOVER_INTERVAL_MS = 60_000;

interface ClockParts {
  readonly controllerId: number;
  readonly faults: Faults;
  readonly peerMessages: PeerMessages;
  /** A read replica cannot ask the voters, and relies on its own clock. */
  readonly isReadReplica?: boolean;
}

interface Round {
  readonly samples: ClockSample[];
  pendingCount: number;
}

type Leadership = Pick<Replica, "role" | "highWatermark" | "isCaughtUp" | "resign">;

export class QuorumClock {
  readonly #parts: ClockParts;
  #voters: readonly Voter[] = [];
  /** The ids of the other voters. */
  #peers: readonly number[] = [];
  #state: Verdict["kind"] | "unknown" = "agreed";
  #offsetMs = 0;
  /** How far the latest clock of the last comparison is ahead of this one. */
  #latestOffsetMs = 0;
  #lastEventMs: number;
  /** When a majority last agreed with our clock. */
  #agreedMs = Number.NEGATIVE_INFINITY;
  /** The comparison in progress. */
  #round: Round | null = null;
  #lastRoundMs = Number.NEGATIVE_INFINITY;
  #nextRoundMs = Number.POSITIVE_INFINITY;
  #haveAllAnswered = false;
  #role = "";
  /** When this controller last led, or followed a leader. */
  #ledMs: number;
  #nextHandoverMs = 0;

  constructor(parts: ClockParts, nowMs: number) {
    this.#parts = parts;
    this.#lastEventMs = nowMs;
    this.#ledMs = nowMs;
    parts.peerMessages.serve(
      CLOCK,
      () => null,
      (request, receivedMs) => this.#respond(request, receivedMs),
    );
  }

  /** Sets the voters whose clocks count. A change of their ids starts a comparison. */
  setVoters(voters: readonly Voter[], nowMs: number): void {
    if (voters === this.#voters || this.#parts.isReadReplica === true) return;
    // If the previous voters agreed with our clock, a single new voter must not overrule them.
    const isAgreed = this.#state === "agreed" && this.#peers.length > 0;
    this.#voters = voters;
    const peers = voters.map(({ id }) => id).filter((id) => id !== this.#parts.controllerId);
    if (peers.join() === this.#peers.join()) return;
    this.#peers = peers;
    this.#round = null;
    this.#state = peers.length === 0 || isAgreed ? "agreed" : "unknown";
    this.#nextRoundMs = peers.length === 0 ? Number.POSITIVE_INFINITY : nowMs;
    if (peers.length === 0) this.#adopt({ kind: "agreed", offsetMs: 0 }, nowMs);
  }

  /**
   * The time of the quorum in ms since 1970. It equals `nowMs` while the clock of this controller
   * is right.
   */
  timeMs(nowMs: number): number {
    return nowMs + this.#offsetMs;
  }

  /**
   * Like `timeMs`, but uses the clock that is furthest ahead while no time has a majority. For
   * deadlines that must not pass too early.
   */
  latestTimeMs(nowMs: number): number {
    return this.#state === "disputed" ? nowMs + this.#latestOffsetMs : this.timeMs(nowMs);
  }

  /**
   * Whether a majority has lately confirmed the clock, so that data may be deleted by `nowMs`.
   * Otherwise starts a comparison, and the caller asks again after `CLOCK_RETRY_MS`.
   */
  mayDelete(nowMs: number): boolean {
    if (this.#peers.length === 0) return true;
    if (this.#state === "agreed" && nowMs - this.#agreedMs < AGREEMENT_VALID_MS) return true;
    this.#compareSoon(nowMs);
    return false;
  }

  /** False while this controller leaves the election to voters with a better clock. */
  canCampaign(nowMs: number): boolean {
    return this.#state !== "skewed" || nowMs - this.#ledMs >= MAX_LEADERLESS_MS;
  }

  /** Detects a jump in time. Call it before each batch, so that no event trusts the new time. */
  observe(nowMs: number): void {
    const gapMs = nowMs - this.#lastEventMs;
    this.#lastEventMs = nowMs;
    if (gapMs <= MAX_GAP_MS || this.#peers.length === 0) return;
    // Until the other voters answer, the time of the quorum continues from before the jump.
    this.#offsetMs -= gapMs;
    this.#state = "unknown";
    this.#ledMs = nowMs;
    this.#round = null;
    this.#nextRoundMs = nowMs;
  }

  /** To be called after each event. `logEndOffset` is the end of the log of `replica`. */
  settle(replica: Leadership, logEndOffset: number, nowMs: number): void {
    const { role } = replica;
    // Apache's controllers do not report their clocks.
    this.setVoters(this.#parts.peerMessages.apachePeers.quorateVoters, nowMs);
    // Our request leaves before the new role's Raft messages, so the answer arrives before we act
    // as leader or have caught up.
    const isNeeded = role !== this.#role && (role === "leader" || this.#state === "unknown");
    if (isNeeded || nowMs >= this.nextDeadlineMs()) this.#compare(nowMs);
    this.#role = role;
    if (role === "leader" || (role === "follower" && replica.isCaughtUp(nowMs))) {
      this.#ledMs = nowMs;
    }
    if (this.#state !== "skewed" || role !== "leader" || nowMs < this.#nextHandoverMs) return;
    // If a voter is missing, a successor needs our vote, and therefore our whole log. Wait for
    // that.
    if (!this.#haveAllAnswered && replica.highWatermark < logEndOffset) return;
    this.#nextHandoverMs = nowMs + HANDOVER_INTERVAL_MS;
    replica.resign(nowMs);
  }

  nextDeadlineMs(): number {
    return this.#round === null ? this.#nextRoundMs : Number.POSITIVE_INFINITY;
  }

  #respond({ newClockMs }: ClockRequest, nowMs: number): ClockResponse {
    const isFar = newClockMs !== null && Math.abs(newClockMs - nowMs) > MAX_CLOCK_SKEW_MS;
    if (isFar) this.#compareSoon(nowMs);
    const isKnown = this.#state !== "unknown" && this.#state !== "disputed";
    return { clockMs: nowMs, quorumTimeMs: isKnown ? this.timeMs(nowMs) : null };
  }

  #compareSoon(nowMs: number): void {
    // An observer's request can bring a sole voter here. It has nobody to compare with, so the
    // deadline would stay due forever.
    if (this.#peers.length === 0) return;
    const soonMs = Math.max(nowMs, this.#lastRoundMs + CLOCK_RETRY_MS);
    this.#nextRoundMs = Math.min(this.#nextRoundMs, soonMs);
  }

  /** Starts a comparison. Responses to an earlier one are ignored. */
  #compare(sentMs: number): void {
    const { peerMessages } = this.#parts;
    const peers = this.#peers;
    if (peers.length === 0) return;
    const round: Round = { samples: [], pendingCount: peers.length };
    this.#round = round;
    this.#lastRoundMs = sentMs;
    this.#nextRoundMs = Number.POSITIVE_INFINITY;
    const request = { newClockMs: this.#state === "unknown" ? sentMs : null };
    for (const voterId of peers) {
      peerMessages.request(voterId, CLOCK, request, (response, nowMs) => {
        if (this.#round !== round) return;
        round.pendingCount -= 1;
        if (response !== null) round.samples.push(sampleOf(voterId, response, sentMs, nowMs));
        this.#onResult(round, nowMs);
      });
    }
  }

  #onResult({ samples, pendingCount }: Round, nowMs: number): void {
    const { faults } = this.#parts;
    const peers = this.#peers;
    const voters = peers.length + 1;
    // Only a majority overrules a clock that was right and has not jumped since.
    const isRight = this.#state === "agreed" || this.#state === "attested";
    const verdict =
      judgeByMajority(samples, voters) ??
      (isRight ? null : judgeByWitness(samples)) ??
      (isRight || this.#state === "skewed" ? null : judgeByMedian(samples));
    if (verdict !== null) {
      this.#adopt(verdict, nowMs);
      this.#latestOffsetMs = Math.max(0, ...samples.map((one) => one.offsetMs));
    }
    this.#haveAllAnswered = samples.length === peers.length;
    if (pendingCount > 0) return;
    this.#round = null;
    if (this.#state !== "agreed" && this.#state !== "attested") this.#compareSoon(nowMs);
    if (this.#state !== "disputed" || verdict === null) return;
    const others = samples.map(
      ({ voterId, offsetMs }) => `${describeOffset(offsetMs)} that of controller ${voterId}`,
    );
    faults.raise(
      "clock-skewed",
      `the clock is ${others.join(" and ")}; none has a majority`,
      nowMs,
    );
  }

  #adopt({ kind, offsetMs }: Verdict, nowMs: number): void {
    const { faults } = this.#parts;
    this.#state = kind;
    this.#offsetMs = offsetMs;
    if (kind === "agreed") this.#agreedMs = nowMs;
    if (kind === "skewed") {
      faults.raise("clock-skewed", `the clock is ${describeOffset(offsetMs)} the quorum`, nowMs);
    } else if (kind !== "disputed") faults.clear("clock-skewed", nowMs);
  }
}

function sampleOf(
  voterId: number,
  { clockMs, quorumTimeMs }: ClockResponse,
  sentMs: number,
  receivedMs: number,
): ClockSample {
  const errorMs = Math.ceil((receivedMs - sentMs) / 2);
  const ownMs = sentMs + errorMs;
  const quorumOffsetMs = quorumTimeMs === null ? null : quorumTimeMs - ownMs;
  return { voterId, offsetMs: clockMs - ownMs, quorumOffsetMs, errorMs };
}
