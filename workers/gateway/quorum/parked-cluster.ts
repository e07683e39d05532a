/**
 * An idle cluster parks, and then has no leader (docs/internals/parking.md). Its controllers can
 * still answer some reads, but one of them alone might be out of date. A call therefore collects
 * their replies until a majority agrees. If no such majority turns up, it wakes the cluster.
 */

import { ParkedReplies, WAKE } from "../../../src/controller/call-data/parked.ts";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";
import type { SearchContext } from "./search-context.ts";

export class ParkedCluster {
  readonly #context: SearchContext;
  /** Null until an attempt has failed, because most calls never need it. */
  #replies: ParkedReplies | null = null;

  constructor(context: SearchContext) {
    this.#context = context;
  }

  /** Counts the result of a failed attempt. Returns null until a parked majority agrees. */
  agreedReply(id: number, reply: ApiReply | null): ApiReply | null {
    const nowMs = this.#context.timers.nowMs();
    this.#replies ??= new ParkedReplies();
    const agreed = this.#replies.add(id, reply, nowMs);
    if (agreed === null && this.#replies.mustWake(id, nowMs))
      void this.#context.transport.call(id, WAKE).catch(() => null);
    return agreed;
  }
}
