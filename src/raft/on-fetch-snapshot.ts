/** The leader's side of FetchSnapshot (KIP-630). The checks have the same order as in Kafka. */

import { ErrorCode } from "../base/error-code.ts";
import { METADATA_TOPIC } from "../base/uuid.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { FetchSnapshotRequest } from "../protocol/messages/quorum.ts";
import { type Core, FIRST_VERSION_WITH_NODE_ENDPOINTS } from "./core.ts";
import { chunkBytes, leaderError, MAX_BYTES_PER_EVENT, MIN_CHUNK_BYTES } from "./fetch-response.ts";

type Partition = FetchSnapshotRequest["topics"][number]["partitions"][number];

/** Responds with a chunk of a snapshot, which may be shorter than requested. */
export function onFetchSnapshot(
  core: Core,
  version: number,
  request: FetchSnapshotRequest,
): ResponseInit<"fetchSnapshot"> {
  if (request.clusterId !== null && request.clusterId !== core.clusterId) {
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID };
  }
  const [topic, ...otherTopics] = request.topics;
  const [partition, ...otherPartitions] = topic?.partitions ?? [];
  const isSole = otherTopics.length === 0 && otherPartitions.length === 0;
  if (topic === undefined || partition === undefined || !isSole) {
    return { errorCode: ErrorCode.INVALID_REQUEST };
  }
  const isKnown = topic.name === METADATA_TOPIC && partition.partition === 0;
  const errorCode = isKnown
    ? leaderError(core, partition.currentLeaderEpoch)
    : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  const response = {
    index: partition.partition,
    errorCode,
    // Kafka interprets the default (0, 0) as the bootstrap snapshot.
    snapshotId: { endOffset: -1n, epoch: -1 },
    currentLeader: { leaderId: core.advertisedLeaderId, leaderEpoch: core.quorumState.epoch },
    ...(errorCode === ErrorCode.NONE ? readChunk(core, request, partition) : {}),
  };
  return {
    topics: [{ name: topic.name, partitions: [response] }],
    nodeEndpoints: version >= FIRST_VERSION_WITH_NODE_ENDPOINTS ? core.leaderEndpoints : [],
  };
}

function readChunk(
  core: Core,
  { replicaId, maxBytes }: FetchSnapshotRequest,
  partition: Partition,
) {
  const { snapshotId, position, replicaDirectoryId } = partition;
  const snapshot = core.snapshots.find({
    endOffset: Number(snapshotId.endOffset),
    epoch: snapshotId.epoch,
  });
  if (snapshot === null) return { errorCode: ErrorCode.SNAPSHOT_NOT_FOUND };
  if (position < 0n || position >= snapshot.sizeBytes)
    return { errorCode: ErrorCode.POSITION_OUT_OF_RANGE };
  const { role } = core.quorumState;
  const replica = core.voters.keyOf({ id: replicaId, directoryId: replicaDirectoryId });
  if (role.kind === "leader") {
    // A follower sends no fetches while it downloads. Count this request as one, or the leader
    // could resign for lack of a majority.
    const progress = role.progress.get(replica);
    if (progress !== undefined) progress.lastFetchMs = core.nowMs;
    if (core.voters.has(replica)) role.progressAtMs = core.nowMs;
  }
  const allowedBytes = Math.max(MAX_BYTES_PER_EVENT - core.fetchedBytes, MIN_CHUNK_BYTES);
  const bytes = core.snapshots.read(
    snapshot,
    Number(position),
    Math.min(Math.max(maxBytes, 1), chunkBytes(core, allowedBytes, core.voters.has(replica))),
  );
  core.fetchedBytes += bytes.length;
  core.snapshots.onRead(snapshot, core.nowMs);
  return { snapshotId, size: BigInt(snapshot.sizeBytes), position, unalignedRecords: bytes };
}
