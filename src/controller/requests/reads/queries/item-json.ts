/**
 * Converts metadata items to the JSON of the HTTP API. The controller does this rather than the
 * gateway, so that it happens once for all watchers.
 */

import {
  AclOperation,
  nameOf,
  PatternType,
  Permission,
  ResourceType,
} from "../../../../protocol/acl-vocabulary.ts";
import { ANY_FEATURE } from "../../../../state/features/features.ts";
import type {
  AclState,
  BrokerState,
  ControllerState,
  Endpoint,
  FeatureRange,
} from "../../../../state/model/metadata-view.ts";
import type { ImageItem } from "../../../call-data/read-result.ts";
import { SECURITY_PROTOCOLS } from "../../../config/properties/listeners.ts";

/** An item as a line of the image. */
export function itemJson(item: ImageItem) {
  switch (item.kind) {
    case "feature":
      return { type: "FEATURE" as const, feature_name: item.name, level: item.level };
    case "controller":
      return { type: "CONTROLLER" as const, ...bareController(item.controller) };
    case "broker":
      return { type: "BROKER" as const, ...bareBroker(item.broker) };
    case "topic": {
      const { name, topicId, partitionCount } = item.topic;
      return {
        type: "TOPIC" as const,
        topic_name: name,
        topic_id: topicId,
        partitions_count: partitionCount,
      };
    }
    case "partition":
      return partitionJson(item);
    case "config":
      return {
        type: "CONFIG" as const,
        resource_type: item.type,
        resource_name: item.setting.resourceName,
        name: item.setting.name,
        value: item.setting.value,
      };
    default:
      return clientJson(item);
  }
}

function partitionJson(item: Extract<ImageItem, { kind: "partition" }>) {
  const { partition } = item;
  const emptied = partition.history?.flatMap((one) => (one.isEmptied ? one.brokerId : [])) ?? [];
  return {
    type: "PARTITION" as const,
    topic_name: item.topic,
    topic_id: item.topicId,
    partition_id: item.index,
    replica_ids: partition.replicas,
    directory_ids: partition.directories,
    isr: partition.isr,
    elr: partition.elr,
    last_known_elr: partition.lastKnownElr,
    ...(emptied.length > 0 && { emptied_replicas: emptied }),
    adding_replicas: partition.addingReplicas,
    removing_replicas: partition.removingReplicas,
    leader_id: partition.leader,
    leader_recovery_state: partition.leaderRecoveryState,
    leader_epoch: partition.leaderEpoch,
    partition_epoch: partition.partitionEpoch,
  };
}

type ClientItem = Extract<
  ImageItem,
  { kind: "quota" | "scram-credential" | "delegation-token" | "acl" | "producer-ids" }
>;

function clientJson(item: ClientItem) {
  switch (item.kind) {
    case "quota":
      return {
        type: "CLIENT_QUOTA" as const,
        entity: Object.fromEntries(
          item.quota.entity.map((part) => [part.entityType, part.entityName]),
        ),
        quota_name: item.quota.key,
        value: item.quota.value,
      };
    case "scram-credential":
      return {
        type: "SCRAM_CREDENTIAL" as const,
        user_name: item.credential.name,
        mechanism: scramMechanismName(item.credential.mechanism),
        iterations: item.credential.iterations,
      };
    case "delegation-token":
      return {
        type: "DELEGATION_TOKEN" as const,
        token_id: item.token.tokenId,
        owner: item.token.owner,
        requester: item.token.requester,
        renewers: item.token.renewers,
        issue_timestamp_ms: item.token.issueTimestampMs,
        max_timestamp_ms: item.token.maxTimestampMs,
        expiration_timestamp_ms: item.token.expirationTimestampMs,
      };
    case "acl":
      return { type: "ACL" as const, ...bareAcl(item.acl) };
    case "producer-ids":
      return { type: "PRODUCER_IDS" as const, next_producer_id: item.nextProducerId };
  }
}

export function bareAcl(acl: Omit<AclState, "id">) {
  return {
    resource_type: nameOf(ResourceType, acl.resourceType),
    resource_name: acl.resourceName,
    pattern_type: nameOf(PatternType, acl.patternType),
    principal: acl.principal,
    host: acl.host,
    operation: nameOf(AclOperation, acl.operation),
    permission: nameOf(Permission, acl.permissionType),
  };
}

function listenersJson(endpoints: readonly Endpoint[]) {
  return endpoints.map(({ name, host, port, securityProtocol }) => ({
    name,
    host,
    port,
    security_protocol: SECURITY_PROTOCOLS[securityProtocol] ?? String(securityProtocol),
  }));
}

/**
 * Leaves out features with the same range as `ANY_FEATURE`. Size matters here, because every broker
 * receives every other broker's registration.
 */
function featuresJson(features: readonly FeatureRange[]) {
  const any = features.findLast(({ name }) => name === ANY_FEATURE);
  const distinct = features.filter(
    (one) => one === any || one.minVersion !== any?.minVersion || one.maxVersion !== any.maxVersion,
  );
  return distinct.map(({ name, minVersion, maxVersion }) => ({
    name,
    min_version: minVersion,
    max_version: maxVersion,
  }));
}

/** The fields of a controller without links, as in the image. */
export function bareController(controller: ControllerState) {
  return {
    controller_id: controller.controllerId,
    incarnation_id: controller.incarnationId,
    listeners: listenersJson(controller.endpoints),
    features: featuresJson(controller.features),
  };
}

/** The fields of a broker without links, as in the image. */
export function bareBroker(broker: BrokerState) {
  const [first] = broker.endpoints;
  return {
    broker_id: broker.brokerId,
    host: first?.host ?? null,
    port: first?.port ?? null,
    rack: broker.rack,
    broker_epoch: broker.epoch,
    incarnation_id: broker.incarnationId,
    is_fenced: broker.fenced,
    is_in_controlled_shutdown: broker.inControlledShutdown,
    ...(broker.maintenance && { maintenance: broker.maintenance }),
    listeners: listenersJson(broker.endpoints),
    features: featuresJson(broker.features),
    log_dirs: broker.logDirs,
    ...(broker.failedLogDirs.length > 0 && { failed_log_dirs: broker.failedLogDirs }),
  };
}

/** The name of a stored credential's mechanism. A controller stores only the two known ones. */
export function scramMechanismName(mechanism: number): "SCRAM-SHA-256" | "SCRAM-SHA-512" {
  return mechanism === 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
}
