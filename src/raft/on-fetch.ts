/**
 * The leader's side of replication (KIP-595). In KRaft, the leader does not push records. Voters
 * pull them with Fetch requests, and so do observers, which are replicas without a vote, such as
 * brokers.
 *
 * A fetch does two things. By asking for an offset, a voter confirms that it has stored everything
 * before it, which may commit those records (`recordFetch`). The leader then responds with the
 * records that follow, or holds the request until there are some (`respondTo`). A controller that
 * is not the leader responds with an error that names the leader, if it knows one.
 *
 * Some responses that are correct in Raft would harm a broker. `observer-fetches.ts` holds those
 * back, and you can skip it on a first reading.
 */

import { ErrorCode } from "../base/error-code.ts";
import { Refusal } from "../base/refusal.ts";
import { METADATA_TOPIC_ID, ZERO_UUID } from "../base/uuid.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { FetchRequest } from "../protocol/messages/quorum.ts";
import { type Core, exposedHighWatermark } from "./core.ts";
import { awaitTurn, lingerDeadlineMs } from "./fetch-linger.ts";
import {
  awaitShare,
  leaderError,
  leaderResponse,
  MAX_BYTES_PER_EVENT,
  NO_RECORDS,
  partitionError,
  readShare,
} from "./fetch-response.ts";
import { advanceHighWatermark } from "./leading.ts";
import { solePartition } from "./metadata-partition.ts";
import { protectObserver } from "./observer-fetches.ts";
import { type ReplicaProgress, updateProgress } from "./progress/leader-progress.ts";
import { CONTROLLER_REPLICA_EPOCH } from "./progress/observer-guard.ts";
import { nextRoundTripMs } from "./progress/round-trips.ts";
import type { FetchConditions, PendingFetch } from "./progress/waiting-fetches.ts";
import type { Leader } from "./quorum-state.ts";
import type { SendOrder } from "./raft-outbox.ts";
import type { EpochEnd } from "./storage/raft-log.ts";
import type { Snapshot } from "./storage/snapshot-store.ts";
import { announceIntervalMs } from "./timeouts/timing.ts";

const FIRST_VERSION_WITH_TOPIC_ID = 13;
const FIRST_VERSION_WITH_REPLICA_STATE = 15;
const FIRST_VERSION_WITH_HIGH_WATERMARK = 18;
/** The field's default value, which means that the replica does not report its high watermark. */
const HIGH_WATERMARK_UNSUPPORTED = 2n ** 63n - 1n;

/**
 * Responds to a fetch, now or once there is something to send. `token` identifies the request, and
 * is passed back with the response.
 */
export function onFetch(core: Core, version: number, request: FetchRequest, token: unknown): void {
  const partition = requestedPartition(core, version, request);
  if (partition instanceof Refusal) {
    core.outbox.reply(token, { errorCode: partition.errorCode });
    return;
  }
  if (!isValid(request, partition)) {
    core.outbox.reply(token, partitionError(core, version, ErrorCode.INVALID_REQUEST));
    return;
  }
  const fetch = pendingFetch(core, version, request, partition, token);
  if (fetch.isController)
    core.eligibility.onOtherLog({ epoch: fetch.lastFetchedEpoch, endOffset: fetch.fetchOffset });
  recordFetch(core, fetch);
  respondOrWait(core, fetch);
}

/** Looks again at each waiting fetch whose time is up, or for which there may be news. */
export function serveWaitingFetches(core: Core): void {
  for (const fetch of core.waitingFetches.takeAffected(fetchConditions(core), core.nowMs)) {
    fetch.replica = core.voters.keyOf(fetch.sender);
    respondOrWait(core, fetch);
  }
}

function fetchConditions({ quorumState, log, highWatermark }: Core): FetchConditions {
  return { quorumChanges: quorumState.changes, endOffset: log.endOffset, highWatermark };
}

