/**
 * The connections that act as voters on a controller listener: checks their rights for each
 * request, and serves ControllerCall. That needs no metadata, so it also works while the controller
 * recovers.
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

/** What the node contributes. */
export interface CallHandlers {
  identity(): Omit<ControllerIdentity, "refusal">;
  /** See `migration/restore/generation.ts`. */
  generation(): number;
  /** A client with the rights of this voter belongs to an earlier generation. */
  onFormerVoter(id: number, nowMs: number): void;
  /**
   * The response to a ConfirmLeader request or a peer message of the controller `senderId`, which
   * is empty after a failure. Null for other bytes: a request of Raft must pass the check of the
   * voter that it names.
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
  /**
   * Absent unless the request is sent on a controller listener, and is refused or in the name of a
   * voter.
   */
  readonly voterClaim?: "granted" | Refusal;
}

/** Kafka handles this error like a failed connection, and asks another controller. */
const NO_LEADER_YET = new Refusal(
  ErrorCode.BROKER_NOT_AVAILABLE,
  "The restored quorum has not elected a leader yet.",
);

/**
 * Not CLUSTER_AUTHORIZATION_FAILED, which would end an Apache controller whose quorum may still
 * work.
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
    const request = replica.waitsAsSoleVoter ? this.#withoutEvidence(connection, decoded) : decoded;
    const { api, body } = request;
    if (connection.client.listener === null || body === null) return { request };
    // Even the refusal of an observer's fetch would name the epoch.
    const other = connection.isController ? this.#generationRefusal(connection) : null;
    if (other !== null) return { request, voterClaim: other };
    const { config } = this.#options;
    const voterId = claimedVoterId(api, body, (id) => isVoterId(config, replica, id));
    if (voterId === null) {
      const isWithheld = api === "fetch" && this.#hidesEpoch(connection, replica);
      return isWithheld ? { request, voterClaim: NO_LEADER_YET } : { request };
    }
    const refusal = this.#admit(connection, voterId, nowMs);
    const voterClaim = refusal === null ? "granted" : this.#survivable(refusal, voterId);
    const isTrusted = config.voterPrincipals.size === 0 || config.voterPrincipals.has(voterId);
    if (api !== "beginQuorumEpoch" || isTrusted) return { request, voterClaim };
    // Any listed principal can claim an unlisted id. This controller would present its password at
    // the announced endpoint.
    const announcement = { ...(body as RequestOf<typeof api>), leaderEndpoints: [] };
    return { request: { ...request, body: announcement }, voterClaim };
  }

  /**
   * A broker stores the highest epoch that it hears of, and could then never follow the former
   * quorum again. It must not learn the epoch of a generation that may never elect a leader.
   */
  #hidesEpoch(connection: KafkaConnection, replica: Pick<Replica, "logEnd">): boolean {
    const generation = this.#options.calls.generation();
    const { isController } = connection;
    return generation > 0 && !isController && !hasHadLeader(generation, replica.logEnd);
  }

  /**
   * An Apache controller exits after CLUSTER_AUTHORIZATION_FAILED. A mistake in the properties of
   * this one must not stop it.
   */
  #survivable(refusal: Refusal, voterId: number): Refusal {
    if (this.#options.parts()?.peerMessages.apachePeers.has(voterId) !== true) return refusal;
    return new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, refusal.message);
  }

  /**
   * The fetch of a controller can show a sole voter that its log is an older copy. That of any
   * other client must not.
   */
  #withoutEvidence({ client }: KafkaConnection, request: DecodedRequest): DecodedRequest {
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
   * Returns the response with its length prefix, or the effect by which the host executes a call of
   * a gateway.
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
      // Brokers learn both ids too. A controller at a wrong address needs them to name its mistake.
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
    // No controller uses an access token, and this path does not check whether it is still valid.
    if (credentials !== null) return false;
    const caller = this.#options
      .parts()
      ?.callers.ofConnection(client, { request: "", clientId: "" });
    return caller?.authorize(onCluster(AclOperation.CLUSTER_ACTION), { quiet: true }) === true;
  }

  /** An Apache controller names no generation. After an import, it can only be a former voter. */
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
