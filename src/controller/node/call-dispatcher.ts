/**
 * Passes each call of the gateway to its entry of `call-table.ts`, if this controller can serve it.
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
  /** Time of the last check for an overdue deadline; calls at the same time need no other check. */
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

  /** Returns a `send` that passes a denial of the active controller through `PendingDenials`. */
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

/** The barrier of the authentication shows that the Apache controller still leads. */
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
