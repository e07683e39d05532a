/**
 * Guards Raft on a controller listener, which voters share with brokers and other clients. `check`
 * examines each Kafka request, and lets it speak for a voter only if the connection has that
 * voter's rights and belongs to our generation. `serve` answers ControllerCall, Quorate's own API
 * between controllers, and works even while the node is recovering.
 */

import { ErrorCode } from "../../../base/error-code.ts";
import { Refusal } from "../../../base/refusal.ts";
import { AclOperation } from "../../../protocol/acl-vocabulary.ts";
import type { RequestOf } from "../../../protocol/apis.ts";
import {
  type ControllerCall,
  type ControllerIdentity,
  decodeGeneration,
  encodeCallError,
  encodeCallResponse,
} from "../../../protocol/controller-call.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { RelayedCallEffect } from "../../call-data/relayed-call.ts";
import type { ControllerConfig } from "../../config/controller-config.ts";
import { clipped } from "../../engine/reporting/event-lines.ts";
import type { EventLog } from "../../engine/reporting/event-log.ts";
import { hasHadLeader } from "../../migration/restore/generation.ts";
import type { PeerMessages } from "../../quorum/peers/peer-messages.ts";
import { onCluster } from "../authorization/authorization.ts";
import type { Callers } from "../authorization/callers.ts";
import { type LocalState, voterRefusal } from "../authorization/voter-rights.ts";
import type { KafkaConnection } from "./kafka-connection.ts";
import type { DecodedRequest } from "./kafka-requests.ts";
import { claimedVoterId, isVoterId } from "./voter-impersonation.ts";

/** What this file needs from the node. `NodePeers` implements it. */
export interface CallHandlers {
  identity(): Omit<ControllerIdentity, "refusal">;
  /** See `migration/restore/generation.ts`. */
  generation(): number;
  /** A client with the rights of this voter belongs to an earlier generation. */
  onFormerVoter(id: number, nowMs: number): void;
  /**
   * Answers a ConfirmLeader request or a peer message from `senderId`, with no bytes if it fails.
   * Returns null for anything else. Raft requests must not come this way, because they would bypass
   * `check`.
   */
  respondToOwnMessage(request: Uint8Array, senderId: number, nowMs: number): Uint8Array | null;
  /**
   * The response to a message that needs only the permission to read the log; null for all others.
   */
  respondToObserver(request: Uint8Array): Uint8Array | null;
}

interface VoterParts extends NonNullable<LocalState> {
  readonly callers: Callers;
  readonly peerMessages: PeerMessages;
}

interface VoterConnectionsOptions {
  readonly config: ControllerConfig;
  readonly events: EventLog;
  readonly calls: CallHandlers;
  readonly parts: () => VoterParts | null;
  /** The connection has acted as a voter, and had the right to. */
  onAdmitted(connection: KafkaConnection): void;
}

interface CheckedRequest {
  readonly request: DecodedRequest;
  /** Set on a controller listener if the request claims to be from a voter, or must be refused. */
  readonly voterClaim?: "granted" | Refusal;
}

/** Kafka handles this error like a failed connection, and asks another controller. */
const NO_LEADER_YET = new Refusal(
  ErrorCode.BROKER_NOT_AVAILABLE,
  "The restored quorum has not elected a leader yet.",
);

/**
 * CLUSTER_AUTHORIZATION_FAILED would make an Apache controller exit, and its quorum may still work.
 */
const OTHER_GENERATION = new Refusal(
  ErrorCode.UNKNOWN_SERVER_ERROR,
  "A recovery or a restore has put the two controllers into separate quorums.",
);

export class VoterConnections {
  readonly #options: VoterConnectionsOptions;

  constructor(options: VoterConnectionsOptions) {
    this.#options = options;
  }

  /**
   * Checks a request of Kafka's protocol. Returns it without the fields that its client must not
   * set.
   */
  check(
    replica: Pick<Replica, "voters" | "logEnd" | "waitsAsSoleVoter">,
    connection: KafkaConnection,
    decoded: DecodedRequest,
    nowMs: number,
  ): CheckedRequest {
    const request = replica.waitsAsSoleVoter
      ? this.#withoutControllerMark(connection, decoded)
      : decoded;
    const { api, body } = request;
    if (connection.client.listener === null || body === null) return { request };
    // Keep another generation's controllers away from Raft, even as observers. Raft's own refusal
    // would tell them our epoch.
    const other = connection.isController ? this.#generationRefusal(connection) : null;
    if (other !== null) return { request, voterClaim: other };
    const { config } = this.#options;
    const voterId = claimedVoterId(api, body, (id) => isVoterId(config, replica, id));
    if (voterId === null) {
      const isWithheld = api === "fetch" && this.#hidesEpoch(connection, replica);
      return isWithheld ? { request, voterClaim: NO_LEADER_YET } : { request };
    }
    const refusal = this.#admit(connection, voterId, nowMs);
    const voterClaim = refusal === null ? "granted" : this.#nonFatalForApache(refusal, voterId);
    const isTrusted = config.voterPrincipals.size === 0 || config.voterPrincipals.has(voterId);
    if (api !== "beginQuorumEpoch" || isTrusted) return { request, voterClaim };
    // Any principal in quorate.voter.principals can claim an ID that is not listed there. Drop the
    // address that it announces, or we would send our password to it.
    const announcement = { ...(body as RequestOf<typeof api>), leaderEndpoints: [] };
    return { request: { ...request, body: announcement }, voterClaim };
  }

