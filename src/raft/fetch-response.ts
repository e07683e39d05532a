/**
 * Builds Fetch responses, and shares out how much of the log the fetches of one event may read.
 * FetchSnapshot has the same size limits and the same leader check.
 */

import { ErrorCode } from "../base/error-code.ts";
import { METADATA_TOPIC_ID } from "../base/uuid.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import { type Core, exposedHighWatermark } from "./core.ts";
import type { PendingFetch } from "./progress/waiting-fetches.ts";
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

/**
 * When many replicas fetch at once, they take turns to read the log. An observer waits for its turn
 * at most this much longer than it asked to wait, because brokers give up after 2 s.
 */
const MAX_SHARE_WAIT_MS = 1000;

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
 * Reads the records for a fetch, up to `endOffset`. Returns null if the current event has already
 * read as much of the log as one event may. That limit keeps a crowd of fetches from blocking the
 * thread. Voters are counted separately, so observers cannot starve them.
 */
export function readShare(core: Core, fetch: PendingFetch, endOffset: number): Uint8Array | null {
  const isVoter = core.voters.has(fetch.replica);
  if ((isVoter ? core.voterFetchedBytes : core.fetchedBytes) >= MAX_BYTES_PER_EVENT) return null;
  const { loadedBytes = 0 } = core.log;
  // `mustWithhold` relies on a broker with an empty log getting all of a short log at once.
  const maxBytes =
    fetch.fetchOffset === 0 ? fetch.maxBytes : chunkBytes(core, fetch.maxBytes, isVoter);
  const records = core.log.read(fetch.fetchOffset, maxBytes, endOffset);
  // The log may have to load more bytes than it returns, and loading is what takes the time.
  const readBytes = Math.max(records.length, (core.log.loadedBytes ?? 0) - loadedBytes);
  core.fetchedBytes += readBytes;
  if (isVoter) core.voterFetchedBytes += readBytes;
  return records;
}

/**
 * Postpones a fetch to the next event, because the current event may not read any more of the log.
 * An observer that has waited too long gets an empty response instead. Otherwise every event might
 * have to revisit thousands of expired fetches.
 */
export function awaitShare(core: Core, fetch: PendingFetch): ResponseInit<"fetch"> | null {
  if (!core.voters.has(fetch.replica) && core.nowMs > fetch.expiryMs + MAX_SHARE_WAIT_MS)
    return partitionError(core, fetch.version, ErrorCode.NONE);
  fetch.deadlineMs = core.nowMs;
  return null;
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