function respondOrWait(core: Core, fetch: PendingFetch): void {
  const response = protectObserver(core, fetch, respondTo);
  if (response !== null) {
    core.outbox.reply(fetch.token, response, sendOrder(core, fetch));
    return;
  }
  const evicted = core.waitingFetches.add(fetch, fetchConditions(core));
  if (evicted === null) return;
  const errorCode = ErrorCode.BROKER_NOT_AVAILABLE;
  core.outbox.reply(evicted.token, partitionError(core, evicted.version, errorCode));
}

/**
 * Notes how far the replica's log reaches. If the replica is a voter, a majority may now have more
 * records than before, and the high watermark (the end of the committed log) advances.
 */
function recordFetch(core: Core, fetch: PendingFetch): void {
  const { role, epoch } = core.quorumState;
  if (role.kind !== "leader" || fetch.epoch !== epoch || fetch.replica.id < 0) return;
  const progress = role.progress.getOrCreate(fetch.replica, core.voters.has(fetch.replica));
  if (progress.respondedAtMs !== null) {
    const elapsedMs = core.nowMs - progress.respondedAtMs;
    core.timeouts.onRoundTrip(elapsedMs);
    progress.roundTripMs = nextRoundTripMs(progress.roundTripMs, elapsedMs);
  }
  progress.respondedAtMs = null;
  if (divergence(core, fetch) !== null) {
    progress.lastFetchMs = core.nowMs;
    return;
  }
  // A leader resigns with "commit-stalled" if it cannot commit for too long. That would not help
  // while a voter is catching up, so catching up counts as progress.
  const isNeeded = progress.endOffset <= Math.max(core.highWatermark, role.epochStartOffset);
  const hasAdvanced = isNeeded && fetch.fetchOffset > progress.endOffset;
  updateProgress(progress, fetch.fetchOffset, core.log.endOffset, core.nowMs);
  if (core.voters.has(fetch.replica)) {
    if (hasAdvanced) role.progressAtMs = core.nowMs;
    const announcement = role.announcements.get(fetch.replica.id);
    if (announcement !== undefined) {
      announcement.nextAtMs = core.nowMs + announceIntervalMs(core.timing);
    }
    advanceHighWatermark(core);
    if (exposedHighWatermark(core, role) >= 0) core.timeouts.onWorkingLeader(epoch, core.nowMs);
  }
}

/** The response to a fetch, or null if the fetch has to wait. */
function respondTo(core: Core, fetch: PendingFetch): ResponseInit<"fetch"> | null {
  if (awaitsSuccessor(core, fetch))
    return partitionError(core, fetch.version, ErrorCode.BROKER_NOT_AVAILABLE);
  const { role } = core.quorumState;
  const errorCode = leaderError(core, fetch.epoch);
  if (errorCode !== ErrorCode.NONE || role.kind !== "leader")
    return partitionError(core, fetch.version, errorCode);
  const progress =
    fetch.replica.id < 0
      ? null
      : role.progress.getOrCreate(fetch.replica, core.voters.has(fetch.replica));
  const snapshot = requiredSnapshot(core, fetch);
  if (snapshot !== null) {
    core.snapshots.onRead(snapshot, core.nowMs);
    const snapshotId = { endOffset: BigInt(snapshot.endOffset), epoch: snapshot.epoch };
    return leaderResponse(core, role, fetch.version, { snapshotId, records: NO_RECORDS });
  }
  const diverging = divergence(core, fetch);
  if (diverging !== null) {
    const { epoch, endOffset } = diverging;
    return leaderResponse(core, role, fetch.version, {
      divergingEpoch: { epoch, endOffset: BigInt(endOffset) },
      records: NO_RECORDS,
    });
  }
  return recordsResponse(core, role, fetch, progress);
}

/**
 * Returns null if the replica's log is a prefix of the leader's. Otherwise the replica has to
 * truncate, and the result is the last epoch that the logs may share, with its end in the leader's
 * log. Comparing the last record's offset and epoch is enough, because each epoch has only one
 * leader that writes records.
 */
