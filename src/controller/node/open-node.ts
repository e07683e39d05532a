/** The state in which a node is a voter or an observer of its quorum, and serves requests. */

import { attempt, MalformedError } from "../../base/malformed-error.ts";
import type { Endpoint, Voter } from "../../raft/membership/voter-set.ts";
import { type EpochEnd, endOf } from "../../raft/storage/raft-log.ts";
import type { FormatDocument } from "../call-data/format-document.ts";
import type { Responder } from "../quorum/responder.ts";
import { handleFrame, readFrame } from "../requests/kafka/kafka-requests.ts";
import type { NodeStores } from "../storage/node-stores.ts";
import type { ControllerParts } from "./controller-parts.ts";
import { addressed } from "./node-context.ts";
import type { PartOutbox } from "./node-outbox.ts";
import { FAILED, type NodeState, type PeerReply, type RaftEvent } from "./node-state.ts";
import { type OrderedPart, orderParts } from "./part-order.ts";
import { PeerCalls } from "./peer-calls.ts";

export class OpenNode implements NodeState {
  readonly kind = "open";
  readonly stores: NodeStores;
  readonly parts: ControllerParts;
  readonly #order: readonly OrderedPart[];
  readonly #outbox: PartOutbox;
  readonly #peerCalls: PeerCalls;

  constructor(stores: NodeStores, parts: ControllerParts, outbox: PartOutbox) {
    this.stores = stores;
    this.parts = parts;
    this.#order = orderParts(parts, () => this.#sendRaftMessages());
    this.#outbox = outbox;
    this.#peerCalls = new PeerCalls(parts.settings.controllerId, parts.apachePeers);
  }

  beginBatch(nowMs: number): void {
    for (const part of this.#order) part.beginBatch?.(nowMs);
  }

  settle(nowMs: number): void {
    for (const part of this.#order) part.settle?.(nowMs);
  }

  onDeadline(nowMs: number): void {
    for (const part of this.#order) part.onDeadline?.(nowMs);
  }

  /**
   * Whether the log has unwritten batches, and this transaction can be committed without them. A
   * crash would then lose them, so nothing else in the storage may depend on them. Snapshots and
   * cleaning stay below the high watermark, but a crowded state also writes uncommitted rows.
   */
  get canPostponeWrite(): boolean {
    const { log, state } = this.stores;
    const { isLeader, highWatermark } = this.parts.replica;
    if (!isLeader || log.storedEndOffset === log.endOffset) return false;
    const neededEndOffset = Math.max(highWatermark, state.replayFrom ?? log.endOffset);
    return neededEndOffset <= log.storedEndOffset;
  }

  endBatch(nowMs: number): void {
    // Write the log first, because the storage tasks measure its stored size.
    this.stores.log.flush();
    for (const part of this.#order) part.endBatch?.(nowMs);
  }

  nextDeadlineMs(): number {
    let earliestMs = Number.POSITIVE_INFINITY;
    for (const part of this.#order) {
      earliestMs = Math.min(earliestMs, part.nextDeadlineMs?.() ?? earliestMs);
    }
    return earliestMs;
  }

  get document(): FormatDocument {
    return this.parts.settings.document;
  }

  get leaderId(): number {
    return this.parts.replica.leaderId;
  }

  get isEmpty(): boolean {
    return this.parts.log.endOffset === 0;
  }

  get logEnd(): EpochEnd {
    return endOf(this.parts.log);
  }

  voters(): readonly Voter[] {
    return this.parts.replica.voters();
  }

  endpointOf(id: number): Endpoint | null {
    return this.parts.replica.endpointOf(id);
  }

  onRaftEvent(event: RaftEvent, nowMs: number): void {
    const { replica } = this.parts;
    switch (event.kind) {
      case "peer-response":
        this.#peerCalls.onResponse(replica, event, nowMs);
        return;
      case "peer-failure":
        this.#peerCalls.onFailure(replica, event.correlationId, nowMs);
        return;
      case "tick":
        replica.onDeadline(nowMs);
        return;
      case "resign":
        replica.resign(nowMs);
        return;
    }
  }

  onRaftRequest(bytes: Uint8Array, reply: PeerReply): void {
    const request = attempt(() => readFrame(bytes));
    if (request instanceof MalformedError) {
      reply(FAILED);
      return;
    }
    const { log } = this.parts;
    handleFrame(this.parts, request, {
      sender: "voter",
      // Sending before the write only saves time if there are batches left to write.
      reply: (response, sendOrder) =>
        reply(response, log.storedEndOffset < log.endOffset ? sendOrder : undefined),
    });
  }

  confirmLeader(bytes: Uint8Array, senderId: number | null, nowMs: number): Uint8Array {
    return this.#peerCalls.confirmLeader(this.parts.replica, bytes, senderId, nowMs) ?? FAILED;
  }

  #sendRaftMessages(): void {
    const { parts } = this;
    for (const effect of parts.replica.takeEffects()) {
      if (effect.kind === "reply") {
        (effect.token as Responder).respond(effect.body, null, effect.sendOrder);
      } else {
        this.#outbox.push(addressed(this.#peerCalls.begin(effect, parts), this));
      }
    }
  }
}
