/** The large requests of the measured states. */

import type { RequestInit } from "../../src/protocol/apis.ts";

/** The largest CreateTopics of topics with one partition that has at most 10,000 records. */
export const MOST_TOPICS = 4990;
export const CLIENTS = 128;
export const TOPICS_OF_EACH_CLIENT = 1000;
export const DELETED_TOGETHER = 10_000;
const MOST_ACLS = 20_000;
const ACLS_OF_EACH = 5000;

export const AUTHORIZER_PROPERTIES = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
};

export const ALL_ACLS: RequestInit<"describeAcls"> = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

/** One request for each client, with topics of one partition. */
export function topicCreations(
  clients: number,
  topicsOfEach: number,
): RequestInit<"createTopics">[] {
  return Array.from({ length: clients }, (_, client) => ({
    topics: Array.from({ length: topicsOfEach }, (__, i) => ({
      name: `client-${client}-${i}`,
      numPartitions: 1,
      replicationFactor: 3,
    })),
    timeoutMs: 60_000,
  }));
}

/** Requests that create one ACL for each topic, 20,000 at most. */
export function* aclCreations(topics: number): Iterable<RequestInit<"createAcls">> {
  const count = Math.min(topics, MOST_ACLS);
  for (let first = 0; first < count; first += ACLS_OF_EACH) {
    const creations = Array.from({ length: Math.min(ACLS_OF_EACH, count - first) }, (_, i) => ({
      resourceType: 2,
      resourceName: `topic-${first + i}`,
      resourcePatternType: 3,
      principal: "User:alice",
      host: "*",
      operation: 3,
      permissionType: 3,
    }));
    yield { creations };
  }
}
