/**
 * Reads the metadata at an offset that the caller names. That needs no read barrier, so every
 * controller that has the offset can reply.
 */

import type { Steps } from "../../../base/steps.ts";
import { requestMemoryBytes } from "../../../limits/memory-budget.ts";
import type { MemoryPool } from "../../../limits/memory-pool.ts";
import { ApiRefusal } from "../../call-data/api-refusal.ts";
import type { LogReadParts } from "./log-reads.ts";
import { hasOffset, type OffsetConsistency, viewAtOffset } from "./queries/view-at-offset.ts";
import {
  admitRead,
  authorizeAgain,
  behindReply,
  type ReadRequest,
  refusalReply,
  type SendResult,
} from "./read-admission.ts";
import { replying, scheduleRead } from "./read-scheduling.ts";
import type { AuthorizedRead, ReadReply, ViewReads } from "./view-reads.ts";

/**
 * How long a follower waits for the offset. It may be cut off, so the gateway then asks the leader.
 */
const OFFSET_TIMEOUT_MS = 1000;

interface OffsetRead {
  readonly request: ReadRequest;
  readonly consistency: OffsetConsistency;
  readonly reply: SendResult;
}

/** A read that waits until this controller has its offset. */
interface WaitingRead extends OffsetRead {
  readonly principal: string;
  readonly bytes: number;
  readonly deadlineMs: number;
}

export class OffsetReads {
  readonly #parts: LogReadParts;
  readonly #views: ViewReads;
  readonly #waitingMemory: MemoryPool;
  #waiting: WaitingRead[] = [];

  constructor(parts: LogReadParts, views: ViewReads, waitingMemory: MemoryPool) {
    this.#parts = parts;
    this.#views = views;
    this.#waitingMemory = waitingMemory;
  }

  /** Handles a new read at a controller that does not lead, and may not have the offset yet. */
  readOrWait(read: OffsetRead, nowMs: number): void {
    const { request, consistency, reply } = read;
    const isAvailable = hasOffset(this.#parts.metadata, consistency);
    if (!isAvailable && request.waits === false) {
      reply(behindReply(this.#parts));
      return;
    }
    const authorized = admitRead(this.#parts, request, nowMs);
    if (authorized instanceof ApiRefusal) reply(refusalReply(this.#parts, authorized));
    else if (isAvailable) this.schedule(authorized, consistency, reply);
    else this.#wait(read, authorized.caller.principal, nowMs);
  }

  /** Queues a read whose offset this controller has. */
  schedule(authorized: AuthorizedRead, consistency: OffsetConsistency, reply: SendResult): void {
    const run = () => replying(this.execute(authorized, consistency), reply);
    scheduleRead(this.#parts, authorized.caller, reply, run);
  }

  /**
   * Executes a read now. An offset that is not committed yet is refused, so a read for such an
   * offset must go through `ReadSource.readCommitted` first.
   */
  *execute(authorized: AuthorizedRead, consistency: OffsetConsistency): Steps<ReadReply> {
    const isEndConfirmed = this.#parts.readSource.hasBarrier;
    const view = viewAtOffset(this.#parts.metadata, consistency, { isEndConfirmed });
    return view instanceof ApiRefusal ? view.reply : yield* this.#views.read(authorized, view);
  }

  /** Ends the wait of the reads whose offset has arrived, or whose deadline has passed. */
  settle(nowMs: number): void {
    if (this.#waiting.length === 0) return;
    const stillWaiting: WaitingRead[] = [];
    for (const read of this.#waiting) {
      const isAvailable = hasOffset(this.#parts.metadata, read.consistency);
      if (!isAvailable && read.deadlineMs > nowMs) {
        stillWaiting.push(read);
        continue;
      }
      this.#waitingMemory.remove(read.principal, read.bytes);
      if (isAvailable) this.#resume(read, nowMs);
      else read.reply(behindReply(this.#parts));
    }
    this.#waiting = stillWaiting;
  }

  /** Infinity when no read waits. */
  nextDeadlineMs(): number {
    return this.#waiting.reduce(
      (earliestMs, { deadlineMs }) => Math.min(earliestMs, deadlineMs),
      Number.POSITIVE_INFINITY,
    );
  }

  #wait(read: OffsetRead, principal: string, nowMs: number): void {
    if (!this.#waitingMemory.hasRoom(principal)) {
      read.reply(behindReply(this.#parts));
      return;
    }
    const bytes = requestMemoryBytes(read.request.read);
    this.#waitingMemory.add(principal, bytes);
    this.#waiting.push({ ...read, principal, bytes, deadlineMs: nowMs + OFFSET_TIMEOUT_MS });
  }

  #resume({ request, consistency, reply }: OffsetRead, nowMs: number): void {
    const authorized = authorizeAgain(this.#parts, request, nowMs);
    if (authorized instanceof ApiRefusal) reply(refusalReply(this.#parts, authorized));
    else this.schedule(authorized, consistency, reply);
  }
}
