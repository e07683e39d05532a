// Finds out which node has answered at an endpoint, before a connection carries any other request.

import * as v from "valibot";
import { ErrorCode } from "../../src/base/error-code.ts";
import type { RestoreOrigin } from "../../src/controller/call-data/restore.ts";
import type { KnownQuorum } from "../../src/controller/node/part-event.ts";
import type { PeerSoftware } from "../../src/controller/quorum/apache-peers.ts";
import { COUNT, ID } from "../../src/controller/quorum/peers/peer-messages.ts";
import type { QuorumConflict } from "../../src/controller/quorum/peers/peer-monitor.ts";
import { APIS } from "../../src/protocol/apis.ts";
import {
  CONTROLLER_CALL,
  CONTROLLER_SOFTWARE_NAME,
  decodeCallResponse,
  encodeControllerCall,
  encodeGeneration,
} from "../../src/protocol/controller-call.ts";
import { decodePeerResponse, encodeRequest } from "../../src/protocol/request-frame.ts";
import { PeerFailure } from "./dial.ts";
import type { DialedConnection } from "./dialed-connection.ts";

export interface Expectation extends Omit<KnownQuorum, "endpoints"> {
  readonly ownId: number;
  /**
   * Negative for a bootstrap server, which can be any controller. -1 for an address that a client
   * has named.
   */
  readonly peerId: number;
  /**
   * Called if this controller is empty, and the peer belongs to a newer generation that has had a
   * leader.
   */
  onOrigin(origin: RestoreOrigin): void;
}

const CONFLICT_DETAILS = {
  "former-voter": "it belongs to the quorum from before a recovery or a restore",
  "newer-quorum": "it belongs to a quorum that a recovery or a restore has created",
} as const;

/** The peer belongs to another generation. */
export class ConflictFailure extends PeerFailure {
  /** Negative for an Apache controller that is a bootstrap server. */
  readonly nodeId: number;
  readonly conflict: QuorumConflict;

  constructor(nodeId: number, conflict: QuorumConflict) {
    super(conflict.kind, CONFLICT_DETAILS[conflict.kind]);
    this.nodeId = nodeId;
    this.conflict = conflict;
  }
}

const FIRST_VERSION_WITH_PRE_VOTE = 2;

const EPOCH_END = v.object({ endOffset: COUNT, epoch: ID });

const ORIGIN = v.object({
  restoreId: v.pipe(v.string(), v.maxLength(64)),
  snapshotId: EPOCH_END,
  sourceEnd: v.exactOptional(EPOCH_END),
  epoch: ID,
  timestampMs: COUNT,
  isComplete: v.exactOptional(v.literal(true)),
  excludesFormerVoters: v.literal(true),
});

const IDENTITY = v.object({
  nodeId: v.number(),
  clusterId: v.nullable(v.string()),
  generation: v.nullable(ID),
  origin: v.optional(ORIGIN),
  hasHadLeader: v.optional(v.boolean(), false),
  refusal: v.nullable(v.string()),
});

/**
 * Checks that the peer is the expected node, in the expected cluster and generation, and rejects
 * with a PeerFailure otherwise. Resolves to null if the peer accepts us as a voter, or else to its
 * reason for refusing. This changes nothing at the peer, so it also serves to probe idle
 * connections.
 */
export async function identify(
  connection: DialedConnection,
  expectation: () => Expectation,
): Promise<string | null> {
  const expected = expectation();
  // The host of `quorate follow` blocks Vote requests. The peer checks a Fetch in the same way.
  if (expected.isReadReplica)
    return await sendWithoutPartition(connection, "fetch", expected.clusterId);
  if (!servesControllerCall(connection)) return await identifyByVote(connection, expected);
  const { ownId: senderId, peerId } = expected;
  const payload = encodeGeneration(expected.isEmpty ? null : expected.generation);
  const call = encodeControllerCall({ correlationId: 0, senderId, kind: "identify", payload });
  const response = decodeCallResponse(await connection.exchange(call));
  if (response instanceof Error) throw response;
  const identity = v.parse(IDENTITY, JSON.parse(new TextDecoder().decode(response)));
  const { nodeId, clusterId } = identity;
  if (clusterId !== null && expected.clusterId !== null && clusterId !== expected.clusterId) {
    const detail = `it belongs to the cluster ${clusterId}, and this controller to ${expected.clusterId}`;
    throw new PeerFailure("different-cluster", detail);
  }
  // An empty controller may have joined a generation during the call.
  requireGeneration(identity, expectation());
  if (peerId >= 0 && nodeId !== peerId) {
    throw new PeerFailure("wrong-node", `controller ${nodeId} answers at this address`);
  }
  return identity.refusal;
}

function requireGeneration(
  { nodeId, generation, origin, hasHadLeader }: v.InferOutput<typeof IDENTITY>,
  expected: Expectation,
): void {
  if (generation === null || generation === expected.generation) return;
  if (generation < expected.generation || origin === undefined)
    throw new ConflictFailure(nodeId, { kind: "former-voter" });
  // Joining a generation is permanent, so be careful. We do not join through an address that a
  // client has named, or before the restored voters have elected a leader.
  const mayJoin = expected.isEmpty && expected.peerId !== -1 && hasHadLeader;
  if (!mayJoin)
    throw new ConflictFailure(nodeId, {
      kind: "newer-quorum",
      sourceEnd: origin.sourceEnd ?? origin.snapshotId,
      hasHadLeader,
    });
  expected.onOrigin(origin);
}

export function servesControllerCall(connection: DialedConnection): boolean {
  const range = connection.versionsOf(CONTROLLER_CALL.apiKey);
  return range !== undefined && range.minVersion <= CONTROLLER_CALL.maxVersion;
}

export function softwareOf(connection: DialedConnection): PeerSoftware {
  if (servesControllerCall(connection)) return "quorate";
  const { maxVersion = 0 } = connection.versionsOf(APIS.vote.key) ?? {};
  return maxVersion >= FIRST_VERSION_WITH_PRE_VOTE ? "apache" : "apache-without-pre-votes";
}

/**
 * Identifies an Apache controller by sending it a Vote request without a partition. It checks our
 * permission and the cluster ID before it notices that the request is empty. It does not reveal its
 * node ID, but it will refuse real votes that are meant for another node.
 */
async function identifyByVote(
  connection: DialedConnection,
  { clusterId, generation, peerId }: Expectation,
): Promise<string | null> {
  const refusal = await sendWithoutPartition(connection, "vote", clusterId);
  if (generation > 0) throw new ConflictFailure(peerId, { kind: "former-voter" });
  return refusal;
}

async function sendWithoutPartition(
  connection: DialedConnection,
  api: "vote" | "fetch",
  clusterId: string | null,
): Promise<string | null> {
  const range = connection.versionsOf(APIS[api].key);
  if (range === undefined || connection.versionsOf(APIS.vote.key) === undefined) {
    throw new PeerFailure(
      "wrong-node",
      "a Kafka node that is not a controller answers at this address",
    );
  }
  const version = Math.min(range.maxVersion, APIS[api].request.maxVersion);
  const request = encodeRequest({
    api,
    version,
    correlationId: 0,
    clientId: CONTROLLER_SOFTWARE_NAME,
    body: { clusterId },
  });
  const { errorCode } = decodePeerResponse(api, version, await connection.exchange(request)).body;
  if (errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) {
    throw new PeerFailure("different-cluster", `it does not belong to the cluster ${clusterId}`);
  }
  const isRefused = errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  return isRefused ? "This controller needs CLUSTER_ACTION permission." : null;
}
