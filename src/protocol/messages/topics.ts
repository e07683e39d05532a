/**
 * The messages about topics and partitions, as Apache Kafka defines them:
 * https://kafka.apache.org/protocol
 */

import { array, bool, int8, int16, int32, int64, schema, string, uuid } from "../schema/schema.ts";

/** AlterPartitionReassignments (API key 45). */
export const alterPartitionReassignmentsRequest = schema(
  "AlterPartitionReassignmentsRequest",
  "0-1",
  "0+",
  {
    timeoutMs: int32("0+", { default: 60000 }),
    allowReplicationFactorChange: bool("1+", { default: true }),
    topics: array("0+", {
      name: string("0+"),
      partitions: array("0+", {
        partitionIndex: int32("0+"),
        replicas: array("0+", "int32", { nullable: "0+", default: null }),
      }),
    }),
  },
);

export const alterPartitionReassignmentsResponse = schema(
  "AlterPartitionReassignmentsResponse",
  "0-1",
  "0+",
  {
    throttleTimeMs: int32("0+"),
    allowReplicationFactorChange: bool("1+", { default: true, ignorable: true }),
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+" }),
    responses: array("0+", {
      name: string("0+"),
      partitions: array("0+", {
        partitionIndex: int32("0+"),
        errorCode: int16("0+"),
        errorMessage: string("0+", { nullable: "0+" }),
      }),
    }),
  },
);

/** AlterPartition (API key 56). */
export const alterPartitionRequest = schema("AlterPartitionRequest", "2-3", "0+", {
  brokerId: int32("0+"),
  brokerEpoch: int64("0+", { default: -1n }),
  topics: array("0+", {
    topicId: uuid("2+", { ignorable: true }),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      leaderEpoch: int32("0+"),
      newIsr: array("0-2", "int32"),
      newIsrWithEpochs: array("3+", {
        brokerId: int32("3+"),
        brokerEpoch: int64("3+", { default: -1n }),
      }),
      leaderRecoveryState: int8("1+"),
      partitionEpoch: int32("0+"),
    }),
  }),
});

export const alterPartitionResponse = schema("AlterPartitionResponse", "2-3", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  topics: array("0+", {
    topicId: uuid("2+", { ignorable: true }),
    partitions: array("0+", {
      partitionIndex: int32("0+"),
      errorCode: int16("0+"),
      leaderId: int32("0+"),
      leaderEpoch: int32("0+"),
      isr: array("0+", "int32"),
      leaderRecoveryState: int8("1+", { ignorable: true }),
      partitionEpoch: int32("0+"),
    }),
  }),
});

/** AssignReplicasToDirs (API key 73). */
export const assignReplicasToDirsRequest = schema("AssignReplicasToDirsRequest", "0", "0+", {
  brokerId: int32("0+"),
  brokerEpoch: int64("0+", { default: -1n }),
  directories: array("0+", {
    id: uuid("0+"),
    topics: array("0+", {
      topicId: uuid("0+"),
      partitions: array("0+", {
        partitionIndex: int32("0+"),
      }),
    }),
  }),
});

export const assignReplicasToDirsResponse = schema("AssignReplicasToDirsResponse", "0", "0+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("0+"),
  directories: array("0+", {
    id: uuid("0+"),
    topics: array("0+", {
      topicId: uuid("0+"),
      partitions: array("0+", {
        partitionIndex: int32("0+"),
        errorCode: int16("0+"),
      }),
    }),
  }),
});

/** CreatePartitions (API key 37). */
export const createPartitionsRequest = schema("CreatePartitionsRequest", "0-3", "2+", {
  topics: array("0+", {
    name: string("0+"),
    count: int32("0+"),
    assignments: array(
      "0+",
      {
        brokerIds: array("0+", "int32"),
      },
      { nullable: "0+" },
    ),
  }),
  timeoutMs: int32("0+"),
  validateOnly: bool("0+"),
});

export const createPartitionsResponse = schema("CreatePartitionsResponse", "0-3", "2+", {
  throttleTimeMs: int32("0+"),
  results: array("0+", {
    name: string("0+"),
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+", default: null }),
  }),
});

