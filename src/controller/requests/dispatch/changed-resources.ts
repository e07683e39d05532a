/** The resources that a request asks to change, as the audit log names them. */

import { nameOf, ResourceType } from "../../../protocol/acl-vocabulary.ts";
import type { ApiName, RequestOf } from "../../../protocol/apis.ts";
import { ConfigResource } from "../../../state/model/metadata-view.ts";
import type { WriteApi } from "../../call-data/api.ts";

/** All changes but the routine requests of brokers. */
type AuditedApi =
  | Exclude<
      WriteApi,
      "brokerHeartbeat" | "alterPartition" | "allocateProducerIds" | "assignReplicasToDirs"
    >
  | "alterConfigs"
  | "controllerRegistration"
  | `${"create" | "renew" | "expire"}DelegationToken`;

type Resources = {
  readonly [N in AuditedApi]: (
    request: RequestOf<N>,
    delegationTokenId: string,
  ) => readonly string[];
};

export const topic = (name: string | null) => `Topic:${name ?? ""}`;
const broker = (id: number) => `Broker:${id}`;

/** The type requires an entry for every audited API, so a new API cannot be forgotten. */
const RESOURCES: Resources = {
  createTopics: ({ topics }) => topics.map(({ name }) => topic(name)),
  deleteTopics: ({ topics, topicNames }) =>
    [...topicNames, ...topics.map(({ name, topicId }) => name ?? topicId)].map(topic),
  createPartitions: ({ topics }) => topics.map(({ name }) => topic(name)),
  alterConfigs: ({ resources }) => resources.map(configsOf),
  incrementalAlterConfigs: ({ resources }) => resources.map(configsOf),
  createAcls: ({ creations }) =>
    creations.map(({ resourceType, resourceName, principal }) =>
      aclOn(resourceType, resourceName, principal),
    ),
  deleteAcls: ({ filters }) =>
    filters.map(({ resourceTypeFilter, resourceNameFilter, principalFilter }) =>
      aclOn(resourceTypeFilter, resourceNameFilter ?? "any", principalFilter ?? "any"),
    ),
  alterPartitionReassignments: ({ topics }) => topics.map(({ name }) => topic(name)),
  electLeaders: ({ topicPartitions }) =>
    topicPartitions?.map((partition) => topic(partition.topic)) ?? ["Topic:any"],
  updateFeatures: ({ featureUpdates }) => featureUpdates.map(({ feature }) => `Feature:${feature}`),
  alterClientQuotas: ({ entries }) => entries.map(({ entity }) => quotaOf(entity)),
  alterUserScramCredentials: ({ deletions, upsertions }) =>
    [...deletions, ...upsertions].map(({ name }) => `User:${name}`),
  createDelegationToken: ({ ownerPrincipalName: owner }) =>
    owner === null ? [] : [`User:${owner}`],
  // Log the token's ID, because the HMAC in the request is a secret.
  renewDelegationToken: (_, id) => [`DelegationToken:${id}`],
  expireDelegationToken: (_, id) => [`DelegationToken:${id}`],
  brokerRegistration: ({ brokerId }) => [broker(brokerId)],
  controllerRegistration: ({ controllerId }) => [`Controller:${controllerId}`],
  addRaftVoter: ({ voterId }) => [`Controller:${voterId}`],
  removeRaftVoter: ({ voterId }) => [`Controller:${voterId}`],
  unregisterBroker: ({ brokerId }) => [broker(brokerId)],
  unregisterController: ({ controllerId }) => [`Controller:${controllerId}`],
};

export function isAudited(api: ApiName): api is AuditedApi {
  return api in RESOURCES;
}

/**
 * Returns names such as "Topic:orders" for a decoded request. Requests identify a delegation token
 * only by its HMAC, so the caller passes in its ID.
 */
export function changedResources(
  api: ApiName,
  request: object,
  delegationTokenId = "",
): readonly string[] {
  return isAudited(api) ? RESOURCES[api](request as never, delegationTokenId) : [];
}

export function configsOf(resource: { resourceType: number; resourceName: string }): string {
  return `${nameOf(ConfigResource, resource.resourceType)}_CONFIG:${resource.resourceName}`;
}

export function quotaOf(
  entity: readonly { readonly entityType: string; readonly entityName: string | null }[],
): string {
  const parts = entity.map((part) => `${part.entityType}=${part.entityName ?? "<default>"}`);
  return `ClientQuota:${parts.join(",")}`;
}

export function aclOn(resourceType: number, resourceName: string, principal: string): string {
  return `Acl:${nameOf(ResourceType, resourceType)}:${resourceName} for ${principal}`;
}
