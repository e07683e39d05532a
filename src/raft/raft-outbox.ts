/**
 * Collects the effects of a replica: calls to peers, each with a correlation id, and replies to
 * requests.
 */

import type { RequestInit, ResponseInit } from "../protocol/apis.ts";
import type { ConfirmLeaderRequest } from "../protocol/confirm-leader.ts";
import type { Confirmations } from "./progress/leader-progress.ts";

/** The requests that replicas respond to. */
export type RaftApi =
  "vote" | "beginQuorumEpoch" | "endQuorumEpoch" | "fetch" | "fetchSnapshot" | "describeQuorum";

/** The Kafka requests that replicas send to each other. */
export type PeerApi = "vote" | "beginQuorumEpoch" | "endQuorumEpoch" | "fetch" | "fetchSnapshot";

/**
 * The version of each request. A host that reaches a peer with older ones adapts it
 * (`src/protocol/raft-versions.ts`).
 */
const PEER_VERSION: Readonly<Record<PeerApi, number>> = {
  vote: 2,
  beginQuorumEpoch: 1,
  endQuorumEpoch: 1,
  fetch: 18,
  fetchSnapshot: 1,
};

/**
 * When a reply leaves this replica: once the writes of the event that caused it are durable, or
 * before they are made.
 *
 * "after-write" is always safe and is the default. "before-write" is safe only for a reply that
 * stays true when the replica crashes and loses those writes. `sendOrder` in `on-fetch.ts` alone
 * decides that.
 */
export type SendOrder = "after-write" | "before-write";

export type RaftEffect =
  | {
      readonly kind: "send";
      /** The id of a voter, or the negative id of a bootstrap server. */
      readonly to: number;
      readonly api: PeerApi;
      readonly version: number;
      /** Passed exactly once to `onResponse` or `onFailure`. */
      readonly correlationId: number;
      readonly body: RequestInit<PeerApi>;
      readonly timeoutMs: number;
    }
  | {
      /** Ends with exactly one `onConfirmLeaderResponse` or `onFailure`. */
      readonly kind: "confirm-leader";
      readonly to: number;
      readonly correlationId: number;
      readonly request: ConfirmLeaderRequest;
      readonly timeoutMs: number;
    }
  | {
      readonly kind: "reply";
      readonly token: unknown;
      readonly body: ResponseInit<RaftApi>;
      readonly sendOrder: SendOrder;
    };

/** A call in flight. */
export type Call =
  | { readonly api: PeerApi; readonly to: number }
  | { readonly api: "confirmLeader"; readonly voter: Confirmations }
  | { readonly api: "checkLeader" };

export class RaftOutbox {
  #effects: RaftEffect[] = [];
  readonly #calls = new Map<number, Call>();
  #lastCorrelationId = 0;

  get hasCalls(): boolean {
    return this.#calls.size > 0;
  }

  /** Queues a call to a voter and returns its correlation id. */
  send<N extends PeerApi>(to: number, api: N, body: RequestInit<N>, timeoutMs: number): number {
    const correlationId = this.#open({ api, to });
    const version = PEER_VERSION[api];
    this.#effects.push({ kind: "send", to, api, version, correlationId, body, timeoutMs });
    return correlationId;
  }

  /** Queues a ConfirmLeader request to a voter. */
  confirmLeader(voter: Confirmations, request: ConfirmLeaderRequest, timeoutMs: number): void {
    const correlationId = this.#open({ api: "confirmLeader", voter });
    const to = voter.id;
    this.#effects.push({ kind: "confirm-leader", to, correlationId, request, timeoutMs });
  }

  /** Queues a ConfirmLeader request to the leader itself and returns its correlation id. */
  checkLeader(request: ConfirmLeaderRequest, timeoutMs: number): number {
    const correlationId = this.#open({ api: "checkLeader" });
    const to = request.leaderId;
    this.#effects.push({ kind: "confirm-leader", to, correlationId, request, timeoutMs });
    return correlationId;
  }

  reply(token: unknown, body: ResponseInit<RaftApi>, sendOrder: SendOrder = "after-write"): void {
    this.#effects.push({ kind: "reply", token, body, sendOrder });
  }

  /** Removes and returns the call of a response; null if the call is complete or abandoned. */
  complete(correlationId: number): Call | null {
    const call = this.#calls.get(correlationId);
    this.#calls.delete(correlationId);
    return call ?? null;
  }

  /** Drops the responses to all calls in flight, because the role that sent them has ended. */
  abandonCalls(): void {
    this.#calls.clear();
  }

  take(): RaftEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  #open(call: Call): number {
    // An int32 in Kafka's request header.
    this.#lastCorrelationId = (this.#lastCorrelationId + 1) % 2 ** 31;
    this.#calls.set(this.#lastCorrelationId, call);
    return this.#lastCorrelationId;
  }
}
