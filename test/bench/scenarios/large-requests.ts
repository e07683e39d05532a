/** The large requests of the measured states. */

import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import type { RequestInit } from "../../../src/protocol/apis.ts";

/** The largest CreateTopics of topics with one partition that has at most 10,000 records. */
export const MOST_TOPICS = 4990;
export const CLIENTS = 128;
export const TOPICS_OF_EACH_CLIENT = 1000;
export const DELETED_TOGETHER = 10_000;
export const DESCRIBED_ACLS = 20_000;
export const SEARCHED_ACLS = 100_000;
export const MOST_PRINCIPALS = 50_000;
/** The changes of each kind while one pattern has `MOST_PRINCIPALS`. */
export const SMALL_CHANGES = 100;
const ACLS_OF_EACH = 5000;

/**
 * Only the voters are super users, so the heartbeats of the anonymous brokers need an
 * authorization.
 */
export const WITH_AUTHORIZER = {
  votersLogIn: true,
  properties: {
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "super.users": "User:voter",
    "allow.everyone.if.no.acl.found": "true",
  },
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

type AclCreation = NonNullable<RequestInit<"createAcls">["creations"]>[number];

const READ_TOPIC = {
  resourceType: 2,
  resourcePatternType: 3,
  host: "*",
  operation: 3,
  permissionType: 3,
};
const ALL_OPERATIONS = 2;
const ON_CLUSTER = { ...READ_TOPIC, resourceType: 4, resourceName: "kafka-cluster" };

function* inRequests(
  count: number,
  aclOf: (index: number) => AclCreation,
): Iterable<RequestInit<"createAcls">> {
  for (let first = 0; first < count; first += ACLS_OF_EACH) {
    const length = Math.min(ACLS_OF_EACH, count - first);
    yield { creations: Array.from({ length }, (_, i) => aclOf(first + i)) };
  }
}

/**
 * Requests that create one ACL for each topic, at most `limit`. Ten ACLs have the same principal.
 */
export function aclCreations(topics: number, limit: number): Iterable<RequestInit<"createAcls">> {
  const count = Math.min(topics, limit);
  return inRequests(count, (i) => {
    return {
      ...READ_TOPIC,
      resourceName: `topic-${i}`,
      principal: `User:${i % Math.ceil(count / 10)}`,
    };
  });
}

/** Removes all ACLs of 1,000 principals of `aclCreations`, each with a filter of its own. */
export const ACL_DELETION: RequestInit<"deleteAcls"> = {
  filters: Array.from({ length: 1000 }, (_, i) => ({ ...ALL_ACLS, principalFilter: `User:${i}` })),
};

/** An ACL with which a principal may describe the cluster. */
export function clusterAcl(index: number): AclCreation {
  return { ...ON_CLUSTER, principal: `User:${index}`, operation: 8 };
}

/**
 * Requests that add an ACL on the cluster for as many principals as there are topics, 50,000 at
 * most.
 */
export function* clusterAclCreations(topics: number): Iterable<RequestInit<"createAcls">> {
  // The first ACL on the cluster ends the default permission.
  yield { creations: [{ ...ON_CLUSTER, principal: "User:ANONYMOUS", operation: ALL_OPERATIONS }] };
  yield* inRequests(Math.min(topics, MOST_PRINCIPALS), clusterAcl);
}