  /**
   * Whether to hide our epoch from a broker, because this restored quorum has never elected a
   * leader. A broker stores the highest epoch that it hears of, so it could not go back to the old
   * quorum if the restore fails.
   */
  #hidesEpoch(connection: KafkaConnection, replica: Pick<Replica, "logEnd">): boolean {
    const generation = this.#options.calls.generation();
    const { isController } = connection;
    return generation > 0 && !isController && !hasHadLeader(generation, replica.logEnd);
  }

  /**
   * Changes the error code for an Apache controller, which would exit on
   * CLUSTER_AUTHORIZATION_FAILED. A mistake in our properties must not stop it.
   */
  #nonFatalForApache(refusal: Refusal, voterId: number): Refusal {
    if (this.#options.parts()?.peerMessages.apachePeers.has(voterId) !== true) return refusal;
    return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, refusal.message);
  }

  /**
   * A fetch from another controller can convince a sole voter that its own log is an older copy. If
   * the client lacks a voter's rights, clear the replica epoch that marks its fetch as a
   * controller's.
   */
  #withoutControllerMark({ client }: KafkaConnection, request: DecodedRequest): DecodedRequest {
    if (request.api !== "fetch" || request.body === null) return request;
    const { config, parts } = this.#options;
    const body = request.body as RequestOf<"fetch">;
    if (voterRefusal(config, parts(), client, body.replicaState.replicaId) === null) return request;
    return {
      ...request,
      body: { ...body, replicaState: { ...body.replicaState, replicaEpoch: -1 } },
    };
  }

  /**
   * Serves a ControllerCall. Returns the response with its length prefix or, for a relayed gateway
   * call, the effect that has the host execute it.
   */
  serve(
    connection: KafkaConnection,
    { correlationId, senderId, kind, payload }: ControllerCall,
    nowMs: number,
  ): Uint8Array | RelayedCallEffect {
    const { calls } = this.#options;
    if (kind === "identify") {
      connection.generation = decodeGeneration(payload);
      connection.isController = true;
    }
    const refusal = this.#admit(connection, senderId, nowMs);
    const reason = refusal && (refusal.message ?? "");
    if (kind === "identify") {
      // Identify ourselves even to a refused caller. The node and cluster IDs are no secret, and
      // let a controller that dialed the wrong address explain the mistake.
      const identity: ControllerIdentity = { ...calls.identity(), refusal: reason };
      return encodeCallResponse(correlationId, new TextEncoder().encode(JSON.stringify(identity)));
    }
    if (refusal !== null) {
      const isServed =
        kind === "peer" && !this.#generationRefusal(connection) && this.#mayReadLog(connection);
      const response = isServed ? calls.respondToObserver(payload) : null;
      if (response !== null) return encodeCallResponse(correlationId, response);
      return encodeCallError(correlationId, refusal.errorCode, reason ?? "");
    }
    if (kind === "gateway") {
      const { connectionId, client } = connection;
      const forwardedBy = { principal: client.principal, host: client.host };
      return { kind: "relayed-call", connectionId, correlationId, payload, forwardedBy };
    }
    const response = calls.respondToOwnMessage(payload, senderId, nowMs);
    if (response !== null) return encodeCallResponse(correlationId, response);
    return encodeCallError(correlationId, ErrorCode.INVALID_REQUEST, "The message is unknown.");
  }

  #mayReadLog({ client, credentials }: KafkaConnection): boolean {
    // Refuse access tokens: controllers never use them, and this path would not notice a
    // revocation.
    if (credentials !== null) return false;
    const caller = this.#options
      .parts()
      ?.callers.ofConnection(client, { request: "", clientId: "" });
    return caller?.authorize(onCluster(AclOperation.CLUSTER_ACTION), { quiet: true }) === true;
  }

  /**
   * Refuses a controller from another generation. An Apache controller counts as generation 0,
   * which is right: after an import, it can only be a former voter.
   */
  #generationRefusal({ generation }: KafkaConnection): Refusal | null {
    const isSame = generation === null || generation === this.#options.calls.generation();
    return isSame ? null : OTHER_GENERATION;
  }

  /** Logs and returns why the connection must not act as this voter; null if it may. */
  #admit(connection: KafkaConnection, voterId: number, nowMs: number): Refusal | null {
    const { config, parts, events, calls, onAdmitted } = this.#options;
    const { client, generation } = connection;
    const refusal =
      voterRefusal(config, parts(), client, voterId) ?? this.#generationRefusal(connection);
    if (refusal === OTHER_GENERATION && (generation ?? 0) < calls.generation())
      calls.onFormerVoter(voterId, nowMs);
    if (refusal === null) onAdmitted(connection);
    else {
      events.addRefusal(
        "voter-refused",
        {
          host: client.host,
          principal: clipped(client.principal),
          voterId,
          reason: clipped(refusal.message ?? ""),
        },
        nowMs,
      );
    }
    return refusal;
  }
}
