// The calls of the gateway and of peers that wait for a response of the node, by id.

import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import { WORK } from "../../../src/limits/limits.ts";
import type { Resolvers } from "../peers/peer-transport.ts";

// Longer than any long poll. Without this limit, a call to which the node never responds would
// occupy memory forever.
const MAX_CALL_MS = 120_000;
/** As many as the node lets wait. They must not keep out the calls that have work. */
const MAX_POLLS = WORK.waitingLogReads + WORK.waitingBrokerReads;

/** Bytes for a peer. Only the id of a call tells which of the two it expects. */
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

  /** Returns the id of the call. A poll may wait for a change. */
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
