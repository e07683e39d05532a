/** Executes metadata reads of the gateway on a view of the committed state. */

import { mapSteps, type Steps } from "../../base/steps.ts";
import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import type { BrokerSessions } from "../../state/brokers/broker-sessions.ts";
import { SUPPORTED_FEATURES } from "../../state/features/features.ts";
import type { MetadataView, PartitionState } from "../../state/model/metadata-view.ts";
import { describeOperation } from "../../state/operations/operation-status.ts";
import { MinIsr } from "../../state/partitions/min-isr.ts";
import type { ClusterCounts } from "../../state/table/cluster-counts.ts";
import type { MetadataRead, PastRead, ReadOf } from "../api/api.ts";
import type { QuorumDescription, ReadResult } from "../api/read-result.ts";
import type { AllowedNames } from "../authorization/allowed-names.ts";
import {
  clusterOperations,
  onCluster,
  onTopic,
  topicOperations,
} from "../authorization/authorization.ts";
import type { Caller } from "../authorization/caller.ts";
import { etagOf, topicEtag } from "./etag.ts";
import type { PlanCache } from "./plan-cache.ts";
import { readAccessToken, readAccessTokens } from "./read-access-tokens.ts";
import {
  readAllBrokerConfigs,
  readAllTopicConfigs,
  readConfigResources,
  readConfigs,
} from "./read-configs.ts";
import { readCounts } from "./read-counts.ts";
import { readImage } from "./read-image.ts";
import {
  describePartition,
  readAcls,
  readMarkedPartitions,
  readQuotas,
  readReassignments,
  readReplicasOfBroker,
  readScramCredentials,
} from "./read-lists.ts";
import { readPlan, visibleOperation } from "./read-operations.ts";
import { readAbsentBrokers, readSurvey } from "./read-surveys.ts";
import { withReplicationFactors } from "./replication-factors.ts";
import { type TopicVisibility, visibleTopics } from "./visible-topics.ts";

const { DESCRIBE, DESCRIBE_CONFIGS } = AclOperation;

interface ReadContext {
  readonly clusterId: string;
  readonly leaderId: number;
  /** The finalized kraft.version, which the log holds as a control record. */
  readonly kraftVersion: number;
  readonly authorizerEnabled: boolean;
  readonly nowMs: number;
  /** The time of the quorum, by which tokens expire. */
  readonly timeMs: number;
  /** Lists omit the items that the caller may not see. */
  readonly caller: Caller;
  readonly allowedNames: AllowedNames;
  readonly plans: PlanCache;
  /** Undefined unless this controller is active. */
  readonly sessions:
    | Pick<BrokerSessions, "isOverdue" | "maxHeartbeatAgeMs" | "sinceContactMs">
    | undefined;
  quorum(): QuorumDescription;
  /** The counts at the offset of the read; null when they have to be counted. */
  counts(): ClusterCounts | null;
}

/** Throws an InvalidPositionError for an invalid position of a page. */
export function* readMetadata(
  read: Exclude<MetadataRead, PastRead>,
  view: MetadataView,
  context: ReadContext,
): Steps<ReadResult> {
  const { caller } = context;
  switch (read.what) {
    case "cluster":
      return readCluster(view, context);
    case "features":
      return readFeatures(view, context);
    case "brokers":
      return { what: "brokers", brokers: view.brokers() };
    case "broker":
      return { what: "broker", broker: view.broker(read.brokerId) };
    case "heartbeats":
      return readHeartbeats(view, context);
    case "counts":
      return yield* readCounts(view, read.after, context.counts());
    case "absent-brokers":
      return readAbsentBrokers(view, context.sessions, context.nowMs);
    case "min-isr-counts":
    case "replica-counts":
    case "stop-risks":
      return yield* readSurvey(view, read, caller);
    case "marked-partitions":
      return yield* readMarkedPartitions(view, read, yield* topicVisibility(context, DESCRIBE));
    case "controllers":
      return { what: "controllers", controllers: view.controllers() };
    case "topics":
      return yield* readTopics(view, read, yield* topicVisibility(context, DESCRIBE));
    case "topic":
      return {
        ...(yield* readTopic(view, read)),
        authorizedOperations: topicOperations(caller, read.name),
      };
    case "configs":
      return yield* readConfigs(view, read.resource);
    case "all-topic-configs":
      return yield* readAllTopicConfigs(
        view,
        read.page,
        yield* topicVisibility(context, DESCRIBE_CONFIGS),
      );
    case "all-broker-configs":
      return yield* readAllBrokerConfigs(view, read.page);
    case "config-resources":
      return yield* readConfigResources(view, read);
    case "replicas-of-broker":
      return yield* readReplicasOfBroker(view, read, {
        visibility: yield* topicVisibility(context, DESCRIBE),
        mayDescribeCluster: caller.authorize(onCluster(DESCRIBE), { quiet: true }),
      });
    case "access-tokens":
      return yield* readAccessTokens(view, read.page, context.timeMs);
    case "access-token":
      return readAccessToken(view, read.tokenId, context.timeMs);
    case "reassignments":
      return yield* readReassignments(view, read, yield* topicVisibility(context, DESCRIBE));
    case "plan":
      return yield* readPlan(view, read, context);
    case "operation":
      return readOperation(view, context);
    case "acls":
      return yield* readAcls(view, { ...read, disabled: !context.authorizerEnabled });
    case "quotas":
      return yield* readQuotas(view, read.page);
    case "scram-credentials":
      return yield* readScramCredentials(view, read.page);
    case "image":
      return yield* readImage(view, read.page);
    case "quorum":
      return { what: "quorum", quorum: context.quorum() };
  }
}

