/** Reads of the log that wait for new records. */

import { requestMemoryBytes } from "../../limits/memory-budget.ts";
import type { MemoryPool } from "../../limits/memory-pool.ts";
import type { Caller } from "../authorization/caller.ts";
import type { LogRead, LogReply } from "../reads/read-log.ts";
import type { Send } from "./call-entry.ts";

interface ParkedLogRead {
  readonly request: LogRead;
  readonly caller: Caller;
  readonly deadlineMs: number;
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
  readonly #entries: Entry[] = [];
  #lowestOffset = Number.POSITIVE_INFINITY;
  #earliestDeadlineMs = Number.POSITIVE_INFINITY;

  constructor(memory: MemoryPool) {
    this.#memory = memory;
  }

  /** Parks a read. Returns false instead if the memory for its principal is exhausted. */
  add(read: ParkedLogRead): boolean {
    const { principal } = read.caller;
    if (!this.#memory.hasRoom(principal)) return false;
    const bytes = requestMemoryBytes(read.request);
    this.#memory.add(principal, bytes);
    this.#keep({ read, bytes });
    return true;
  }

  #keep(entry: Entry): void {
    const { request, deadlineMs } = entry.read;
    this.#entries.push(entry);
    this.#lowestOffset = Math.min(this.#lowestOffset, request.fromOffset);
    this.#earliestDeadlineMs = Math.min(this.#earliestDeadlineMs, deadlineMs);
  }

  /** Removes and returns the reads with records below `endOffset` and those past their deadline, in order of arrival. */
  take(endOffset: number, nowMs: number): readonly ParkedLogRead[] {
    if (this.#lowestOffset >= endOffset && this.#earliestDeadlineMs > nowMs) return NONE;
    this.#lowestOffset = Number.POSITIVE_INFINITY;
    this.#earliestDeadlineMs = Number.POSITIVE_INFINITY;
    const due: ParkedLogRead[] = [];
    for (const entry of this.#entries.splice(0)) {
      const { read, bytes } = entry;
      if (read.request.fromOffset >= endOffset && read.deadlineMs > nowMs) this.#keep(entry);
      else {
        this.#memory.remove(read.caller.principal, bytes);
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
