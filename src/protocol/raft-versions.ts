/** Adapts a Raft request to the versions that its receiver has listed in ApiVersions. */

import type { ApiName, RequestOf } from "./apis.ts";
import { encodeRequest, readRequest, readRequestBody } from "./request-frame.ts";

/**
 * The versions of Kafka 3.9, the first with directory ids (KIP-853). Later ones have only added
 * ignorable fields and PreVote.
 */
const OLDEST_VERSION: { readonly [N in ApiName]?: number } = {
  vote: 1,
  beginQuorumEpoch: 1,
  endQuorumEpoch: 1,
  fetch: 17,
  fetchSnapshot: 1,
};

/**
 * Converts a request, without its length prefix, to the newest version that both sides support.
 * Returns null if there is none. Also returns null for a pre-vote if the receiver predates them
 * (KIP-996), because it would mistake it for a real vote.
 */
export function inCommonVersion(
  request: Uint8Array,
  served: { readonly minVersion: number; readonly maxVersion: number } | undefined,
): { readonly request: Uint8Array; readonly version: number } | null {
  const frame = readRequest(request);
  const { api, correlationId } = frame;
  if (api === null || served === undefined || frame.version < served.minVersion) return null;
  const version = Math.min(frame.version, served.maxVersion);
  if (version === frame.version) return { request, version };
  if (version < (OLDEST_VERSION[api] ?? frame.version)) return null;
  const body = readRequestBody(api, frame);
  if (api === "vote" && isPreVote(body as RequestOf<"vote">)) return null;
  const clientId = frame.clientId ?? "";
  const encoded = encodeRequest({ api, version, correlationId, clientId, body: body as never });
  return { request: encoded, version };
}

function isPreVote({ topics }: RequestOf<"vote">): boolean {
  return topics.some(({ partitions }) => partitions.some(({ preVote }) => preVote));
}
