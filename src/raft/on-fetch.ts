/**
 * The leader's side of replication (KIP-595). A fetch first acknowledges the records below its
 * offset, which may commit them. It then gets the following records, or waits until there are
 * some. A replica that does not lead responds with the leader that it knows.
 */

import { ErrorCode } from "../base/error-code.ts";
import { Refusal } from "../base/refusal.ts";
import { METADATA_TOPIC_ID, ZERO_UUID } from "../base/uuid.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { FetchRequest } from "../protocol/messages/quorum.ts";
import { type Core, exposedHighWatermark } from "./core.ts";
import { awaitTurn, lingerDeadlineMs } from "./fetch-linger.ts";
import {
  leaderError,
  leaderResponse,
  MAX_BYTES_PER_EVENT,
  NO_RECORDS,
  partBytes,
  partitionError,
} from "./fetch-response.ts";
import { advanceHighWatermark } from "./leading.ts";
import { solePartition } from "./metadata-partition.ts";
import { type ReplicaProgress, updateProgress } from "./progress/leader-progress.ts";
import { CONTROLLER_REPLICA_EPOCH } from "./progress/observer-guard.ts";
import type { FetchConditions, PendingFetch } from "./progress/waiting-fetches.ts";
import type { Leader } from "./quorum-state.ts";
import type { SendOrder } from "./raft-outbox.ts";
import type { EpochEnd } from "./storage/raft-log.ts";
import type { Snapshot } from "./storage/snapshot-store.ts";
import { announceIntervalMs } from "./timeouts/timing.ts";

const FIRST_VERSION_WITH_TOPIC_ID = 13;
const FIRST_VERSION_WITH_REPLICA_STATE = 15;
const FIRST_VERSION_WITH_HIGH_WATERMARK = 18;
/** The default of the field, the largest int64: the replica does not send its high watermark. */
const HIGH_WATERMARK_UNSUPPORTED = 2n ** 63n - 1n;
/**
 * How long an observer's fetch may wait beyond its own limit for its turn to read the log. Brokers
 * give up after 2 s.
 */
const MAX_SHARE_WAIT_MS = 1000;

/** Responds to a fetch at once or lets it wait. */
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

/** Responds to the waiting fetches that a change or their deadline affects. */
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
  const response = respondTo(core, fetch);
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

/**
 * Updates the leader's view of the replica. The fetch of a voter acknowledges records and may
 * commit them.
 */
