/**
 * Handles a node's traffic with other controllers, in every state. It tells peers who this
 * controller is, passes Quorate's own messages to `PeerMessages`, and leaves Raft's messages to the
 * current `NodeState`.
 */

import { isConfirmLeaderRequest } from "../../protocol/confirm-leader.ts";
import type { ControllerIdentity } from "../../protocol/controller-call.ts";
import type { Address } from "../../raft/membership/peer-endpoints.ts";
import { generationOf, identityOf } from "../migration/restore/generation.ts";
import { isPeerMessage } from "../quorum/peers/peer-messages.ts";
import type { CallHandlers } from "../requests/kafka/voter-connections.ts";
import type { NodeContext } from "./node-context.ts";
import type { PeerReply } from "./node-state.ts";
import type { State } from "./node-storage.ts";
import type { KnownQuorum, PartEvent } from "./part-event.ts";

type PeerEvent = Extract<PartEvent, { kind: `peer-${string}` }>;
type PeerResult = Extract<PartEvent, { kind: "peer-response" | "peer-failure" }>;

export class NodePeers implements CallHandlers {
  readonly #context: NodeContext;
  readonly #state: () => State;

  constructor(context: NodeContext, state: () => State) {
    this.#context = context;
    this.#state = state;
  }

  onEvent(event: PeerEvent, nowMs: number): void {
    const { origin, peerMonitor, peerMessages } = this.#context;
    const state = this.#state();
    switch (event.kind) {
      case "peer-request":
        this.#onRequest(event.callId, event.bytes, nowMs);
        return;
      case "peer-response":
      case "peer-failure":
        if (!this.#takeOwnResult(event, nowMs)) state.onRaftEvent(event, nowMs);
        return;
      case "peer-origin":
        if (state.isEmpty) origin.learn(event.origin, state.document);
        if (state.kind === "open") origin.store(state.stores.formats);
        return;
      case "peer-problem":
        peerMonitor.onDialed(event.id, event.problem, nowMs);
        return;
      case "peer-software":
        peerMessages.apachePeers.onConnected(event.id, event.software);
        return;
    }
  }

  knownQuorum(): KnownQuorum {
    const state = this.#state();
    const { document, isEmpty, logEnd } = state;
    const endpoints = new Map<number, Address>();
    const ids = [...state.voters().map(({ id }) => id), state.leaderId];
    for (const id of document?.isFollower ? [] : ids) {
      const endpoint = state.endpointOf(id);
      if (endpoint !== null) endpoints.set(id, endpoint);
    }
    return {
      clusterId: document?.clusterId ?? null,
      generation: this.generation(),
      isEmpty,
      isReadReplica: document?.isFollower,
      endpoints,
      logEnd,
    };
  }

  identity(): Omit<ControllerIdentity, "refusal"> {
    const { controllerId, origin } = this.#context;
    return identityOf(controllerId, this.knownQuorum(), origin.of(this.#state().document));
  }

  generation(): number {
    return generationOf(this.#context.origin.of(this.#state().document));
  }

  onFormerVoter(id: number, nowMs: number): void {
    this.#context.peerMonitor.onFormerVoter(id, nowMs);
  }

  respondToObserver(request: Uint8Array): Uint8Array | null {
    return this.#context.peerMessages.respondToObserver(request);
  }

  /**
   * Answers one of Quorate's own messages. Returns null for any other request. `senderId` is null
   * on the internal link, which only controllers can reach.
   */
  respondToOwnMessage(
    request: Uint8Array,
    senderId: number | null,
    nowMs: number,
  ): Uint8Array | null {
    if (isPeerMessage(request)) return this.#context.peerMessages.respond(request, senderId, nowMs);
    if (!isConfirmLeaderRequest(request)) return null;
    return this.#state().confirmLeader(request, senderId, nowMs);
  }

  #onRequest(callId: number, request: Uint8Array, nowMs: number): void {
    const { outbox } = this.#context;
    const reply: PeerReply = (bytes, sendOrder) => {
      const effect = { kind: "peer-reply", callId, bytes } as const;
      if (sendOrder === "before-write") outbox.pushBeforeWrite(effect);
      else outbox.push(effect);
    };
    const response = this.respondToOwnMessage(request, null, nowMs);
    if (response === null) this.#state().onRaftRequest(request, reply);
    else reply(response);
  }

  /** Delivers the result of a call made by `PeerMessages`. Returns false if Raft made the call. */
  #takeOwnResult(result: PeerResult, nowMs: number): boolean {
    const { peerMessages } = this.#context;
    return result.kind === "peer-response"
      ? peerMessages.onResult(result.correlationId, result.bytes, nowMs, result.version)
      : peerMessages.onResult(result.correlationId, null, nowMs);
  }
}
