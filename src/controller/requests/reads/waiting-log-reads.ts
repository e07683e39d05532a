/** Reads of the log that wait for new records. */

import type { Caller } from "../authorization/caller.ts";
import type { Send } from "../dispatch/call-entry.ts";
import type { LogRead, LogReply } from "./queries/read-log.ts";
import type { WaitingRoom } from "./waiting-room.ts";

interface WaitingLogRead {
  readonly request: LogRead;
  readonly caller: Caller;
  readonly deadlineMs: number;
  /** Whether idle batches leave the read waiting. */
  readonly awaitsChange?: boolean;
  readonly reply: Send<LogReply>;
}

interface Entry {
  readonly read: WaitingLogRead;
  leave(): void;
}

const NONE: readonly WaitingLogRead[] = [];

/**
 * `take` runs after every event, so we track the lowest offset and the earliest deadline to let it
 * return quickly.
 */
export class WaitingLogReads {
  readonly #room: WaitingRoom;
  readonly #entries: Entry[] = [];
  #lowestOffset = Number.POSITIVE_INFINITY;
  #lowestChangeOffset = Number.POSITIVE_INFINITY;
  #earliestDeadlineMs = Number.POSITIVE_INFINITY;

  constructor(room: WaitingRoom) {
    this.#room = room;
  }

  /** Adds a read. Returns false instead if its principal has no room. */
  add(read: WaitingLogRead): boolean {
    const leave = this.#room.enter(read.caller.principal, read.request);
    if (leave !== null) this.#keep({ read, leave });
    return leave !== null;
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
   * Removes and returns the reads with records below `endOffset` and those past their deadline, in
   * order of arrival. From `idleOffset` on, the log has only idle batches.
   */
  take(endOffset: number, nowMs: number, idleOffset = endOffset): readonly WaitingLogRead[] {
    const isAwaited = this.#lowestOffset < endOffset || this.#lowestChangeOffset < idleOffset;
    if (!isAwaited && this.#earliestDeadlineMs > nowMs) return NONE;
    this.#lowestChangeOffset = Number.POSITIVE_INFINITY;
    this.#lowestOffset = Number.POSITIVE_INFINITY;
    this.#earliestDeadlineMs = Number.POSITIVE_INFINITY;
    const due: WaitingLogRead[] = [];
    for (const entry of this.#entries.splice(0)) {
      const { read, leave } = entry;
      if (
        read.request.fromOffset >= (read.awaitsChange ? idleOffset : endOffset) &&
        read.deadlineMs > nowMs
      )
        this.#keep(entry);
      else {
        leave();
        due.push(read);
      }
    }
    return due;
  }

  takeAll(): readonly WaitingLogRead[] {
    return this.take(Number.POSITIVE_INFINITY, 0);
  }

  /** Infinity when no read waits. */
  nextDeadlineMs(): number {
    return this.#earliestDeadlineMs;
  }
}
