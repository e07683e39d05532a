/** The controller that a client takes for the leader. */

import type { Prng } from "../../../src/base/prng.ts";
import type { ApiReply } from "../../../src/controller/node/call-table.ts";

export class LeaderHint {
  readonly #controllers: number;
  readonly #prng: Prng;
  current: number;

  constructor(controllers: number, prng: Prng) {
    this.#controllers = controllers;
    this.#prng = prng;
    this.current = 1 + prng.below(controllers);
  }

  /** A response named the leader. */
  learn(leaderId: number): void {
    if (leaderId >= 1 && leaderId <= this.#controllers) this.current = leaderId;
  }

  /** The reply of `controllerId` to a call of a gateway; null when the call failed. */
  onReply(controllerId: number, reply: ApiReply | null): void {
    if (reply?.kind === "not-controller") {
      if (reply.leaderId >= 0 && reply.leaderId !== controllerId) this.learn(reply.leaderId);
      else this.failed(controllerId);
    } else if (reply === null || reply.kind === "not-formatted" || reply.kind === "refused") {
      this.failed(controllerId);
    }
  }

  /** `controllerId` did not respond or is not the leader: tries a random one next. */
  failed(controllerId: number): void {
    if (this.current === controllerId) this.current = 1 + this.#prng.below(this.#controllers);
  }
}
