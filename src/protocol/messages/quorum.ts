/**
 * The messages about the quorum, as Apache Kafka defines them:
 * https://kafka.apache.org/protocol
 */

import {
  array,
  bool,
  type Decoded,
  int8,
  int16,
  int32,
  int64,
  records,
  schema,
  string,
  struct,
  uint16,
  uuid,
} from "../schema/schema.ts";

/** AddRaftVoter (API key 80). */
export const addRaftVoterRequest = schema("AddRaftVoterRequest", "0-1", "0+", {
  clusterId: string("0+", { nullable: "0+" }),
  timeoutMs: int32("0+"),
  voterId: int32("0+"),
  voterDirectoryId: uuid("0+"),
  listeners: array("0+", {
    name: string("0+"),
    host: string("0+"),
    port: uint16("0+"),
  }),
  ackWhenCommitted: bool("1+", { default: true }),
});

export const addRaftVoterResponse = schema("AddRaftVoterResponse", "0-1", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+", ignorable: true }),
});

/** BeginQuorumEpoch (API key 53). */
export const beginQuorumEpochRequest = schema("BeginQuorumEpochRequest", "0-1", "1+", {
  clusterId: string("0+", { nullable: "0+", default: null }),
  voterId: int32("1+", { default: -1, ignorable: true }),
  topics: array("0+", {
    topicName: string("0+"),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      voterDirectoryId: uuid("1+", { ignorable: true }),
      leaderId: int32("0+"),
      leaderEpoch: int32("0+"),
    }),
  }),
  leaderEndpoints: array(
    "1+",
    {
      name: string("1+"),
      host: string("1+"),
      port: uint16("1+"),
    },
    { ignorable: true },
  ),
});

export type BeginQuorumEpochRequest = Decoded<typeof beginQuorumEpochRequest>;

export const beginQuorumEpochResponse = schema("BeginQuorumEpochResponse", "0-1", "1+", {
  errorCode: int16("0+"),
  topics: array("0+", {
    topicName: string("0+"),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      errorCode: int16("0+"),
      leaderId: int32("0+"),
      leaderEpoch: int32("0+"),
    }),
  }),
  nodeEndpoints: array(
    "1+",
    {
      nodeId: int32("1+"),
      host: string("1+"),
      port: uint16("1+"),
    },
    { tag: 0 },
  ),
});

/** DescribeQuorum (API key 55). */
export const describeQuorumRequest = schema("DescribeQuorumRequest", "0-2", "0+", {
  topics: array("0+", {
    topicName: string("0+"),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
    }),
  }),
});

export type DescribeQuorumRequest = Decoded<typeof describeQuorumRequest>;

const replicaStateFields = {
  replicaId: int32("0+"),
  replicaDirectoryId: uuid("2+"),
  logEndOffset: int64("0+"),
  lastFetchTimestamp: int64("1+", { default: -1n, ignorable: true }),
  lastCaughtUpTimestamp: int64("1+", { default: -1n, ignorable: true }),
} as const;

export const describeQuorumResponse = schema("DescribeQuorumResponse", "0-2", "0+", {
  errorCode: int16("0+"),
  errorMessage: string("2+", { nullable: "2+", ignorable: true }),
  topics: array("0+", {
    topicName: string("0+"),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      errorCode: int16("0+"),
      errorMessage: string("2+", { nullable: "2+", ignorable: true }),
      leaderId: int32("0+"),
      leaderEpoch: int32("0+"),
      highWatermark: int64("0+"),
      currentVoters: array("0+", replicaStateFields),
      observers: array("0+", replicaStateFields),
    }),
  }),
  nodes: array("2+", {
    nodeId: int32("2+"),
    listeners: array("2+", {
      name: string("2+"),
      host: string("2+"),
      port: uint16("2+"),
    }),
  }),
});

/** EndQuorumEpoch (API key 54). */
export const endQuorumEpochRequest = schema("EndQuorumEpochRequest", "0-1", "1+", {
  clusterId: string("0+", { nullable: "0+", default: null }),
  topics: array("0+", {
    topicName: string("0+"),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      leaderId: int32("0+"),
      leaderEpoch: int32("0+"),
      preferredSuccessors: array("0", "int32", { ignorable: true }),
      preferredCandidates: array(
        "1+",
        {
          candidateId: int32("1+"),
          candidateDirectoryId: uuid("1+"),
        },
        { ignorable: true },
      ),
    }),
  }),
  leaderEndpoints: array(
    "1+",
    {
      name: string("1+"),
      host: string("1+"),
      port: uint16("1+"),
    },
    { ignorable: true },
  ),
});

