/** Reads of the cluster, its brokers and its topics. */

import * as v from "valibot";
import { countSteps, mapSteps, type Steps } from "../../../../base/steps.ts";
import {
  flag,
  int32,
  integer,
  MAX_CALL_ITEMS,
  natural,
  shortText,
} from "../../../../limits/call-input.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import { isLostOffset } from "../../../../protocol/log-gap.ts";
import { heartbeatWait } from "../../../../state/brokers/heartbeat-wait.ts";
import { clusterMinIsr } from "../../../../state/features/cluster-min-isr.ts";
import { SUPPORTED_FEATURES } from "../../../../state/features/features.ts";
import type { MetadataView, TopicState } from "../../../../state/model/metadata-view.ts";
import { MinIsr } from "../../../../state/partitions/min-isr.ts";
import { PAGE } from "../../../call-data/api.ts";
import type {
  ClusterResult,
  DescribedPartition,
  ListedTopic,
} from "../../../call-data/read-result.ts";
import {
  clusterOperations,
  onCluster,
  onTopic,
  TOPIC_OPERATIONS,
  topicOperations,
} from "../../authorization/authorization.ts";
import { etagOf, topicEtag } from "./etag.ts";
import { metadataRead, type ReadContext, topicVisibility } from "./read-entry.ts";
import { describePartition } from "./read-lists.ts";
import { checkedPerTopic, describeCluster } from "./read-permissions.ts";
import { type TopicPage, withReplicationFactors } from "./replication-factors.ts";
import { visibleTopics } from "./visible-topics.ts";

interface TopicResult {
  readonly topic: TopicState | null;
  /** In index order. */
  readonly partitions: readonly DescribedPartition[];
  readonly more: boolean;
  /** The number of replicas of partition 0. */
  readonly replicationFactor: number;
  readonly etag: string;
}

export const clusterReads = {
  cluster: metadataRead({
    input: {},
    permission: describeCluster,
    isBatched: true,
    run: (view, _, context) => readCluster(view, context),
  }),
  /** `supported` are the features of this controller, in name order. */
  features: metadataRead({
    input: {},
    permission: describeCluster,
    run: (view, _, context) => ({
      finalized: finalizedFeatures(view, context),
      supported: SUPPORTED_FEATURES,
      /** Null while the metadata has no cluster-wide min.insync.replicas. */
      minIsr: clusterMinIsr(view),
    }),
  }),
  quorum: metadataRead({
    input: {},
    permission: describeCluster,
    run: (_view, _, context) => ({ quorum: context.quorum() }),
  }),
  controllers: metadataRead({
    input: {},
    permission: describeCluster,
    run: (view) => ({ controllers: view.controllers() }),
  }),
  brokers: metadataRead({
    input: {},
    permission: describeCluster,
    isBatched: true,
    isCached: true,
    run: (view) => ({ brokers: view.brokers() }),
  }),
  broker: metadataRead({
    input: { brokerId: int32 },
    permission: describeCluster,
    isBatched: true,
    isCached: true,
    run: (view, { brokerId }) => ({ broker: view.broker(brokerId) }),
  }),
  /**
   * What the active controller knows about each broker's session, by broker ID. `agesMs` is the
   * time since the last heartbeat, or null without a session. `offsets` has the metadata offsets
   * that brokers have reported.
   */
  heartbeats: metadataRead({
    input: {},
    permission: describeCluster,
    run(view, _, { sessions, detector, nowMs }) {
      const ages = view.brokers().map((broker) => {
        const ageMs = sessions?.sinceContactMs(broker, nowMs) ?? null;
        // A heartbeat can arrive while the read waits for its barrier.
        return [broker.brokerId, ageMs === null ? null : Math.max(Math.round(ageMs), 0)] as const;
      });
      const offsets = view
        .brokers()
        .map((broker) => [broker.brokerId, sessions?.metadataOffset(broker) ?? -1] as const)
        .filter(([, offset]) => offset >= 0);
      const checks = view
        .brokers()
        .map((broker) => [broker.brokerId, detector?.canCheck(broker) ?? null] as const);
      const slow = view.brokers().flatMap((broker) => {
        const intervalMs = detector?.slowIntervalMs(broker, nowMs) ?? null;
        return intervalMs === null ? [] : [[broker.brokerId, Math.round(intervalMs)] as const];
      });
      const held = view.brokers().filter((broker) => detector?.isHeld(broker, nowMs));
      return {
        agesMs: Object.fromEntries(ages),
        offsets: Object.fromEntries(offsets),
        canCheck: Object.fromEntries(checks),
        slowIntervalsMs: Object.fromEntries(slow),
        heldIds: held.map(({ brokerId }) => brokerId),
      };
    },
  }),
  /**
   * Lets the gateway explain a response to a broker. It needs CLUSTER_ACTION rather than DESCRIBE,
   * which a broker may lack.
   */
  "broker-session": metadataRead({
    input: {
      brokerId: int32,
      metadataOffset: integer(-1),
      /** A broker epoch that was refused, for `isEpochLost`. */
      staleEpoch: v.optional(integer(0)),
    },
    permission: () => onCluster(AclOperation.CLUSTER_ACTION),
    run(view, { brokerId, metadataOffset, staleEpoch = -1 }, { sessions }) {
      const broker = view.broker(brokerId);
      const wait =
        broker && sessions ? heartbeatWait(view, sessions, broker, metadataOffset) : null;
      // A broker epoch is an offset of the log.
      const isEpochLost =
        staleEpoch > (broker?.epoch ?? -1) && isLostOffset(view.logGaps(), staleEpoch);
      return { broker, wait, isEpochLost };
    },
  }),
  topics: metadataRead({
    input: {
      page: PAGE,
      prefix: v.optional(shortText),
      /** Reads every partition, for `replicationFactors`. */
      includesFactors: flag,
      /** Adds `authorizedOperations` to each topic. */
      includesOperations: flag,
    },
    permission: checkedPerTopic,
    isBatched: true,
    isCached: true,
    *run(view, { page, prefix, includesFactors, includesOperations }, context) {
      const visibility = yield* topicVisibility(context, AclOperation.DESCRIBE);
      const { items, shown, next } = yield* visibleTopics(view, page, visibility, prefix);
      const listed = yield* mapSteps(items, (topic) => ({
        ...topic,
        replicationFactor: view.replicationFactor(topic.topicId),
      }));
      const topics = includesOperations === true ? yield* withOperations(listed, context) : listed;
      const result: TopicPage = { topics, shown, next };
      return includesFactors === true ? yield* withReplicationFactors(view, result) : result;
    },
  }),
  /** Bit n of `authorizedOperations` stands for operation n (KIP-430). */
  topic: metadataRead({
    input: {
      name: shortText,
      /** A range of partition indexes; all partitions when absent. */
      partitions: v.optional(v.object({ from: natural, limit: integer(0, MAX_CALL_ITEMS) })),
    },
    permission: ({ name }) => onTopic(AclOperation.DESCRIBE, name),
    isBatched: true,
    isCached: true,
    *run(view, { name, partitions }, { caller }) {
      const topic = yield* readTopic(view, name, partitions);
      return { ...topic, authorizedOperations: topicOperations(caller, name) };
    },
  }),
};

