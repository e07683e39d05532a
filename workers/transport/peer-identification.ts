// Finds out which node has answered at an endpoint, before a connection carries any other request.

import * as v from "valibot";
import { ErrorCode } from "../../src/base/error-code.ts";
import type { RestoreOrigin } from "../../src/controller/api/restore.ts";
import { COUNT, ID } from "../../src/controller/health/peer-messages.ts";
import type { KnownQuorum } from "../../src/controller/node-event.ts";
import type { PeerSoftware } from "../../src/controller/quorum/apache-peers.ts";
import { APIS } from "../../src/protocol/apis.ts";
import {
  CONTROLLER_CALL,
  CONTROLLER_SOFTWARE_NAME,
  decodeCallResponse,
  encodeControllerCall,
  encodeGeneration,
} from "../../src/protocol/controller-call.ts";
import { decodePeerResponse, encodeRequest } from "../../src/protocol/request-frame.ts";
import { PeerFailure } from "../bindings/dial.ts";
import type { DialedConnection } from "./dialed-connection.ts";

export interface Expectation extends Omit<KnownQuorum, "endpoints"> {
  readonly ownId: number;
  /** Negative for a bootstrap server, which can be any controller. -1 for an address that a client has named. */
  readonly peerId: number;
  /** Called if this controller is empty, and the peer belongs to a newer generation. */
  onOrigin(origin: RestoreOrigin): void;
}

const FIRST_VERSION_WITH_PRE_VOTE = 2;

const ORIGIN = v.object({
  restoreId: v.pipe(v.string(), v.maxLength(64)),
  snapshotId: v.object({ endOffset: COUNT, epoch: ID }),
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
  refusal: v.nullable(v.string()),
});

/**
 * Resolves to the reason why the peer does not let this controller act as a voter, or to null. Rejects with a PeerFailure
 * for the wrong node, cluster or generation. Has no effect on the peer, so it also tests idle connections.
 */
export async function identify(
  connection: DialedConnection,
  expectation: () => Expectation,
): Promise<string | null> {
  const expected = expectation();
  // Its host passes on no Vote request. A Fetch request gets the same checks.
  if (expected.isFollower)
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
  { generation, origin }: v.InferOutput<typeof IDENTITY>,
  expected: Expectation,
): void {
  if (generation === null || generation === expected.generation) return;
  if (generation < expected.generation) throw formerVoter();
  const detail = `it belongs to the quorum that has replaced this one in epoch ${generation}`;
  // `newer-quorum` stops this controller for good, which a request to add a voter must not cause.
  if (expected.peerId === -1) throw new PeerFailure("different-cluster", detail);
  if (!expected.isEmpty || origin === undefined) throw new PeerFailure("newer-quorum", detail);
  expected.onOrigin(origin);
}

function formerVoter(): PeerFailure {
  const detail = "it belongs to a quorum that a recovery or a restore has replaced. Stop it";
  return new PeerFailure("former-voter", detail);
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
 * An Apache controller checks the permission and the cluster id of a Vote request before it finds that the request has no
 * partition. It does not reveal its node id, but refuses votes that are meant for another one.
 */
async function identifyByVote(
  connection: DialedConnection,
  { clusterId, generation }: Expectation,
): Promise<string | null> {
  const refusal = await sendWithoutPartition(connection, "vote", clusterId);
  if (generation > 0) throw formerVoter();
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
      "a Kafka node that is no controller answers at this address",
    );
  }
  const version = Math.min(range.maxVersion, APIS[api].request.maxVersion);
  const header = { version, correlationId: 0, clientId: CONTROLLER_SOFTWARE_NAME };
  const request = encodeRequest({ api, ...header, body: { clusterId } });
  const { errorCode } = decodePeerResponse(api, version, await connection.exchange(request)).body;
  if (errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) {
    throw new PeerFailure("different-cluster", `it does not belong to the cluster ${clusterId}`);
  }
  const isRefused = errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  return isRefused ? "This controller needs CLUSTER_ACTION permission." : null;
}
