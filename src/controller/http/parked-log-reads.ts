/** Reads of the log that wait for new records. */

import { WORK } from "../../limits/limits.ts";
import { requestMemoryBytes } from "../../limits/memory-budget.ts";
import { MemoryPool } from "../../limits/memory-pool.ts";
import type { Caller } from "../authorization/caller.ts";
import type { LogRead, LogReply } from "../reads/read-log.ts";
import type { Send } from "./call-entry.ts";

interface ParkedLogRead {
  readonly request: LogRead;
  readonly caller: Caller;
  readonly deadlineMs: number;
  /** Whether idle batches leave the read waiting. */
  readonly awaitsChange?: boolean;
  readonly reply: Send<LogReply>;
}

interface Entry {
  readonly read: ParkedLogRead;
  readonly bytes: number;
}

const NONE: readonly ParkedLogRead[] = [];

/** `take` runs after each event, so the lowest offset and the earliest deadline are kept up to date. */
export class ParkedLogReads {
  readonly #memory: MemoryPool;
  /** Counts each read as 1. The host limits its pending calls, so with much memory waiting reads would keep out all others. */
  readonly #places = new MemoryPool({ maxBytes: WORK.waitingLogReads });
  readonly #entries: Entry[] = [];
  #lowestOffset = Number.POSITIVE_INFINITY;
  #lowestChangeOffset = Number.POSITIVE_INFINITY;
  #earliestDeadlineMs = Number.POSITIVE_INFINITY;

  constructor(memory: MemoryPool) {
    this.#memory = memory;
  }

  /** Parks a read. Returns false instead if the memory or the places for its principal are exhausted. */
  add(read: ParkedLogRead): boolean {
    const { principal } = read.caller;
    if (!this.#memory.hasRoom(principal) || !this.#places.hasRoom(principal)) return false;
    this.#places.add(principal, 1);
    const bytes = requestMemoryBytes(read.request);
    this.#memory.add(principal, bytes);
    this.#keep({ read, bytes });
    return true;
  }

  #keep(entry: Entry): void {
    const { request, deadlineMs, awaitsChange } = entry.read;
    this.#entries.push(entry);
    if (awaitsChange)
      this.#lowestChangeOffset = Math.min(this.#lowestChangeOffset, request.fromOffset);
    else this.#lowestOffset = Math.min(this.#lowestOffset, request.fromOffset);
    this.#earliestDeadlineMs = Math.min(this.#earliestDeadlineMs, deadlineMs);
  }

  /**
   * Removes and returns the reads with records below `endOffset` and those past their deadline, in order of arrival. From
   * `idleOffset` on, the log has only idle batches.
   */
  take(endOffset: number, nowMs: number, idleOffset = endOffset): readonly ParkedLogRead[] {
    const isAwaited = this.#lowestOffset < endOffset || this.#lowestChangeOffset < idleOffset;
    if (!isAwaited && this.#earliestDeadlineMs > nowMs) return NONE;
    this.#lowestChangeOffset = Number.POSITIVE_INFINITY;
    this.#lowestOffset = Number.POSITIVE_INFINITY;
    this.#earliestDeadlineMs = Number.POSITIVE_INFINITY;
    const due: ParkedLogRead[] = [];
    for (const entry of this.#entries.splice(0)) {
      const { read, bytes } = entry;
      if (
        read.request.fromOffset >= (read.awaitsChange ? idleOffset : endOffset) &&
        read.deadlineMs > nowMs
      )
        this.#keep(entry);
      else {
        this.#memory.remove(read.caller.principal, bytes);
        this.#places.remove(read.caller.principal, 1);
        due.push(read);
      }
    }
    return due;
  }

  takeAll(): readonly ParkedLogRead[] {
    return this.take(Number.POSITIVE_INFINITY, 0);
  }

  /** Infinity when no read is parked. */
  nextDeadlineMs(): number {
    return this.#earliestDeadlineMs;
  }
}