function* withOperations(
  topics: readonly ListedTopic[],
  { caller }: ReadContext,
): Steps<ListedTopic[]> {
  const described: ListedTopic[] = [];
  for (const topic of topics) {
    described.push({ ...topic, authorizedOperations: topicOperations(caller, topic.name) });
    yield* countSteps(TOPIC_OPERATIONS.length);
  }
  return described;
}

export function readCluster(
  view: MetadataView,
  context: Pick<ReadContext, "clusterId" | "leaderId" | "kraftVersion" | "caller">,
): Omit<ClusterResult, "what"> {
  return {
    clusterId: context.clusterId,
    controllerId: context.leaderId,
    metadataVersion: view.metadataVersion(),
    features: finalizedFeatures(view, context),
    authorizedOperations: clusterOperations(context.caller),
  };
}

function finalizedFeatures(
  view: MetadataView,
  { kraftVersion }: Pick<ReadContext, "kraftVersion">,
): Readonly<Record<string, number>> {
  return { ...Object.fromEntries(view.features()), "kraft.version": kraftVersion };
}

function* readTopic(
  view: MetadataView,
  name: string,
  range?: { from: number; limit: number },
): Steps<TopicResult> {
  const topic = view.topicByName(name);
  if (topic === null) {
    return { topic, partitions: [], more: false, replicationFactor: 0, etag: etagOf(null) };
  }
  const from = range?.from ?? 0;
  const end = Math.min(from + (range?.limit ?? topic.partitionCount), topic.partitionCount);
  const partitions: DescribedPartition[] = [];
  const minIsr = new MinIsr(view);
  for (let index = from; index < end; index++) {
    const partition = view.partition(topic.topicId, index);
    if (partition !== null)
      partitions.push(describePartition(view, minIsr, { topicId: topic.topicId, partition }));
    if (index + 1 < end) yield;
  }
  const replicationFactor = view.replicationFactor(topic.topicId);
  return {
    topic,
    partitions,
    more: end < topic.partitionCount,
    replicationFactor,
    etag: topicEtag(topic, replicationFactor),
  };
}
