/** One record of each type that only Quorate has, with every field set. */

import type { ExtensionRecord } from "../../src/protocol/extension-record.ts";

const PARTITION = { topicId: "TopicAAAAAAAAAAAAAAAAA", partitionIndex: 1 };

export const OWN_RECORDS_OF_EACH_TYPE: readonly ExtensionRecord[] = [
  {
    type: "accessToken",
    version: 0,
    data: {
      tokenId: "AbCdEfGhIjK_",
      principal: "User:alice",
      secretHash: new Uint8Array(32).fill(1),
      description: "für die Sicherung",
      createdTimestamp: 1_700_000_000_000n,
      expirationTimestamp: 1_800_000_000_000n,
      previousSecretHash: new Uint8Array(32).fill(2),
      previousExpirationTimestamp: 1_700_000_600_000n,
    },
  },
  {
    type: "operation",
    version: 0,
    data: {
      operationId: "OperationAAAAAAAAAAAAA",
      requestId: "ExtensionAAAAAAAAAAAAA",
      kind: "decommission",
      description: "the decommission of broker 3",
      brokerIds: [3],
      topicId: PARTITION.topicId,
      replicationFactor: 2,
      topics: ["orders"],
      excludeTopics: ["logs"],
      toBrokerIds: [1],
      acceptedRisks: ["outage"],
      targetPages: 1,
      awaitsTargets: true,
      principal: "User:alice",
      startedMs: 1_700_000_000_000,
      endedMs: -1,
      state: "paused",
      pauseReason: "User:alice has paused the operation.",
      epoch: 7,
      rateBytesPerSecond: 2 ** 40,
      maxMovesPerBroker: 5,
      destinationIds: [1, 2],
      leavingBrokerIds: [3],
      finishedMoves: 4,
      waitingMoves: 1,
      moves: [{ ...PARTITION, from: [3], to: [1], isLastStep: true, startedMs: 1_700_000_001_000 }],
      throttledTopics: [
        { topicId: PARTITION.topicId, isLeader: true, entries: ["1:3"], wasSet: true },
      ],
      throttledBrokers: [{ brokerId: 3, isLeader: true, value: "1099511627776", previous: "1000" }],
      blockedCount: 1,
      blockers: [{ ...PARTITION, reason: "Broker 2 is fenced." }],
    },
  },
  {
    type: "operationTargets",
    version: 0,
    data: { page: 1, targets: [{ ...PARTITION, replicas: [1, 2] }] },
  },
  { type: "brokerMaintenance", version: 0, data: { brokerId: 1, state: "drained", holder: "h" } },
  {
    type: "topicPolicy",
    version: 0,
    data: {
      name: "production",
      patternType: "PREFIXED",
      pattern: "prod.",
      action: "block",
      deletionProtection: true,
      bounds: [
        { name: "partitions", min: null, max: "50", allowed: [] },
        { name: "cleanup.policy", min: null, max: null, allowed: ["compact", "delete"] },
      ],
      namePrefixes: ["prod.a"],
    },
  },
  { type: "removeTopicPolicy", version: 0, data: { name: "another" } },
  {
    type: "topicExemption",
    version: 0,
    data: { topicId: PARTITION.topicId, expirationMs: 1_700_000_060_000 },
  },
  {
    type: "logGap",
    version: 0,
    data: { sourceEndOffset: 50n, sourceEpoch: 2, endOffset: 2n ** 40n },
  },
  {
    type: "keptProperties",
    version: 0,
    data: { properties: [{ name: "delete.topic.enable", value: "false" }], removalTimestamp: 1n },
  },
  { type: "removeAccessToken", version: 0, data: { tokenId: "AbCdEfGhIjK_" } },
  {
    type: "rememberedAnswer",
    version: 0,
    data: {
      principal: "User:alice",
      key: "a key",
      fingerprint: new Uint8Array(32).fill(3),
      offset: 0n,
      epoch: 0,
      apiKey: 19,
      apiVersion: 7,
      answer: Uint8Array.of(0, 1, 2, 255),
      expirationTimestamp: 1_700_000_060_000n,
    },
  },
  {
    type: "forgetAnswers",
    version: 0,
    data: { throughTimestamp: 1_700_000_060_000n, maxAnswers: 1000 },
  },
];
