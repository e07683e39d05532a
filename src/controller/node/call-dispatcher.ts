/**
 * Routes each call from the gateway to its handler in `call-table.ts`. If this controller cannot
 * serve the call, for example because it is not the leader, the reply says why.
 */

import { isDenial, isFailure } from "../call-data/api.ts";
import type { OffsetAndEpoch } from "../call-data/offset-and-epoch.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import { type ApiReply, type ApiRequest, callEntryOf } from "./call-table.ts";
import type { ControllerParts } from "./controller-parts.ts";
import type { CalledNode } from "./node-calls.ts";

type Reply = (reply: ApiReply) => void;

export class CallDispatcher {
  readonly #node: CalledNode;
  /** When we last looked for overdue Raft timeouts. Calls with the same `nowMs` share one check. */
  #lastDeadlineCheckMs = -1;

  constructor(node: CalledNode) {
    this.#node = node;
  }

  /** Calls `send` once, now or in a later event. */
  onCall(request: ApiRequest, nowMs: number, send: Reply): void {
    const node = this.#node;
    const entry = callEntryOf(request);
    const report: Reply = entry.reportsFaults
      ? (response) => send({ ...response, ...node.faults.report })
      : send;
    const reply = entry.allowsStaleDenial ? report : this.#withConfirmedDenial(report);
    node.metrics.countApiCall(request.kind);
    const state = node.state();
    if (entry.servedBy === "node") entry.execute(node, request, reply, nowMs);
    else if (state.kind === "open") this.#onQuorumCall(state.parts, request, reply, nowMs);
    else if (state.kind === "recovering") reply({ kind: "not-controller", leaderId: -1, epoch: 0 });
    else reply({ kind: "not-formatted" });
  }

  /**
   * Wraps `send` so that, on the active controller, a denial waits until a majority has confirmed
   * that we still lead. See `PendingDenials`.
   */
  #withConfirmedDenial(send: Reply): Reply {
    return (reply) => {
      if (!isFailure(reply) || !isDenial(reply)) return send(reply);
      const state = this.#node.state();
      if (state.kind !== "open") return send(reply);
      const { leadership, scheduler } = state.parts;
      if (leadership.active === null) send(reply);
      else leadership.active.denials.add(reply, scheduler.nowMs, send);
    };
  }

  #onQuorumCall(parts: ControllerParts, request: ApiRequest, send: Reply, nowMs: number): void {
    const { replica, readSource } = parts;
    // Apply overdue timeouts first: this process may have been suspended, and its role may be out
    // of date.
    const isDue = nowMs > this.#lastDeadlineCheckMs && replica.nextDeadlineMs() <= nowMs;
    if (isDue) replica.onDeadline(nowMs);
    this.#lastDeadlineCheckMs = nowMs;
    const entry = callEntryOf(request);
    const needsLeader = entry.servedBy === "leader";
    const refusal = readSource.refusalOf(request, needsLeader);
    if (refusal !== null) {
      send(refusal);
      return;
    }
    const reply = readSource.withStaleness<ApiReply>(request, send);
    if (entry.servedBy !== "member" && !readSource.isServing) reply(notControllerReply(replica));
    else if (needsLeader && !readSource.isLeader) replyForApacheLeader(parts, request, reply);
    else entry.execute(parts, request, reply, nowMs);
  }
}

/**
 * Answers a call that needs a Quorate leader while an Apache controller leads, usually with a
 * refusal. We authenticate the sender first, which also confirms that the Apache controller still
 * leads.
 */
function replyForApacheLeader(parts: ControllerParts, request: ApiRequest, reply: Reply): void {
  const { apacheLeader, reads, scheduler } = parts;
  const { underApache } = callEntryOf(request);
  const replyAt = (at: OffsetAndEpoch | null) =>
    reply(underApache?.reply(apacheLeader, request, at) ?? apacheLeader.refusal());
  const sender = "sender" in request ? request.sender : null;
  if (sender === null) {
    replyAt(null);
    return;
  }
  const right = underApache?.permission ?? null;
  reads.authenticate({ sender, right }, scheduler.nowMs, (result) => {
    if (result.kind === "authenticated") replyAt({ offset: result.offset, epoch: result.epoch });
    else reply(result);
  });
}
