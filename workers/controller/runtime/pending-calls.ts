// Holds the calls from the gateway and from peers until the node replies. `IncomingCalls` adds each
// call and passes its ID to the node, and the runtime resolves it when an effect names that ID.

import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import { WORK } from "../../../src/limits/limits.ts";
import type { Resolvers } from "../peers/peer-transport.ts";

// Longer than any long poll. Without this limit, a call to which the node never responds would
// occupy memory forever.
const MAX_CALL_MS = 120_000;
/**
 * The number of long polls that the node allows to wait. They are exempt from the limits on pending
 * calls, so that idle polls cannot crowd out other calls.
 */
const MAX_POLLS = WORK.waitingLogReads + WORK.waitingBrokerReads;

/**
 * The gateway gets an `ApiReply`, and a peer gets bytes. The node must reply with the right kind.
 */
type Reply = ApiReply | Uint8Array;

interface PendingCall {
  readonly startedMs: number;
  readonly resolvers: Resolvers<Reply>;
  readonly isPoll: boolean;
}

export class PendingCalls {
  /** In order of arrival. */
  readonly #calls = new Map<number, PendingCall>();
  #polls = 0;
  #nextId = 1;
  #closeReason: string | null = null;

  get isEmpty(): boolean {
    return this.#calls.size === 0;
  }

  /**
   * Throws when `count` more calls would exceed `maxPending`, and after `close`. Up to `MAX_POLLS`
   * polls do not count.
   */
  requireCapacity(count: number, maxPending: number, nowMs: number): void {
    if (this.#closeReason !== null) throw new Error(`Cannot handle call: ${this.#closeReason}`);
    this.#reject(nowMs - MAX_CALL_MS, `no response in ${MAX_CALL_MS} ms`);
    if (this.#calls.size - Math.min(this.#polls, MAX_POLLS) + count > maxPending) {
      throw new Error(`Cannot handle call: ${this.#calls.size} are pending`);
    }
  }

  /** Adds a call and returns its ID. `isPoll` marks a long poll, which may wait for a change. */
  add(resolvers: Resolvers<ApiReply> | Resolvers, nowMs: number, isPoll: boolean): number {
    const callId = this.#nextId++;
    this.#calls.set(callId, { startedMs: nowMs, resolvers, isPoll });
    if (isPoll) this.#polls += 1;
    return callId;
  }

  resolve(callId: number, value: Reply): void {
    const call = this.#calls.get(callId);
    this.#calls.delete(callId);
    if (call?.isPoll) this.#polls -= 1;
    call?.resolvers.resolve(value);
  }

  /** Rejects all pending and later calls. */
  close(reason: string): void {
    this.#closeReason = reason;
    this.#reject(Number.POSITIVE_INFINITY, reason);
  }

  #reject(startedUntilMs: number, reason: string): void {
    for (const [callId, call] of this.#calls) {
      if (call.startedMs > startedUntilMs) return;
      this.#calls.delete(callId);
      if (call.isPoll) this.#polls -= 1;
      call.resolvers.reject(new Error(`Cannot handle call: ${reason}`));
    }
  }
}