function divergence(core: Core, { fetchOffset, lastFetchedEpoch }: PendingFetch): EpochEnd | null {
  if (fetchOffset === 0) return null;
  const end = core.log.endOffsetForEpoch(lastFetchedEpoch);
  return end.epoch === lastFetchedEpoch && end.endOffset >= fetchOffset ? null : end;
}

/**
 * Returns the latest snapshot if the replica needs it to catch up (KIP-630), and otherwise null. A
 * replica needs it if its log is empty, or if it ends or diverges before the leader's log starts.
 */
function requiredSnapshot(
  { log, snapshots }: Core,
  { fetchOffset, lastFetchedEpoch }: PendingFetch,
): Snapshot | null {
  const { startOffset, startEpoch } = log;
  const isAtStart =
    fetchOffset > 0 && fetchOffset === startOffset && lastFetchedEpoch === startEpoch;
  const isInLog = fetchOffset > startOffset && lastFetchedEpoch >= startEpoch;
  return isAtStart || isInLog ? null : snapshots.latest;
}

/**
 * Responds with the next records or a newer high watermark. Returns null if the fetch should keep
 * waiting, either for news or to collect a larger batch (see `fetch-linger.ts`).
 */
function recordsResponse(
  core: Core,
  role: Leader,
  fetch: PendingFetch,
  progress: ReplicaProgress | null,
): ResponseInit<"fetch"> | null {
  const isVoter = core.voters.has(fetch.replica);
  // Observers get only committed records, so a broker can apply them without another round trip.
  const endOffset = isVoter ? core.log.endOffset : core.highWatermark;
  const highWatermark = exposedHighWatermark(core, role);
  const knownHighWatermark = fetch.highWatermark ?? progress?.highWatermarkSent ?? highWatermark;
  const lingerUntilMs = lingerDeadlineMs(core, role, fetch);
  fetch.deadlineMs = lingerUntilMs ?? fetch.deadlineMs;
  const isLingering = lingerUntilMs !== null && core.nowMs < lingerUntilMs;
  const hasRecords = fetch.fetchOffset < endOffset && !isLingering;
  const records = hasRecords ? readShare(core, fetch, endOffset) : NO_RECORDS;
  if (records === null) return awaitShare(core, fetch);
  const hasNews = records.length > 0 || (!isVoter && highWatermark > knownHighWatermark);
  if (!hasNews && highWatermark > knownHighWatermark) {
    // A voter does not need the new high watermark urgently. Wait a little, because the next
    // records usually arrive soon, and their response includes it anyway.
    fetch.deadlineMs = Math.min(fetch.deadlineMs, core.nowMs + core.timing.highWatermarkLingerMs);
    awaitTurn(core, role, fetch);
  }
  if (!hasNews && core.nowMs < fetch.deadlineMs) return null;
  if (progress !== null) progress.highWatermarkSent = highWatermark;
  if (progress !== null && isVoter) progress.respondedAtMs = core.nowMs;
  // A replica that lacks committed records may have received only some of them, so do not assume
  // that this response takes it to the end of the log.
  const isAllSent = hasRecords && fetch.fetchOffset >= core.highWatermark;
  if (progress !== null && isAllSent) progress.sentEndOffset = endOffset;
  return leaderResponse(core, role, fetch.version, { records });
}

/**
 * Decides whether a response may leave before the leader has written the batches in it. That lets
 * the leader and the followers write at the same time (Ongaro's thesis, 10.2.1). If the leader then
 * crashes, a follower has batches that the leader has lost. They are harmless uncommitted records,
 * under four conditions:
 * - The receiver is a voter. Voters treat fetched records as uncommitted until the high watermark
 *   passes them.
 * - The first batch of the leader's epoch is stored. After a restart the replica then knows that it
 *   has led this epoch, and writes no other batches with the same offsets and epoch.
 * - The log is stored up to the high watermark, so the response reports nothing as committed that
 *   the leader could lose.
 * - The voter set is stored, so after a restart the replica knows every voter that can have such
 *   batches.
 *
 * The leader counts its own copy for the high watermark at once. That is safe because every other
 * reply waits for the write.
 */