/** CreateTopics (API key 19). */
export const createTopicsRequest = schema("CreateTopicsRequest", "2-7", "5+", {
  topics: array("0+", {
    name: string("0+"),
    numPartitions: int32("0+"),
    replicationFactor: int16("0+"),
    assignments: array("0+", {
      partitionIndex: int32("0+"),
      brokerIds: array("0+", "int32"),
    }),
    configs: array("0+", {
      name: string("0+"),
      value: string("0+", { nullable: "0+" }),
    }),
  }),
  timeoutMs: int32("0+", { default: 60000 }),
  validateOnly: bool("1+"),
});

export const createTopicsResponse = schema("CreateTopicsResponse", "2-7", "5+", {
  throttleTimeMs: int32("2+", { ignorable: true }),
  topics: array("0+", {
    name: string("0+"),
    topicId: uuid("7+", { ignorable: true }),
    errorCode: int16("0+"),
    errorMessage: string("1+", { nullable: "0+", ignorable: true }),
    topicConfigErrorCode: int16("5+", { tag: 0, ignorable: true }),
    numPartitions: int32("5+", { default: -1, ignorable: true }),
    replicationFactor: int16("5+", { default: -1, ignorable: true }),
    configs: array(
      "5+",
      {
        name: string("5+"),
        value: string("5+", { nullable: "5+" }),
        readOnly: bool("5+"),
        configSource: int8("5+", { default: -1, ignorable: true }),
        isSensitive: bool("5+"),
      },
      { nullable: "5+", ignorable: true },
    ),
  }),
});

/** DeleteTopics (API key 20). */
export const deleteTopicsRequest = schema("DeleteTopicsRequest", "1-6", "4+", {
  topics: array("6+", {
    name: string("6+", { nullable: "6+", default: null }),
    topicId: uuid("6+"),
  }),
  topicNames: array("0-5", "string", { ignorable: true }),
  timeoutMs: int32("0+"),
});

export const deleteTopicsResponse = schema("DeleteTopicsResponse", "1-6", "4+", {
  throttleTimeMs: int32("1+", { ignorable: true }),
  responses: array("0+", {
    name: string("0+", { nullable: "6+" }),
    topicId: uuid("6+", { ignorable: true }),
    errorCode: int16("0+"),
    errorMessage: string("5+", { nullable: "5+", default: null, ignorable: true }),
  }),
});

/** ElectLeaders (API key 43). */
export const electLeadersRequest = schema("ElectLeadersRequest", "0-2", "2+", {
  electionType: int8("1+"),
  topicPartitions: array(
    "0+",
    {
      topic: string("0+"),
      partitions: array("0+", "int32"),
    },
    { nullable: "0+" },
  ),
  timeoutMs: int32("0+", { default: 60000 }),
});

export const electLeadersResponse = schema("ElectLeadersResponse", "0-2", "2+", {
  throttleTimeMs: int32("0+"),
  errorCode: int16("1+"),
  replicaElectionResults: array("0+", {
    topic: string("0+"),
    partitionResult: array("0+", {
      partitionId: int32("0+"),
      errorCode: int16("0+"),
      errorMessage: string("0+", { nullable: "0+" }),
    }),
  }),
});

/** ListPartitionReassignments (API key 46). */
export const listPartitionReassignmentsRequest = schema(
  "ListPartitionReassignmentsRequest",
  "0",
  "0+",
  {
    timeoutMs: int32("0+", { default: 60000 }),
    topics: array(
      "0+",
      {
        name: string("0+"),
        partitionIndexes: array("0+", "int32"),
      },
      { nullable: "0+", default: null },
    ),
  },
);

export const listPartitionReassignmentsResponse = schema(
  "ListPartitionReassignmentsResponse",
  "0",
  "0+",
  {
    throttleTimeMs: int32("0+"),
    errorCode: int16("0+"),
    errorMessage: string("0+", { nullable: "0+" }),
    topics: array("0+", {
      name: string("0+"),
      partitions: array("0+", {
        partitionIndex: int32("0+"),
        replicas: array("0+", "int32"),
        addingReplicas: array("0+", "int32"),
        removingReplicas: array("0+", "int32"),
      }),
    }),
  },
);
