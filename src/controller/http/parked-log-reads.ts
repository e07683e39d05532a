/** Reads of the log that wait for new records, limited in total and for each principal. */

import type { ApiReply, ApiRequest } from "../api/api.ts";
import type { Caller } from "../authorization/caller.ts";

interface ParkedLogRead {
  readonly request: Extract<ApiRequest, { kind: "log" }>;
  readonly caller: Caller;
  readonly deadlineMs: number;
  readonly reply: (reply: ApiReply) => void;
}

const MAX_PARKED_READS = 1000;
/** Half of them, so that one principal cannot exclude the others. */
const MAX_OF_PRINCIPAL = 500;
const RETRY_LATER = "Retry later, or read without waiting.";

const NONE: readonly ParkedLogRead[] = [];

/** `take` runs after each event, so the lowest offset and the earliest deadline are kept up to date. */
export class ParkedLogReads {
  #reads: ParkedLogRead[] = [];
  readonly #countByPrincipal = new Map<string, number>();
  #lowestOffset = Number.POSITIVE_INFINITY;
  #earliestDeadlineMs = Number.POSITIVE_INFINITY;

  /**
   * The message for a caller whose read cannot be parked; null when it can. The limit per principal does not apply to
   * callers without a token, because they all have the same principal.
   */
  limitReached({ principal, kind }: Caller): string | null {
    if (this.#reads.length >= MAX_PARKED_READS) {
      return `The limit of ${MAX_PARKED_READS} waiting log reads is reached. ${RETRY_LATER}`;
    }
    if (kind !== "token") return null;
    const own = this.#countByPrincipal.get(principal) ?? 0;
    if (own < MAX_OF_PRINCIPAL) return null;
    return `The limit of ${MAX_OF_PRINCIPAL} waiting log reads of ${principal} is reached. ${RETRY_LATER}`;
  }

  add(read: ParkedLogRead): void {
    const { request, caller, deadlineMs } = read;
    this.#reads.push(read);
    const own = this.#countByPrincipal.get(caller.principal) ?? 0;
    this.#countByPrincipal.set(caller.principal, own + 1);
    this.#lowestOffset = Math.min(this.#lowestOffset, request.fromOffset);
    this.#earliestDeadlineMs = Math.min(this.#earliestDeadlineMs, deadlineMs);
  }

  /** Removes and returns the reads with records below `endOffset` and those past their deadline, in order of arrival. */
  take(endOffset: number, nowMs: number): readonly ParkedLogRead[] {
    if (this.#lowestOffset >= endOffset && this.#earliestDeadlineMs > nowMs) return NONE;
    const due: ParkedLogRead[] = [];
    for (const read of this.takeAll()) {
      if (read.request.fromOffset < endOffset || read.deadlineMs <= nowMs) due.push(read);
      else this.add(read);
    }
    return due;
  }

  takeAll(): readonly ParkedLogRead[] {
    const all = this.#reads;
    this.#reads = [];
    this.#countByPrincipal.clear();
    this.#lowestOffset = Number.POSITIVE_INFINITY;
    this.#earliestDeadlineMs = Number.POSITIVE_INFINITY;
    return all;
  }

  /** Infinity when no read is parked. */
  nextDeadlineMs(): number {
    return this.#earliestDeadlineMs;
  }
}
