/** Encodes the requests of a controller to its peers and decodes their responses. Also serves ConfirmLeader requests. */

import { attempt, MalformedError } from "../base/malformed-error.ts";
import type { ApiName } from "../protocol/apis.ts";
import {
  decodeConfirmLeaderRequest,
  decodeConfirmLeaderResponse,
  encodeConfirmLeaderRequest,
  encodeConfirmLeaderResponse,
} from "../protocol/confirm-leader.ts";
import { decodePeerResponse, encodeRequest } from "../protocol/request-frame.ts";
import type { RaftEffect } from "../raft/raft-outbox.ts";
import type { Replica } from "../raft/replica.ts";
import type { UnaddressedCall } from "./health/peer-messages.ts";
import type { NodeEvent } from "./node-event.ts";

type PeerResponse = Extract<NodeEvent, { kind: "peer-response" }>;

/** The format of the response to a call. */
type Expected = { readonly api: ApiName; readonly version: number } | "confirmLeader";

export class PeerCalls {
  readonly #controllerId: number;
  readonly #clientId: string;
  /** By correlation id. */
  readonly #expected = new Map<number, Expected>();

  constructor(controllerId: number) {
    this.#controllerId = controllerId;
    this.#clientId = `quorate-${controllerId}`;
  }

  begin(effect: Exclude<RaftEffect, { kind: "reply" }>): UnaddressedCall {
    const { to: voterId, correlationId, timeoutMs } = effect;
    const bytes = this.#encode(effect);
    return { kind: "peer-call", voterId, correlationId, bytes, timeoutMs };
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
    const response = attempt(() =>
      decodePeerResponse(expected.api, version ?? expected.version, bytes),
    );
    if (response instanceof MalformedError) replica.onFailure(correlationId, nowMs);
    else replica.onResponse(correlationId, response.body, nowMs);
  }

  onFailure(replica: Replica, correlationId: number, nowMs: number): void {
    this.#expected.delete(correlationId);
    replica.onFailure(correlationId, nowMs);
  }

  /**
   * The response to a ConfirmLeader request. Null if it is malformed, or neither from nor to the leader that it names: it would
   * count as a sign of life of that leader. A null `senderId` is trusted.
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

  #encode(effect: Exclude<RaftEffect, { kind: "reply" }>): Uint8Array {
    const { correlationId } = effect;
    if (effect.kind === "confirm-leader") {
      this.#expected.set(correlationId, "confirmLeader");
      return encodeConfirmLeaderRequest(effect.request);
    }
    const { api, version, body } = effect;
    this.#expected.set(correlationId, { api, version });
    return encodeRequest({ api, version, correlationId, clientId: this.#clientId, body });
  }
}