function recordFetch(core: Core, fetch: PendingFetch): void {
  const { role, epoch } = core.quorumState;
  if (role.kind !== "leader" || fetch.epoch !== epoch || fetch.replica.id < 0) return;
  const progress = role.progress.getOrCreate(fetch.replica, core.voters.has(fetch.replica));
  if (progress.respondedMs !== null) core.timeouts.onRoundTrip(core.nowMs - progress.respondedMs);
  progress.respondedMs = null;
  if (divergence(core, fetch) !== null) {
    progress.lastFetchMs = core.nowMs;
    return;
  }
  // A voter that is catching up counts as progress, so the leader does not resign with
  // "commit-stalled" meanwhile.
  const isNeeded = progress.endOffset <= Math.max(core.highWatermark, role.epochStartOffset);
  const hasAdvanced = isNeeded && fetch.fetchOffset > progress.endOffset;
  updateProgress(progress, fetch.fetchOffset, core.log.endOffset, core.nowMs);
  if (core.voters.has(fetch.replica)) {
    if (hasAdvanced) role.progressMs = core.nowMs;
    const announcement = role.announcements.get(fetch.replica.id);
    if (announcement !== undefined) {
      announcement.nextMs = core.nowMs + announceIntervalMs(core.timing);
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
  if (errorCode !== ErrorCode.NONE || role.kind !== "leader") {
    if (mustDelay(core, fetch)) return null;
    // The observer has a higher epoch than this leader. A replaced leader usually learns of that
    // epoch during the delay. If it has not, the quorum may have been set back to an older log.
    if (role.kind === "leader" && fetch.isDelayed && fetch.epoch > core.quorumState.epoch)
      core.guard?.report(fetch, core.nowMs);
    return partitionError(core, fetch.version, errorCode);
  }
  const progress =
    fetch.replica.id < 0
      ? null
      : role.progress.getOrCreate(fetch.replica, core.voters.has(fetch.replica));
  if (progress !== null && needsLeaderEndpoints(core, progress, fetch)) {
    progress.hasLeaderEndpoints = true;
    return partitionError(core, fetch.version, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }
  const diverging = divergence(core, fetch);
  const snapshot = requiredSnapshot(core, fetch);
  if (mustWithhold(core, fetch, progress)) {
    // An empty response keeps the broker connected and changes nothing.
    return core.nowMs < fetch.deadlineMs
      ? null
      : partitionError(core, fetch.version, ErrorCode.NONE);
  }
  if (snapshot !== null) {
    core.snapshots.onRead(snapshot, core.nowMs);
    const snapshotId = { endOffset: BigInt(snapshot.endOffset), epoch: snapshot.epoch };
    return leaderResponse(core, role, fetch.version, { snapshotId, records: NO_RECORDS });
  }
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
 * Brokers retry a fetch without a pause if their epoch is higher or the response contains no
 * leader. Such a response is therefore delayed. Voters get it at once, since they need it for
 * elections.
 */
function mustDelay(core: Core, fetch: PendingFetch): boolean {
  if (core.voters.has(fetch.replica)) return false;
  if (fetch.epoch <= core.quorumState.epoch && core.leader !== null) return false;
  if (!fetch.isDelayed) {
    fetch.isDelayed = true;
    fetch.deadlineMs = core.nowMs + core.timing.unknownLeaderWaitMs;
  }
  return core.nowMs < fetch.deadlineMs;
}

/**
 * A broker that restarts without a log may know the leader's id but not its endpoints, and then
 * fails on a successful response. So the first fetch of an observer with an empty log gets
 * NOT_LEADER_OR_FOLLOWER with the leader and its endpoints. A broker that knows them retries the
 * fetch.
 */
function needsLeaderEndpoints(core: Core, progress: ReplicaProgress, fetch: PendingFetch): boolean {
  if (progress.hasLeaderEndpoints || fetch.fetchOffset > 0 || core.leader === null) return false;
  return !core.voters.has(fetch.replica);
}

/**
 * Whether the fetch comes from a voter that must not start an election yet, because this leader has
 * resigned in favour of another one. NOT_LEADER_OR_FOLLOWER would make it start one at once, and it
 * could overtake the successor. With another error it retries, and waits for its turn in the order
 * of EndQuorumEpoch.
 */
function awaitsSuccessor(
  { quorumState: { role }, voters }: Core,
  { replica }: PendingFetch,
): boolean {
  if (role.kind !== "resigned" || role.successorId === undefined) return false;
  return replica.id !== role.successorId && voters.has(replica);
}

/**
 * Checks whether the replica's log is a prefix of this one, and returns null if it is. Otherwise
 * returns the last epoch that both logs may share, and where that epoch ends here. Only one leader
 * writes in an epoch, so the offset and the epoch of the replica's last record identify its whole
 * log.
 */
function divergence(core: Core, { fetchOffset, lastFetchedEpoch }: PendingFetch): EpochEnd | null {
  if (fetchOffset === 0) return null;
  const end = core.log.endOffsetForEpoch(lastFetchedEpoch);
  return end.epoch === lastFetchedEpoch && end.endOffset >= fetchOffset ? null : end;
}

/**
 * The latest snapshot, if the replica's log is empty, or ends or diverges before the start of this
 * one (KIP-630).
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

/** Whether the regular response could make a broker delete its data (see `observer-guard.ts`). */
function mustWithhold(core: Core, fetch: PendingFetch, progress: ReplicaProgress | null): boolean {
  const { guard } = core;
  if (guard === null || progress === null || core.voters.has(fetch.replica)) return false;
  if (fetch.fetchOffset > 0) return guard.isAhead(fetch, core.log, core.nowMs);
  if (core.snapshots.latest === null && guard.logBytes() <= MAX_BYTES_PER_EVENT) return false;
  return guard.needsNewerSnapshot(progress, core.snapshots.latest?.endOffset ?? 0);
}

/** Whether this event has read its share of the log. */
function hasReadShare(core: Core, isVoter: boolean): boolean {
  return (isVoter ? core.voterFetchedBytes : core.fetchedBytes) >= MAX_BYTES_PER_EVENT;
}

/**
 * Postpones a fetch to the next event, because this one has read its share of the log. An observer
 * eventually gets an empty response, or each event would have to visit thousands of expired
 * fetches.
 */
function awaitShare(
  core: Core,
  fetch: PendingFetch,
  isVoter: boolean,
): ResponseInit<"fetch"> | null {
  if (!isVoter && core.nowMs > fetch.expiryMs + MAX_SHARE_WAIT_MS)
    return partitionError(core, fetch.version, ErrorCode.NONE);
  fetch.deadlineMs = core.nowMs;
  return null;
}

/**
 * Reads records, and charges the event for the bytes that the log has loaded, which can be more
 * than it returns.
 */
function readCounted(core: Core, fetch: PendingFetch, endOffset: number, isVoter: boolean) {
  const { loadedBytes = 0 } = core.log;
  // `mustWithhold` relies on a broker with an empty log getting all of a short log at once.
  const maxBytes =
    fetch.fetchOffset === 0 ? fetch.maxBytes : partBytes(core, fetch.maxBytes, isVoter);
  const records = core.log.read(fetch.fetchOffset, maxBytes, endOffset);
  const readBytes = Math.max(records.length, (core.log.loadedBytes ?? 0) - loadedBytes);
  core.fetchedBytes += readBytes;
  if (isVoter) core.voterFetchedBytes += readBytes;
  return records;
}

function recordsResponse(
  core: Core,
  role: Leader,
  fetch: PendingFetch,
  progress: ReplicaProgress | null,
): ResponseInit<"fetch"> | null {
  const isVoter = core.voters.has(fetch.replica);
  // Observers get committed records only, so that one response both delivers the records and
  // commits them.
  const endOffset = isVoter ? core.log.endOffset : core.highWatermark;
  const highWatermark = exposedHighWatermark(core, role);
  const knownHighWatermark = fetch.highWatermark ?? progress?.highWatermarkSent ?? highWatermark;
  const lingerUntilMs = lingerDeadlineMs(core, role, fetch);
  fetch.deadlineMs = lingerUntilMs ?? fetch.deadlineMs;
  const isLingering = lingerUntilMs !== null && core.nowMs < lingerUntilMs;
  const hasRecords = fetch.fetchOffset < endOffset && !isLingering;
  if (hasRecords && hasReadShare(core, isVoter)) return awaitShare(core, fetch, isVoter);
  const records = hasRecords ? readCounted(core, fetch, endOffset, isVoter) : NO_RECORDS;
  const hasNews = records.length > 0 || (!isVoter && highWatermark > knownHighWatermark);
  if (!hasNews && highWatermark > knownHighWatermark) {
    // Voters do not need a new high watermark at once, and the next records usually arrive first
    // and carry it.
    fetch.deadlineMs = Math.min(fetch.deadlineMs, core.nowMs + core.timing.highWatermarkLingerMs);
    awaitTurn(core, role, fetch);
  }
  if (!hasNews && core.nowMs < fetch.deadlineMs) return null;
  if (progress !== null) progress.highWatermarkSent = highWatermark;
  if (progress !== null && isVoter) progress.respondedMs = core.nowMs;
  // A replica that lacks committed records may get only a part of the log, so it is not expected to
  // reach the end.
  const isAllSent = hasRecords && fetch.fetchOffset >= core.highWatermark;
  if (progress !== null && isAllSent) progress.sentEndOffset = endOffset;
  return leaderResponse(core, role, fetch.version, { records });
}
