/** Routes that count brokers, topics and partitions, and that list the partitions in a state. */

import * as v from "valibot";
import { SeededMap } from "../../../src/base/seeded-keys.ts";
import { DISK_PROBLEMS } from "../../../src/state/partitions/replica-problems.ts";
import { type ClusterCounts, sumCounts } from "../../../src/state/table/cluster-counts.ts";
import { notFound } from "../http/kafka-error.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { readVisible } from "../quorum/read-visible.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { booleanText, oneOf } from "../routing/input.ts";
import { brokerId, consistencyQuery, pageOf, pageQuery } from "../routing/parameters.ts";
import { partitionJson } from "../routing/presentation.ts";
import { DESCRIBE_CLUSTER, type Route, route, UNKNOWN_BROKER } from "../routing/route.ts";
import { CLUSTER_SCHEMAS } from "../schemas/cluster-schemas.ts";
import { RESTART_SCHEMAS } from "../schemas/restart-schemas.ts";
import { TOPIC_SCHEMAS } from "../schemas/topic-schemas.ts";

const getCounts = route({
  method: "GET",
  path: `${CLUSTER}/counts`,
  operationId: "getCounts",
  client: "cluster.counts",
  tag: "Cluster",
  summary: "Count brokers, topics and partitions by state",
  query: {
    ...consistencyQuery,
    allow_partial: v.optional(
      booleanText(
        "Accept lower bounds instead of waiting, if the controller would have to read more " +
          "than 250 topics. See is_partial.",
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
      ...(await countByMinIsr(call.quorumClient, counts, call.query.allow_partial)),
      non_preferred_leader_partitions: counts.imbalancedPartitions - counts.offlinePartitions,
      reassigning_partitions: counts.reassigningPartitions,
      active_brokers: active.length,
      fenced_brokers: brokers.length - unfenced.length,
      shutting_down_brokers: unfenced.length - active.length,
    });
  },
});

async function countByMinIsr(
  quorumClient: QuorumClient,
  marked: ClusterCounts,
  allowsPartial: boolean,
) {
  const sums = { at_min_isr_partitions: 0, under_min_isr_partitions: 0 };
  if (marked.underReplicatedPartitions + marked.reassigningPartitions === 0) return sums;
  for await (const { counts, next } of quorumClient.survey({
    what: "min-isr-counts",
    from: null,
  })) {
    if (next !== null && allowsPartial)
      return { at_min_isr_partitions: null, under_min_isr_partitions: null };
    sums.at_min_isr_partitions += counts["at-min-isr"];
    sums.under_min_isr_partitions += counts["under-min-isr"];
  }
  return sums;
}

const NO_REPLICAS = {
  replicas: 0,
  leaders: 0,
  preferred_leaders: 0,
  out_of_sync_replicas: 0,
  copying_replicas: 0,
};
type BrokerCounts = v.InferOutput<typeof RESTART_SCHEMAS.KafkaReplicaCounts>["brokers"][number];

const getReplicaCounts = route({
  method: "GET",
  path: `${CLUSTER}/replica-counts`,
  operationId: "getReplicaCounts",
  client: "brokers.countReplicas",
  tag: "Brokers",
  summary: "Count the replicas and leaderships of brokers",
  description: "This reads every partition. Pass broker_id to read only one broker's partitions.",
  query: { broker_id: v.optional(brokerId), ...consistencyQuery },
  responses: { 200: { description: "The counts.", schema: RESTART_SCHEMAS.KafkaReplicaCounts } },
  errors: UNKNOWN_BROKER,
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { broker_id: id = null } = call.query;
    const brokers = (await call.quorumClient.read({ what: "brokers" })).brokers
      .filter((broker) => id === null || broker.brokerId === id)
      .map(
        (broker): BrokerCounts => ({
          broker_id: broker.brokerId,
          rack: broker.rack,
          ...NO_REPLICAS,
        }),
      );
    if (id !== null && brokers.length === 0) throw notFound(`Broker ${id} cannot be found.`);
    const byId = new SeededMap(brokers.map((broker) => [broker.broker_id, broker] as const));
    let rackViolations = 0;
    const parts = call.quorumClient.survey({ what: "replica-counts", brokerId: id, from: null });
    for await (const part of parts) {
      rackViolations += part.rackViolations;
      for (const counts of part.brokers) {
        const sums = byId.get(counts.brokerId);
        if (sums === undefined) continue;
        sums.replicas += counts.replicas;
        sums.leaders += counts.leaders;
        sums.preferred_leaders += counts.preferredLeaders;
        sums.out_of_sync_replicas += counts.outOfSyncReplicas;
        sums.copying_replicas += counts.copyingReplicas;
        for (const problem of counts.diskProblems ? DISK_PROBLEMS : []) {
          sums.disk_problems ??= { failed: 0, missing: 0, emptied: 0 };
          sums.disk_problems[problem] += counts.diskProblems?.[problem] ?? 0;
        }
      }
    }
    return call.ok({
      ...call.links.singleton("KafkaReplicaCounts", "replica-counts"),
      brokers,
      rack_violations: rackViolations,
    });
  },
});

const MARKS = {
  offline: "leaderless",
  under_min_isr: "under-min-isr",
  at_min_isr: "at-min-isr",
  under_replicated: "under-replicated",
  non_preferred_leader: "imbalanced",
  reassigning: "reassigning",
  elr: "elr",
} as const;

const listByState = route({
  method: "GET",
  path: `${CLUSTER}/partitions`,
  operationId: "listPartitionsByState",
  client: "partitions.listByState",
  tag: "Topics",
  summary: "List partitions by state, across all topics",
  description:
    "Finds partitions that need attention. The states under_min_isr, at_min_isr, " +
    "under_replicated and non_preferred_leader exclude offline partitions, and at_min_isr " +
    "also excludes fully replicated partitions. The state elr selects partitions with " +
    "eligible leader replicas (ELR) or a last known ELR.",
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

export const clusterHealthRoutes: readonly Route[] = [getCounts, getReplicaCounts, listByState];
