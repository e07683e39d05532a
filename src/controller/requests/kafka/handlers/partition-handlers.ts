/** Handlers for partition reassignments and leader elections. */

import { decideAlterPartitionReassignments } from "../../../../state/partitions/decide-alter-partition-reassignments.ts";
import { decideElectLeaders } from "../../../../state/partitions/decide-elect-leaders.ts";
import { listPartitionReassignments } from "../../../../state/partitions/list-partition-reassignments.ts";
import { topic } from "../../dispatch/resource-names.ts";
import type { Declarations } from "./declaration.ts";
import { leaderRead, mutation } from "./handler.ts";

export const PARTITION_APIS = {
  alterPartitionReassignments: {
    permission: "ALTER",
    lane: "client",
    resources: ({ topics }) => topics.map(({ name }) => topic(name)),
    batch: {
      recordTypes: ["partitionChange"],
      results: ({ responses }) => responses?.flatMap(({ partitions = [] }) => partitions),
    },
    errorBody: ({ topics }, error) => ({
      ...error,
      responses: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...error })),
      })),
    }),
    handle: mutation((view, request, context, scope) =>
      scope.policies.enforcing(view, context, (policies) =>
        decideAlterPartitionReassignments(request, view, {
          policies,
          mayHold: !scope.apachePeers.isMixed,
        }),
      ),
    ),
  },
  listPartitionReassignments: {
    permission: "DESCRIBE",
    lane: "read",
    errorBody: ({ topics }, error) => ({
      ...error,
      topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
      })),
    }),
    handle: leaderRead((view, request) => listPartitionReassignments(request, view)),
  },
  electLeaders: {
    permission: "ALTER",
    lane: "client",
    resources: ({ topicPartitions }) =>
      topicPartitions?.map((one) => topic(one.topic)) ?? ["Topic:any"],
    batch: {
      recordTypes: ["partitionChange"],
      results: ({ replicaElectionResults }) =>
        replicaElectionResults?.flatMap(({ partitionResult = [] }) => partitionResult),
    },
    errorBody: ({ topicPartitions }, error, version) => ({
      ...(version >= 1 ? { errorCode: error.errorCode } : {}),
      replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, ...error })),
      })),
    }),
    handle: mutation((view, request, { version }) =>
      decideElectLeaders(request, view, { version }),
    ),
  },
} satisfies Declarations;
