// Finds out which node has answered at an endpoint, before a connection carries any other request.

import * as v from "valibot";
import { ErrorCode } from "../../src/base/error-code.ts";
import { APIS } from "../../src/protocol/apis.ts";
import {
  CONTROLLER_CALL,
  CONTROLLER_SOFTWARE_NAME,
  type ControllerIdentity,
  decodeCallResponse,
  encodeControllerCall,
} from "../../src/protocol/controller-call.ts";
import { decodeResponse, encodeRequest } from "../../src/protocol/request-frame.ts";
import { PeerFailure } from "../bindings/dial.ts";
import type { DialedConnection } from "./dialed-connection.ts";

export interface Expectation {
  readonly ownId: number;
  /** Negative for a bootstrap server, which can be any controller. */
  readonly peerId: number;
  /** Null while this controller does not know it. */
  readonly clusterId: string | null;
}

const IDENTITY: v.GenericSchema<ControllerIdentity> = v.object({
  nodeId: v.number(),
  clusterId: v.nullable(v.string()),
  refusal: v.nullable(v.string()),
});

/**
 * Resolves to the reason why the peer does not let this controller act as a voter, or to null. Rejects with a PeerFailure
 * for the wrong node or cluster. Has no effect on the peer, so it also tests idle connections.
 */
export async function identify(
  connection: DialedConnection,
  expected: Expectation,
): Promise<string | null> {
  if (!servesControllerCall(connection)) return await identifyByVote(connection, expected);
  const { ownId: senderId, peerId } = expected;
  const payload = new Uint8Array(0);
  const call = encodeControllerCall({ correlationId: 0, senderId, kind: "identify", payload });
  const response = decodeCallResponse(await connection.exchange(call));
  if (response instanceof Error) throw response;
  const identity = v.parse(IDENTITY, JSON.parse(new TextDecoder().decode(response)));
  const { nodeId, clusterId } = identity;
  if (clusterId !== null && expected.clusterId !== null && clusterId !== expected.clusterId) {
    const detail = `it belongs to the cluster ${clusterId}, and this controller to ${expected.clusterId}`;
    throw new PeerFailure("different-cluster", detail);
  }
  if (peerId >= 0 && nodeId !== peerId) {
    throw new PeerFailure("wrong-node", `controller ${nodeId} answers at this address`);
  }
  return identity.refusal;
}

export function servesControllerCall(connection: DialedConnection): boolean {
  const range = connection.versionsOf(CONTROLLER_CALL.apiKey);
  return range !== undefined && range.minVersion <= CONTROLLER_CALL.maxVersion;
}

/**
 * An Apache controller checks the permission and the cluster id of a Vote request before it finds that the request has no
 * partition. It does not reveal its node id, but refuses votes that are meant for another one.
 */
async function identifyByVote(
  connection: DialedConnection,
  { clusterId }: Expectation,
): Promise<string | null> {
  const range = connection.versionsOf(APIS.vote.key);
  if (range === undefined) {
    throw new PeerFailure(
      "wrong-node",
      "a Kafka node that is no controller answers at this address",
    );
  }
  const version = Math.min(range.maxVersion, APIS.vote.request.maxVersion);
  const header = { version, correlationId: 0, clientId: CONTROLLER_SOFTWARE_NAME };
  const request = encodeRequest({ api: "vote", ...header, body: { clusterId } });
  const { errorCode } = decodeResponse("vote", version, await connection.exchange(request)).body;
  if (errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) {
    throw new PeerFailure("different-cluster", `it does not belong to the cluster ${clusterId}`);
  }
  const isRefused = errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  return isRefused ? "This controller needs CLUSTER_ACTION permission." : null;
}
