/** Routes that count brokers, topics and partitions, and that list the partitions in a state. */

import * as v from "valibot";
import { sumCounts } from "../../../src/state/table/cluster-counts.ts";
import { readVisible } from "../quorum/read-visible.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { booleanText, oneOf } from "../routing/input.ts";
import { consistencyQuery, pageOf, pageQuery } from "../routing/parameters.ts";
import { partitionJson } from "../routing/presentation.ts";
import { DESCRIBE_CLUSTER, type Route, route } from "../routing/route.ts";
import { CLUSTER_SCHEMAS } from "../schemas/cluster-schemas.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";

const getCounts = route({
  method: "GET",
  path: `${CLUSTER}/counts`,
  operationId: "getCounts",
  tag: "Cluster",
  summary: "Count brokers, topics and partitions by state",
  query: {
    ...consistencyQuery,
    allow_partial: v.optional(
      booleanText(
        "Do not wait if the controller has to read more than 250 topics. See is_partial.",
      ),
      "false",
    ),
  },
  responses: { 200: { description: "The counts.", schema: CLUSTER_SCHEMAS.KafkaClusterCounts } },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    let { counts, next } = await call.quorumClient.read({ what: "counts", after: null });
    call.request.pinReadOffset();
    while (next !== null && !call.query.allow_partial) {
      const part = await call.quorumClient.read({ what: "counts", after: next });
      counts = sumCounts(counts, part.counts, 1);
      next = part.next;
    }
    const { brokers } = await call.quorumClient.read({ what: "brokers" });
    const unfenced = brokers.filter(({ fenced }) => !fenced);
    const active = unfenced.filter(({ inControlledShutdown }) => !inControlledShutdown);
    return call.ok({
      ...call.links.singleton("KafkaClusterCounts", "counts"),
      topics: counts.topics,
      partitions: counts.partitions,
      is_partial: next !== null,
      offline_partitions: counts.offlinePartitions,
      under_replicated_partitions: counts.underReplicatedPartitions,
      non_preferred_leader_partitions: counts.imbalancedPartitions - counts.offlinePartitions,
      reassigning_partitions: counts.reassigningPartitions,
      active_brokers: active.length,
      fenced_brokers: brokers.length - unfenced.length,
      shutting_down_brokers: unfenced.length - active.length,
    });
  },
});

const MARKS = {
  offline: "leaderless",
  under_replicated: "under-replicated",
  non_preferred_leader: "imbalanced",
  reassigning: "reassigning",
  elr: "elr",
} as const;

const listByState = route({
  method: "GET",
  path: `${CLUSTER}/partitions`,
  operationId: "listPartitionsByState",
  tag: "Topics",
  summary: "List the partitions of all topics that are in a state",
  description:
    "under_replicated and non_preferred_leader exclude offline partitions. elr selects those with an ELR or a last known ELR.",
  query: {
    state: oneOf(Object.keys(MARKS) as (keyof typeof MARKS)[]),
    ...pageQuery(1000),
    ...consistencyQuery,
  },
  responses: {
    200: {
      description: "A page of partitions, ordered by topic id.",
      schema: TOPIC_SCHEMAS.KafkaPartitionList,
    },
  },
  permission: { operation: "DESCRIBE", resourceType: "TOPIC", resource: "each" },
  async handle(call) {
    const mark = MARKS[call.query.state];
    const { items, next } = await readVisible(
      call.request,
      pageOf(call.query),
      (page) => call.quorumClient.read({ what: "marked-partitions", mark, page }),
      ({ partitions }) => partitions,
    );
    const data = items.map((at) => partitionJson(call.links, at.topic, at.index, at.partition));
    return call.ok(
      call.links.list("KafkaPartitionList", [], "partitions", data, call.nextLink(next)),
    );
  },
});

export const clusterHealthRoutes: readonly Route[] = [getCounts, listByState];