export type EndQuorumEpochRequest = Decoded<typeof endQuorumEpochRequest>;

export const endQuorumEpochResponse = schema("EndQuorumEpochResponse", "0-1", "1+", {
  errorCode: int16("0+"),
  topics: array("0+", {
    topicName: string("0+"),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      errorCode: int16("0+"),
      leaderId: int32("0+"),
      leaderEpoch: int32("0+"),
    }),
  }),
  nodeEndpoints: array(
    "1+",
    {
      nodeId: int32("1+"),
      host: string("1+"),
      port: uint16("1+"),
    },
    { tag: 0 },
  ),
});

/** FetchSnapshot (API key 59). */
export const fetchSnapshotRequest = schema("FetchSnapshotRequest", "0-1", "0+", {
  clusterId: string("0+", { nullable: "0+", tag: 0, default: null }),
  replicaId: int32("0+", { default: -1 }),
  maxBytes: int32("0+", { default: 2147483647 }),
  topics: array("0+", {
    name: string("0+"),
    partitions: array("0+", {
      partition: int32("0+"),
      currentLeaderEpoch: int32("0+"),
      snapshotId: struct("0+", {
        endOffset: int64("0+"),
        epoch: int32("0+"),
      }),
      position: int64("0+"),
      replicaDirectoryId: uuid("1+", { tag: 0, ignorable: true }),
    }),
  }),
});

export type FetchSnapshotRequest = Decoded<typeof fetchSnapshotRequest>;

export const fetchSnapshotResponse = schema("FetchSnapshotResponse", "0-1", "0+", {
  throttleTimeMs: int32("0+", { ignorable: true }),
  errorCode: int16("0+"),
  topics: array("0+", {
    name: string("0+"),
    partitions: array("0+", {
      index: int32("0+"),
      errorCode: int16("0+"),
      snapshotId: struct("0+", {
        endOffset: int64("0+"),
        epoch: int32("0+"),
      }),
      currentLeader: struct(
        "0+",
        {
          leaderId: int32("0+"),
          leaderEpoch: int32("0+"),
        },
        { tag: 0 },
      ),
      size: int64("0+"),
      position: int64("0+"),
      unalignedRecords: records("0+"),
    }),
  }),
  nodeEndpoints: array(
    "1+",
    {
      nodeId: int32("1+"),
      host: string("1+"),
      port: uint16("1+"),
    },
    { tag: 0 },
  ),
});

/** Fetch (API key 1). */
export const fetchRequest = schema("FetchRequest", "4-18", "12+", {
  clusterId: string("12+", { nullable: "12+", tag: 0, default: null, ignorable: true }),
  replicaId: int32("0-14", { default: -1 }),
  replicaState: struct(
    "15+",
    {
      replicaId: int32("15+", { default: -1 }),
      replicaEpoch: int64("15+", { default: -1n }),
    },
    { tag: 1 },
  ),
  maxWaitMs: int32("0+"),
  minBytes: int32("0+"),
  maxBytes: int32("3+", { default: 2147483647, ignorable: true }),
  isolationLevel: int8("4+", { ignorable: true }),
  sessionId: int32("7+", { ignorable: true }),
  sessionEpoch: int32("7+", { default: -1, ignorable: true }),
  topics: array("0+", {
    topic: string("0-12", { ignorable: true }),
    topicId: uuid("13+", { ignorable: true }),
    partitions: array("0+", {
      partition: int32("0+"),
      currentLeaderEpoch: int32("9+", { default: -1, ignorable: true }),
      fetchOffset: int64("0+"),
      lastFetchedEpoch: int32("12+", { default: -1 }),
      logStartOffset: int64("5+", { default: -1n, ignorable: true }),
      partitionMaxBytes: int32("0+"),
      replicaDirectoryId: uuid("17+", { tag: 0, ignorable: true }),
      highWatermark: int64("18+", { tag: 1, default: 9223372036854775807n, ignorable: true }),
    }),
  }),
  forgottenTopicsData: array("7+", {
    topic: string("7-12", { ignorable: true }),
    topicId: uuid("13+", { ignorable: true }),
    partitions: array("7+", "int32"),
  }),
  rackId: string("11+", { ignorable: true }),
});

export type FetchRequest = Decoded<typeof fetchRequest>;

