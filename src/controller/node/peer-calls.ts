/**
 * Connects Raft's outgoing calls to the wire. `OpenNode` passes each request to `begin` for
 * encoding, and the response to `onResponse`, which decodes it for the replica. If the peer is an
 * Apache controller that lacks the request, we send a substitute and translate the answer
 * (docs/internals/mixed-quorums.md). This file also answers ConfirmLeader requests.
 */

import { attempt, MalformedError } from "../../base/malformed-error.ts";
import { APIS, type RequestInit, type ResponseOf } from "../../protocol/apis.ts";
import {
  decodeConfirmLeaderRequest,
  decodeConfirmLeaderResponse,
  encodeConfirmLeaderRequest,
  encodeConfirmLeaderResponse,
} from "../../protocol/confirm-leader.ts";
import { decodePeerResponse, encodeRequest } from "../../protocol/request-frame.ts";
import {
  asPreVote,
  confirmationIn,
  confirmationRequest,
  positionIn,
  positionRequest,
} from "../../raft/kafka-substitutes.ts";
import type { PeerApi, RaftEffect } from "../../raft/raft-outbox.ts";
import type { Replica } from "../../raft/replica.ts";
import type { Settings } from "../config/settings.ts";
import type { ApachePeers } from "../quorum/apache-peers.ts";
import type { UnaddressedCall } from "../quorum/peers/peer-messages.ts";
import type { PartEvent } from "./part-event.ts";

type PeerResponse = Extract<PartEvent, { kind: "peer-response" }>;
type Call = Exclude<RaftEffect, { kind: "reply" }>;

interface Caller {
  readonly replica: Replica;
  readonly settings: Settings;
}

/**
 * How to decode the response to a pending call. If we sent a substitute to an Apache controller,
 * `replaces` names the request that Raft wanted to send.
 */
type Expected =
  | {
      readonly api: PeerApi;
      readonly version: number;
      readonly replaces?: "confirmLeader" | { readonly preVoteOf: number; readonly epoch: number };
    }
  | "confirmLeader";

export class PeerCalls {
  readonly #controllerId: number;
  readonly #clientId: string;
  readonly #apachePeers: ApachePeers;
  /** By correlation id. */
  readonly #expected = new Map<number, Expected>();

  constructor(controllerId: number, apachePeers: ApachePeers) {
    this.#controllerId = controllerId;
    this.#clientId = `quorate-${controllerId}`;
    this.#apachePeers = apachePeers;
  }

  begin(effect: Call, caller: Caller): UnaddressedCall {
    const { to: voterId, correlationId, timeoutMs } = effect;
    const call = { kind: "peer-call", voterId, correlationId, timeoutMs } as const;
    const substitute = this.#apachePeers.has(voterId) ? this.#substitute(effect, caller) : null;
    if (substitute !== null) return { ...call, bytes: substitute, isImmediate: true };
    if (effect.kind === "send") return { ...call, bytes: this.#encode(correlationId, effect) };
    this.#expected.set(correlationId, "confirmLeader");
    return { ...call, bytes: encodeConfirmLeaderRequest(effect.request) };
  }

  onResponse(
    replica: Replica,
    { correlationId, bytes, version }: PeerResponse,
    nowMs: number,
  ): void {
    const expected = this.#expected.get(correlationId);
    if (expected === undefined) return;
    this.#expected.delete(correlationId);
    if (expected === "confirmLeader") {
      const response = attempt(() => decodeConfirmLeaderResponse(bytes));
      if (response instanceof MalformedError) replica.onFailure(correlationId, nowMs);
      else replica.onConfirmLeaderResponse(correlationId, response, nowMs);
      return;
    }
    const { api, replaces } = expected;
    const response = attempt(() => decodePeerResponse(api, version ?? expected.version, bytes));
    if (response instanceof MalformedError) replica.onFailure(correlationId, nowMs);
    else if (replaces === undefined) replica.onResponse(correlationId, response.body, nowMs);
    else if (replaces === "confirmLeader") {
      const confirmation = confirmationIn(response.body as ResponseOf<"beginQuorumEpoch">);
      replica.onConfirmLeaderResponse(correlationId, confirmation, nowMs);
    } else {
      const position = positionIn(response.body as ResponseOf<"fetch">);
      const vote = position && asPreVote(replaces.preVoteOf, replaces.epoch, position);
      if (vote === null) replica.onFailure(correlationId, nowMs);
      else replica.onResponse(correlationId, vote, nowMs);
    }
  }

  onFailure(replica: Replica, correlationId: number, nowMs: number): void {
    this.#expected.delete(correlationId);
    replica.onFailure(correlationId, nowMs);
  }

  /**
   * Answers a ConfirmLeader request, or returns null if it is invalid. The request counts as a sign
   * of life from the leader that it names, so either the sender or we must be that leader. A null
   * `senderId` is trusted.
   */
  confirmLeader(
    replica: Replica,
    bytes: Uint8Array,
    senderId: number | null,
    nowMs: number,
  ): Uint8Array | null {
    const request = attempt(() => decodeConfirmLeaderRequest(bytes));
    if (request instanceof MalformedError) return null;
    const { leaderId } = request;
    if (senderId !== null && leaderId !== senderId && leaderId !== this.#controllerId) return null;
    return encodeConfirmLeaderResponse(replica.confirmLeader(request, nowMs));
  }

  /**
   * Encodes the substitute to send to an Apache controller. Null if the request has no substitute.
   */
  #substitute(effect: Call, { replica, settings }: Caller): Uint8Array | null {
    const { to: voterId, correlationId } = effect;
    const { clusterId } = settings.document;
    if (effect.kind === "confirm-leader") {
      const leader = replica.voters().find(({ id }) => id === this.#controllerId);
      if (effect.request.leaderId !== leader?.id) return null;
      const body = confirmationRequest(
        effect.request,
        { clusterId, voterId },
        replica.ownEndpoints,
      );
      const request = { api: "beginQuorumEpoch", body, replaces: "confirmLeader" } as const;
      return this.#encode(correlationId, request);
    }
    if (effect.api !== "vote" || !this.#apachePeers.lacksPreVotes(voterId)) return null;
    const { preVote, replicaEpoch: epoch = 0 } =
      (effect.body as RequestInit<"vote">).topics?.[0]?.partitions?.[0] ?? {};
    if (preVote !== true) return null;
    const replaces = { preVoteOf: voterId, epoch };
    const body = positionRequest(clusterId, epoch);
    return this.#encode(correlationId, { api: "fetch", body, replaces });
  }

  #encode(
    correlationId: number,
    request: Omit<Extract<Expected, object>, "version"> & {
      readonly version?: number;
      readonly body: RequestInit<PeerApi>;
    },
  ): Uint8Array {
    const { api, version = APIS[api].request.maxVersion, body, replaces } = request;
    this.#expected.set(correlationId, { api, version, ...(replaces && { replaces }) });
    return encodeRequest({ api, version, correlationId, clientId: this.#clientId, body });
  }
}