function sendOrder(core: Core, { replica }: PendingFetch): SendOrder {
  const { role } = core.quorumState;
  if (role.kind !== "leader" || !core.voters.has(replica)) return "after-write";
  const { storedEndOffset } = core.log;
  const controlOffset = Math.max(role.epochStartOffset, core.voters.sourceOffset);
  const isSafe = controlOffset < storedEndOffset && core.highWatermark <= storedEndOffset;
  return isSafe ? "before-write" : "after-write";
}

/**
 * Whether this leader has resigned in favour of a successor, and the fetch is from a different
 * voter. The usual NOT_LEADER_OR_FOLLOWER would make that voter start an election immediately, and
 * it might beat the successor. Any other error makes it retry, and wait for the turn that the
 * EndQuorumEpoch request has given it.
 */
function awaitsSuccessor(
  { quorumState: { role }, voters }: Core,
  { replica }: PendingFetch,
): boolean {
  if (role.kind !== "resigned" || role.successorId === undefined) return false;
  return replica.id !== role.successorId && voters.has(replica);
}

type FetchPartition = FetchRequest["topics"][number]["partitions"][number];

/** The metadata partition of a request, or the error of the whole response. */
function requestedPartition(
  core: Core,
  version: number,
  { clusterId, topics }: FetchRequest,
): FetchPartition | Refusal {
  if (clusterId !== null && clusterId !== core.clusterId) {
    return new Refusal(ErrorCode.INCONSISTENT_CLUSTER_ID);
  }
  const partition = solePartition(
    topics,
    ({ topicId }, sole) => topicId === METADATA_TOPIC_ID && sole.partition === 0,
  );
  const isServed = partition !== null && version >= FIRST_VERSION_WITH_TOPIC_ID;
  return isServed ? partition : new Refusal(ErrorCode.INVALID_REQUEST);
}

function isValid({ maxWaitMs }: FetchRequest, partition: FetchPartition): boolean {
  const { currentLeaderEpoch, lastFetchedEpoch, fetchOffset } = partition;
  if (maxWaitMs < 0 || fetchOffset < 0n || lastFetchedEpoch < 0) return false;
  return lastFetchedEpoch <= currentLeaderEpoch;
}

function pendingFetch(
  core: Core,
  version: number,
  request: FetchRequest,
  partition: FetchPartition,
  token: unknown,
): PendingFetch {
  const { highWatermark } = partition;
  const hasHighWatermark =
    version >= FIRST_VERSION_WITH_HIGH_WATERMARK && highWatermark !== HIGH_WATERMARK_UNSUPPORTED;
  const id =
    version >= FIRST_VERSION_WITH_REPLICA_STATE
      ? request.replicaState.replicaId
      : request.replicaId;
  const sender = { id, directoryId: partition.replicaDirectoryId ?? ZERO_UUID };
  const expiryMs = core.nowMs + Math.min(request.maxWaitMs, core.timing.fetchTimeoutMs);
  return {
    token,
    version,
    sender,
    replica: core.voters.keyOf(sender),
    isController: request.replicaState.replicaEpoch === CONTROLLER_REPLICA_EPOCH,
    epoch: partition.currentLeaderEpoch,
    fetchOffset: Number(partition.fetchOffset),
    lastFetchedEpoch: partition.lastFetchedEpoch,
    maxBytes: Math.min(request.maxBytes, core.timing.fetchMaxBytes, MAX_BYTES_PER_EVENT),
    highWatermark: hasHighWatermark ? Number(highWatermark) : null,
    expiryMs,
    deadlineMs: expiryMs,
    isDelayed: false,
  };
}