export const fetchResponse = schema("FetchResponse", "4-18", "12+", {
  throttleTimeMs: int32("1+", { ignorable: true }),
  errorCode: int16("7+", { ignorable: true }),
  sessionId: int32("7+"),
  responses: array("0+", {
    topic: string("0-12", { ignorable: true }),
    topicId: uuid("13+", { ignorable: true }),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      errorCode: int16("0+"),
      highWatermark: int64("0+"),
      lastStableOffset: int64("4+", { default: -1n, ignorable: true }),
      logStartOffset: int64("5+", { default: -1n, ignorable: true }),
      divergingEpoch: struct(
        "12+",
        {
          epoch: int32("12+", { default: -1 }),
          endOffset: int64("12+", { default: -1n }),
        },
        { tag: 0 },
      ),
      currentLeader: struct(
        "12+",
        {
          leaderId: int32("12+", { default: -1 }),
          leaderEpoch: int32("12+", { default: -1 }),
        },
        { tag: 1 },
      ),
      snapshotId: struct(
        "12+",
        {
          endOffset: int64("0+", { default: -1n }),
          epoch: int32("0+", { default: -1 }),
        },
        { tag: 2 },
      ),
      abortedTransactions: array(
        "4+",
        {
          producerId: int64("4+"),
          firstOffset: int64("4+"),
        },
        { nullable: "4+", ignorable: true },
      ),
      preferredReadReplica: int32("11+", { default: -1 }),
      records: records("0+", { nullable: "0+" }),
    }),
  }),
  nodeEndpoints: array(
    "16+",
    {
      nodeId: int32("16+"),
      host: string("16+"),
      port: int32("16+"),
      rack: string("16+", { nullable: "16+", default: null }),
    },
    { tag: 0 },
  ),
});

export type FetchResponse = Decoded<typeof fetchResponse>;

/** RemoveRaftVoter (API key 81). */
export const removeRaftVoterRequest = schema("RemoveRaftVoterRequest", "0", "0+", {
  clusterId: string("0+", { nullable: "0+" }),
  voterId: int32("0+"),
  voterDirectoryId: uuid("0+"),
});

export const removeRaftVoterResponse = schema("RemoveRaftVoterResponse", "0", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  errorMessage: string("0+", { nullable: "0+", ignorable: true }),
});

/** UpdateRaftVoter (API key 82). */
export const updateRaftVoterRequest = schema("UpdateRaftVoterRequest", "0", "0+", {
  clusterId: string("0+", { nullable: "0+" }),
  currentLeaderEpoch: int32("0+"),
  voterId: int32("0+"),
  voterDirectoryId: uuid("0+"),
  listeners: array("0+", {
    name: string("0+"),
    host: string("0+"),
    port: uint16("0+"),
  }),
  kRaftVersionFeature: struct("0+", {
    minSupportedVersion: int16("0+"),
    maxSupportedVersion: int16("0+"),
  }),
});

export const updateRaftVoterResponse = schema("UpdateRaftVoterResponse", "0", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  currentLeader: struct(
    "0+",
    {
      leaderId: int32("0+", { default: -1 }),
      leaderEpoch: int32("0+", { default: -1 }),
      host: string("0+"),
      port: int32("0+"),
    },
    { tag: 0 },
  ),
});

/** Vote (API key 52). */
export const voteRequest = schema("VoteRequest", "0-2", "0+", {
  clusterId: string("0+", { nullable: "0+", default: null }),
  voterId: int32("1+", { default: -1, ignorable: true }),
  topics: array("0+", {
    topicName: string("0+"),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      replicaEpoch: int32("0+"),
      replicaId: int32("0+"),
      replicaDirectoryId: uuid("1+", { ignorable: true }),
      voterDirectoryId: uuid("1+", { ignorable: true }),
      lastOffsetEpoch: int32("0+"),
      lastOffset: int64("0+"),
      preVote: bool("2+"),
    }),
  }),
});

export type VoteRequest = Decoded<typeof voteRequest>;

export const voteResponse = schema("VoteResponse", "0-2", "0+", {
  errorCode: int16("0+"),
  topics: array("0+", {
    topicName: string("0+"),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      errorCode: int16("0+"),
      leaderId: int32("0+"),
      leaderEpoch: int32("0+"),
      voteGranted: bool("0+"),
    }),
  }),
  nodeEndpoints: array(
    "1+",
    {
      nodeId: int32("1+"),
      host: string("1+"),
      port: uint16("1+"),
    },
    { tag: 0 },
  ),
});

export type VoteResponse = Decoded<typeof voteResponse>;