function readOperation(view: MetadataView, { caller, timeMs }: ReadContext): ReadResult {
  const status = describeOperation(view, timeMs);
  return { what: "operation", operation: status && visibleOperation(status, caller) };
}

function readHeartbeats(view: MetadataView, { sessions, nowMs }: ReadContext): ReadResult {
  const ages = view.brokers().map((broker) => {
    const ageMs = sessions?.sinceContactMs(broker, nowMs) ?? null;
    // A heartbeat can arrive while the read waits for its barrier.
    return [broker.brokerId, ageMs === null ? null : Math.max(Math.round(ageMs), 0)];
  });
  return { what: "heartbeats", agesMs: Object.fromEntries(ages) };
}

export function readCluster(
  view: MetadataView,
  context: Pick<ReadContext, "clusterId" | "leaderId" | "kraftVersion" | "caller">,
): ReadResult {
  return {
    what: "cluster",
    clusterId: context.clusterId,
    controllerId: context.leaderId,
    metadataVersion: view.metadataVersion(),
    features: finalizedFeatures(view, context),
    authorizedOperations: clusterOperations(context.caller),
  };
}

/** Does not log denials: the caller has not requested these topics. */
function* topicVisibility(
  { caller, allowedNames }: ReadContext,
  operation: number,
): Steps<TopicVisibility> {
  return {
    ranges: yield* allowedNames.of(caller, operation),
    isVisible: (topicName) => caller.authorize(onTopic(operation, topicName), { quiet: true }),
  };
}

function readFeatures(view: MetadataView, context: ReadContext): ReadResult {
  const finalized = finalizedFeatures(view, context);
  return { what: "features", finalized, supported: SUPPORTED_FEATURES };
}

function finalizedFeatures(
  view: MetadataView,
  { kraftVersion }: Pick<ReadContext, "kraftVersion">,
): Readonly<Record<string, number>> {
  return { ...Object.fromEntries(view.features()), "kraft.version": kraftVersion };
}

function* readTopics(
  view: MetadataView,
  { page, prefix, includesFactors }: ReadOf<"topics">,
  visibility: TopicVisibility,
): Steps<ReadResult> {
  const { items, shown, next } = yield* visibleTopics(view, page, visibility, prefix);
  const topics = yield* mapSteps(items, (topic) => ({
    ...topic,
    replicationFactor: view.replicationFactor(topic.topicId),
  }));
  const result = { what: "topics", topics, shown, next } as const;
  return includesFactors === true ? yield* withReplicationFactors(view, result) : result;
}

function* readTopic(
  view: MetadataView,
  { name, partitions: range }: Extract<MetadataRead, { what: "topic" }>,
): Steps<Omit<Extract<ReadResult, { what: "topic" }>, "authorizedOperations">> {
  const topic = view.topicByName(name);
  if (topic === null) {
    const nothing = { partitions: [], more: false, replicationFactor: 0, etag: etagOf(null) };
    return { what: "topic", topic, ...nothing };
  }
  const from = range?.from ?? 0;
  const end = Math.min(from + (range?.limit ?? topic.partitionCount), topic.partitionCount);
  const partitions: PartitionState[] = [];
  const minIsr = new MinIsr(view);
  for (let index = from; index < end; index++) {
    const partition = view.partition(topic.topicId, index);
    if (partition !== null)
      partitions.push(describePartition(minIsr, { topicId: topic.topicId, partition }));
    if (index + 1 < end) yield;
  }
  const replicationFactor = view.replicationFactor(topic.topicId);
  return {
    what: "topic",
    topic,
    partitions,
    more: end < topic.partitionCount,
    replicationFactor,
    etag: topicEtag(topic, replicationFactor),
  };
}
