/**
 * The scrub reads all of a controller's storage in small steps: the state, the log and then the
 * snapshots. It finds damage in rarely used data while a repair is still possible. `Verification`
 * decides when it runs.
 */

import { WorkCost } from "../../../base/work-budget.ts";
import { SCRUB_BYTES } from "../../../raft/storage/raft-log.ts";
import type { ScrubPosition } from "./scrub-position.ts";
import type { VerificationParts } from "./verification-parts.ts";

export type ScrubbedStores = Pick<VerificationParts, "stores" | "state" | "snapshots" | "budget">;

export const FIRST_POSITION: ScrubPosition = { part: "state", key: "" };

/** How often to store our position. A small database is finished sooner, so nothing is written. */
const SAVE_INTERVAL_MS = 5000;

interface Pass {
  readonly isUrgent: boolean;
  readonly startedMs: number;
  /** Null before the first step. */
  position: ScrubPosition | null;
  stepCount: number;
  savedMs: number;
}

export class Scrub {
  readonly #parts: VerificationParts;
  #pass: Pass | null = null;
  #hasStoredPosition = false;

  constructor(parts: VerificationParts) {
    this.#parts = parts;
  }

  get isRunning(): boolean {
    return this.#pass !== null;
  }

  /** Whether a pass is running that must not pause. */
  get isUrgent(): boolean {
    return this.#pass?.isUrgent === true;
  }

  /**
   * How far the pass is, in words. It names no key, because clients may not be allowed to see it.
   */
  get progress(): string {
    const at = this.#pass?.position ?? FIRST_POSITION;
    if (at.part === "state") return `state, part ${(this.#pass?.stepCount ?? 0) + 1}`;
    if (at.part === "log") return `log, offset ${at.offset} of ${at.endOffset}`;
    return `snapshots, byte ${at.position} of ${this.#parts.snapshots.sizeBytes}`;
  }

  /** Starts a pass, unless one is running. It continues a pass that a restart has interrupted. */
  start(nowMs: number): void {
    this.#pass ??= newPass(false, nowMs);
  }

  /** Starts an urgent pass over the whole storage. */
  restartUrgently(nowMs: number): void {
    this.#pass = newPass(true, nowMs);
  }

  /** Verifies a small part. Throws DamageError. */
  step(nowMs: number): void {
    const pass = this.#pass;
    if (pass === null) return;
    const { events } = this.#parts;
    pass.stepCount += 1;
    pass.position =
      pass.position === null ? this.#begin(pass) : scrubStep(this.#parts, pass.position);
    if (pass.position === null) {
      this.#pass = null;
      if (this.#hasStoredPosition) this.#save(null);
      events.add("scrub-finished", { durationMs: nowMs - pass.startedMs });
    } else if (nowMs - pass.savedMs >= SAVE_INTERVAL_MS) {
      pass.savedMs = nowMs;
      this.#save(pass.position);
    }
  }

  #begin({ isUrgent }: Pass): ScrubPosition {
    const { formats, elections, scrubPositions } = this.#parts.stores;
    formats.load();
    elections.load();
    const stored = scrubPositions?.load() ?? null;
    this.#hasStoredPosition = stored !== null;
    return isUrgent || stored === null ? FIRST_POSITION : stored;
  }

  #save(position: ScrubPosition | null): void {
    this.#parts.stores.scrubPositions?.save(position);
    this.#hasStoredPosition = position !== null;
  }
}

/**
 * Verifies a small part of the storage. Returns the next position; null at the end. Throws
 * DamageError.
 */
export function scrubStep(
  { state, stores, snapshots, budget }: ScrubbedStores,
  from: ScrubPosition,
): ScrubPosition | null {
  if (from.part === "state") {
    const key = state.scrub?.(from.key) ?? null;
    if (key !== null) return { ...from, key };
    return { part: "log", offset: 0, endOffset: stores.log.endOffset };
  }
  budget.spend((WorkCost.LOG_KILOBYTE * SCRUB_BYTES) / 1024 + WorkCost.LOG_SEEK);
  if (from.part === "log") {
    const offset = stores.log.scrub(from.offset);
    if (offset !== null && offset < from.endOffset) return { ...from, offset };
    return { part: "snapshots", position: 0 };
  }
  const position = snapshots.scrub(from.position);
  return position === null ? null : { ...from, position };
}

function newPass(isUrgent: boolean, nowMs: number): Pass {
  return { isUrgent, startedMs: nowMs, position: null, stepCount: 0, savedMs: nowMs };
}
