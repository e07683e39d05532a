/** Builds Fetch responses. FetchSnapshot shares the size limits and the leader check. */

import { ErrorCode } from "../base/error-code.ts";
import { METADATA_TOPIC_ID } from "../base/uuid.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import { type Core, exposedHighWatermark } from "./core.ts";
import type { Leader } from "./quorum-state.ts";

const FIRST_VERSION_WITH_ENDPOINTS = 17;

/**
 * When this much of the log was read in one event, further fetches wait for the next one. Also the
 * limit of one response.
 */
export const MAX_BYTES_PER_EVENT = 512 * 1024;

/**
 * A transfer must make progress, so no limit of the leader makes a chunk of the log or of a
 * snapshot smaller than this.
 */
export const MIN_CHUNK_BYTES = 16_384;

export const NO_RECORDS = new Uint8Array(0);

/**
 * The size limit of a response. For an observer it is lowered while unsent responses fill the
 * memory of the host. Voters have a share of the memory for themselves.
 */
export function chunkBytes(core: Core, maxBytes: number, isVoter: boolean): number {
  return isVoter
    ? maxBytes
    : Math.min(maxBytes, Math.max(core.observerChunkBytes(), MIN_CHUNK_BYTES));
}

/**
 * The error code for a request in `fetchEpoch`; NONE if this replica is the leader of that epoch.
 */
export function leaderError(core: Core, fetchEpoch: number): number {
  const { role, epoch } = core.quorumState;
  if (fetchEpoch < epoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (fetchEpoch > epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  return role.kind === "leader" ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

type FetchPartitionInit = NonNullable<
  NonNullable<NonNullable<ResponseInit<"fetch">["responses"]>[number]["partitions"]>[number]
>;

type FetchedFields = Pick<FetchPartitionInit, "divergingEpoch" | "snapshotId" | "records">;

/** A successful response with the high watermark. */
export function leaderResponse(
  core: Core,
  role: Leader,
  version: number,
  fields: FetchedFields,
): ResponseInit<"fetch"> {
  const highWatermark = BigInt(exposedHighWatermark(core, role));
  return fetchResponse(core, version, { errorCode: ErrorCode.NONE, highWatermark }, fields);
}

/** A response without records and without a high watermark. */
export function partitionError(
  core: Core,
  version: number,
  errorCode: number,
): ResponseInit<"fetch"> {
  return fetchResponse(core, version, { errorCode, highWatermark: -1n }, { records: NO_RECORDS });
}

function fetchResponse(
  core: Core,
  version: number,
  { errorCode, highWatermark }: Pick<FetchPartitionInit, "errorCode" | "highWatermark">,
  fields: FetchedFields,
): ResponseInit<"fetch"> {
  const partition = {
    partitionIndex: 0,
    errorCode,
    highWatermark,
    logStartOffset: BigInt(core.log.startOffset),
    currentLeader: { leaderId: core.advertisedLeaderId, leaderEpoch: core.quorumState.epoch },
    abortedTransactions: [],
    ...fields,
  };
  return {
    responses: [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }],
    nodeEndpoints: version >= FIRST_VERSION_WITH_ENDPOINTS ? core.leaderEndpoints : [],
  };
}
