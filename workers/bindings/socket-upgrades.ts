// What the gateway and a controller agree on when the gateway passes a client's WebSocket on.

import type {
  RequestIdentity,
  VerifiedCredentials,
} from "../../src/controller/call-data/request-identity.ts";
import type { ApiReply, ApiRequest } from "../../src/controller/node/call-table.ts";

/** The path of Kafka connections over WebSocket; its group is the controller id. */
export const KAFKA_PATH = /^\/controllers\/(0|[1-9]\d{0,9})\/kafka$/;
/**
 * The verified access token of a connection, from the gateway to a controller. The gateway drops it
 * from client requests.
 */
export const CREDENTIALS_HEADER = "Quorate-Credentials";
/**
 * The address of the client, from the gateway to a controller. The gateway overwrites it in client
 * requests.
 */
export const HOST_HEADER = "Quorate-Client-Host";

/** Its query has `cluster_id` and `broker_id`, which the gateway validates. */
export const HEARTBEAT_PATH = "/controllers/active/heartbeats";

/** Encodes credentials for CREDENTIALS_HEADER. */
export function credentialsText(credentials: VerifiedCredentials): string {
  const { tokenId, secretHash, offset, principal } = credentials;
  return [tokenId, secretHash.toHex(), offset, encodeURIComponent(principal)].join(":");
}

export function readCredentials(text: string): VerifiedCredentials {
  const [tokenId = "", secretHash = "", offset, principal = ""] = text.split(":");
  return {
    tokenId,
    secretHash: Uint8Array.fromHex(secretHash),
    offset: Number(offset),
    principal: decodeURIComponent(principal),
  };
}

export interface HeartbeatSource extends Pick<RequestIdentity, "host" | "credentials"> {
  readonly brokerId: number;
  call(request: ApiRequest): Promise<ApiReply>;
}

/**
 * Handles one heartbeat, and resolves to the JSON response. If it resolves to null or rejects, the
 * socket is closed. The broker then retries with an ordinary HTTP request, whose response explains
 * the problem.
 */
export type AnswerHeartbeat = (
  body: Uint8Array,
  source: HeartbeatSource,
) => Promise<Uint8Array | null>;
