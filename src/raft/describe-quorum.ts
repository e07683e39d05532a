/** DescribeQuorum (KIP-642, KIP-853): the leader's view of every voter and observer. */

import { ErrorCode } from "../base/error-code.ts";
import type { ResponseInit } from "../protocol/apis.ts";
import type { DescribeQuorumRequest } from "../protocol/messages/quorum.ts";
import { type Core, exposedHighWatermark } from "./core.ts";
import type { ReplicaKey } from "./membership/voter-set.ts";
import { inMetadataTopic, soleMetadataPartition } from "./metadata-partition.ts";
import type { ReplicaProgress } from "./progress/leader-progress.ts";
import type { Leader } from "./quorum-state.ts";

/** The first version with directory ids and nodes. */
const FIRST_VERSION_WITH_DIRECTORIES = 2;

export function onDescribeQuorum(
  core: Core,
  version: number,
  request: DescribeQuorumRequest,
): ResponseInit<"describeQuorum"> {
  if (soleMetadataPartition(request.topics) === null) {
    return {
      topics: request.topics.map(({ topicName, partitions }) => ({
        topicName,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          errorMessage: "This server does not host this topic-partition.",
        })),
      })),
    };
  }
  const { role, epoch } = core.quorumState;
  if (role.kind !== "leader") {
    return {
      topics: inMetadataTopic({
        errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
        leaderId: core.advertisedLeaderId,
        leaderEpoch: epoch,
      }),
    };
  }
  return {
    topics: inMetadataTopic({
      leaderId: core.self.id,
      leaderEpoch: epoch,
      highWatermark: BigInt(exposedHighWatermark(core, role)),
      currentVoters: core.voters.voters.map((voter) =>
        voter.id === core.self.id
          ? describeSelf(core, version)
          : describe(version, voter, role.progress.get(voter)),
      ),
      observers: describeObservers(core, role, version),
    }),
    nodes:
      version < FIRST_VERSION_WITH_DIRECTORIES
        ? []
        : core.voters.voters.map(({ id, endpoints }) => ({ nodeId: id, listeners: endpoints })),
  };
}

function describeObservers(core: Core, role: Leader, version: number) {
  role.progress.expireObservers(core.voters.voters, core.nowMs - core.timing.observerExpiryMs);
  return role.progress
    .observers(core.voters.voters)
    .map((progress) => describe(version, progress, progress));
}

function describeSelf(core: Core, version: number) {
  const nowMs = BigInt(core.nowMs);
  return {
    ...identity(version, core.voters.keyOf(core.self)),
    logEndOffset: BigInt(core.log.endOffset),
    lastFetchTimestamp: nowMs,
    lastCaughtUpTimestamp: nowMs,
  };
}

function describe(version: number, key: ReplicaKey, progress: ReplicaProgress | undefined) {
  return {
    ...identity(version, key),
    logEndOffset: BigInt(progress?.endOffset ?? -1),
    lastFetchTimestamp: BigInt(progress?.lastFetchMs ?? -1),
    lastCaughtUpTimestamp: BigInt(progress?.lastCaughtUpMs ?? -1),
  };
}

function identity(version: number, { id, directoryId }: ReplicaKey) {
  return version < FIRST_VERSION_WITH_DIRECTORIES
    ? { replicaId: id }
    : { replicaId: id, replicaDirectoryId: directoryId };
}
