/** Requests with too many entries are refused before they cost time or memory. */

import { expect, it } from "vitest";
import { Cluster } from "../../../../harness/controller/cluster.ts";
import { LargeCluster } from "../../../../harness/controller/large-cluster.ts";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { isTooLarge } from "../../../../src/controller/kafka/request-size.ts";
import type { ApiName, RequestInit } from "../../../../src/protocol/apis.ts";

const TOO_MANY = 100_001;

function many<T>(length: number, make: (name: string, i: number) => T): T[] {
  return Array.from({ length }, (_, i) => make(i.toString(36), i));
}

type Request = { readonly [N in ApiName]: readonly [N, RequestInit<N>] }[ApiName];

const FILTER = { patternTypeFilter: 3, principalFilter: null, hostFilter: null };
const ANYTHING = { operation: 1, permissionType: 1 };
const ENTRY = { principal: "U:a", host: "*", operation: 3, permissionType: 3 };

const REQUESTS: readonly Request[] = [
  ["createTopics", { topics: many(TOO_MANY, (name) => ({ name })) }],
  ["deleteTopics", { topics: many(TOO_MANY, (name) => ({ name })) }],
  ["createPartitions", { topics: many(TOO_MANY, (name) => ({ name, count: 9 })) }],
  [
    "alterConfigs",
    { resources: many(TOO_MANY, (resourceName) => ({ resourceType: 2, resourceName })) },
  ],
  [
    "incrementalAlterConfigs",
    { resources: many(TOO_MANY, (resourceName) => ({ resourceType: 32, resourceName })) },
  ],
  [
    "describeConfigs",
    { resources: many(TOO_MANY, () => ({ resourceType: 2, resourceName: "topic-00000" })) },
  ],
  [
    "createAcls",
    {
      creations: many(TOO_MANY, (resourceName) => {
        return { resourceType: 2, resourceName, resourcePatternType: 3, ...ENTRY };
      }),
    },
  ],
  [
    "deleteAcls",
    {
      filters: many(TOO_MANY, (resourceNameFilter) => {
        return { resourceTypeFilter: 2, resourceNameFilter, ...FILTER, ...ANYTHING };
      }),
    },
  ],
  [
    "electLeaders",
    {
      electionType: 0,
      topicPartitions: many(TOO_MANY, (topic) => ({ topic, partitions: [0] })),
    },
  ],
  [
    "alterPartitionReassignments",
    {
      topics: [
        {
          name: "topic-00000",
          partitions: many(TOO_MANY, (_, partitionIndex) => ({
            partitionIndex,
            replicas: [1],
          })),
        },
      ],
    },
  ],
  [
    "listPartitionReassignments",
    { topics: [{ name: "topic-00000", partitionIndexes: many(TOO_MANY, (_, i) => i) }] },
  ],
];

it("a request with 100,001 entries is refused before any of them is processed", () => {
  const cluster = new LargeCluster({ brokers: 3 });
  cluster.create(1, 1);
  for (const [api, body] of REQUESTS) {
    let response: object = {};
    const cost = cluster.measure(() => {
      response = cluster.call(api, body as never);
    });
    expect([api, cost.batches, cost.statements < 10]).toEqual([api, [], true]);
    const code = /"errorCode":(\d+)/.exec(JSON.stringify(response).slice(0, 1000))?.[1];
    expect([api, Number(code)]).toEqual([api, ErrorCode.POLICY_VIOLATION]);
  }
});

it("requests are limited to 20,000 entries, and DescribeConfigs to 2,000", () => {
  const resources = (length: number) => {
    return {
      resources: many(length, (resourceName) => ({ resourceType: 2, resourceName, configs: [] })),
    };
  };
  expect(isTooLarge("incrementalAlterConfigs", resources(20_000))).toBe(false);
  expect(isTooLarge("incrementalAlterConfigs", resources(20_001))).toBe(true);
  expect(isTooLarge("describeConfigs", resources(2000))).toBe(false);
  expect(isTooLarge("describeConfigs", resources(2001))).toBe(true);
  const partitions = (length: number) => ({
    topicPartitions: [{ partitions: many(length, () => 0) }],
  });
  expect(isTooLarge("electLeaders", partitions(99_999))).toBe(false);
  expect(isTooLarge("electLeaders", partitions(100_000))).toBe(true);
});

it("the number of entries in AlterPartition is not limited", () => {
  expect(isTooLarge("alterPartition", { topics: many(100_001, () => ({ partitions: [] })) })).toBe(
    false,
  );
});

it("a request with too many elements to decode closes the connection", () => {
  const cluster = new Cluster({ seed: 5, controllers: 1 });
  cluster.format();
  const stream = cluster.connect(1);
  stream.post("electLeaders", {
    electionType: 0,
    topicPartitions: [{ topic: "t", partitions: many(250_000, () => 0) }],
  });
  expect(stream.closeReason).toBe("250000 elements, but only 249999 are allowed");
});
