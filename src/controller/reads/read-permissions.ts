/**
 * The permission that each read of the HTTP API requires. The functions return the refusal, or null for an authorized
 * caller.
 */

import type { ErrorName } from "../../base/error-code.ts";
import { AclOperation, nameOf, ResourceType } from "../../protocol/acl-vocabulary.ts";
import type { AuthorizedAction } from "../../state/acls/authorizer.ts";
import type { ConfigResourceRef, MetadataRead, ReadOf, TaggedResource } from "../api/api.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import { onCluster, onTopic } from "../authorization/authorization.ts";
import type { Caller } from "../authorization/caller.ts";
import { tokenIdOf } from "../authorization/caller.ts";
import { callerTopicPermissions } from "../authorization/caller-topic-permissions.ts";

const { ALTER, CLUSTER_ACTION, DESCRIBE, DESCRIBE_CONFIGS, READ } = AclOperation;

/** Null for a read without a required permission: its result omits what the caller may not see. */
type RequiredActions = {
  readonly [W in MetadataRead["what"]]: (
    read: ReadOf<W>,
    caller: Caller,
  ) => AuthorizedAction | null;
};

const describeCluster = () => onCluster(DESCRIBE);
const describeClusterConfigs = () => onCluster(DESCRIBE_CONFIGS);
const readCluster = () => onCluster(READ);
const filtered = () => null;

/** Has every read: a new one does not compile without an entry. */
const REQUIRED_ACTIONS: RequiredActions = {
  cluster: describeCluster,
  features: describeCluster,
  brokers: describeCluster,
  broker: describeCluster,
  controllers: describeCluster,
  quorum: describeCluster,
  acls: describeCluster,
  "scram-credentials": describeCluster,
  topics: filtered,
  topic: ({ name }) => onTopic(DESCRIBE, name),
  configs: ({ resource }) => onConfigs(resource),
  "all-topic-configs": filtered,
  "all-broker-configs": describeClusterConfigs,
  "config-resources": describeClusterConfigs,
  quotas: describeClusterConfigs,
  "replicas-of-broker": filtered,
  reassignments: describeCluster,
  plan: describeCluster,
  operation: describeCluster,
  "access-tokens": describeCluster,
  "access-token": ({ tokenId }, caller) =>
    tokenId === tokenIdOf(caller) ? null : describeCluster(),
  counts: describeCluster,
  "min-isr-counts": describeCluster,
  "replica-counts": describeCluster,
  "absent-brokers": describeCluster,
  "stop-risks": describeCluster,
  heartbeats: describeCluster,
  elections: describeCluster,
  "voter-sets": describeCluster,
  "marked-partitions": filtered,
  image: readCluster,
  history: readCluster,
  diff: readCluster,
  "log-batch": readCluster,
  timeline: readCluster,
};

/** The denial does not reveal whether the resource exists. */
export function readDenial(read: MetadataRead, caller: Caller): ApiRefusal | null {
  const actionOf = REQUIRED_ACTIONS[read.what] as RequiredActions["cluster"];
  const denial = permissionDenial(actionOf(read as ReadOf<"cluster">, caller), caller);
  const topic = namedTopic(read);
  if (denial !== null || topic === null) return denial;
  return permissionDenial(onTopic(DESCRIBE, topic), caller);
}

/** The topic whose existence a read of the cluster reveals. */
function namedTopic(read: MetadataRead): string | null {
  if (read.what === "reassignments") return read.topic;
  return read.what === "plan" && read.goal.kind === "replication-factor" ? read.goal.topic : null;
}

export function metricsDenial(caller: Caller): ApiRefusal | null {
  return permissionDenial(describeCluster(), caller);
}

/**
 * The raw log contains secrets, so it requires the permission of a broker. The decoded log requires READ on the cluster, which
 * Kafka does not use. DESCRIBE would not do: the log names every resource, also those that an ACL denies.
 */
export function logDenial(form: "raw" | "records", caller: Caller): ApiRefusal | null {
  return permissionDenial(onCluster(form === "raw" ? CLUSTER_ACTION : READ), caller);
}

/** Without the permission to describe a resource, a precondition must not reveal whether it exists. */
export function preconditionDenial(resource: TaggedResource, caller: Caller): ApiRefusal | null {
  if (resource.kind === "configs") return permissionDenial(onConfigs(resource.resource), caller);
  const { name } = resource;
  return callerTopicPermissions(caller).mayDescribe(name) ? null : denied(onTopic(DESCRIBE, name));
}

/** A caller may rotate and revoke its own access token. */
export function tokenChangeDenial(
  { what, tokenId }: { readonly what: string; readonly tokenId: string },
  caller: Caller,
): ApiRefusal | null {
  const isOwn = what !== "create" && tokenId === tokenIdOf(caller);
  return permissionDenial(isOwn ? null : onCluster(ALTER), caller);
}

/** `action` is null when no permission is required. */
export function permissionDenial(
  action: AuthorizedAction | null,
  caller: Caller,
): ApiRefusal | null {
  if (action === null) return null;
  // A broker can decode the raw log itself.
  const isLogRead = action.operation === READ && action.resourceType === ResourceType.CLUSTER;
  if (isLogRead && caller.authorize(onCluster(CLUSTER_ACTION), { quiet: true })) return null;
  return caller.authorize(action) ? null : denied(action);
}

const DENIALS: Readonly<Record<number, readonly [error: ErrorName, what: string]>> = {
  [ResourceType.TOPIC]: ["TOPIC_AUTHORIZATION_FAILED", "topic"],
  [ResourceType.GROUP]: ["GROUP_AUTHORIZATION_FAILED", "group"],
  [ResourceType.TRANSACTIONAL_ID]: ["TRANSACTIONAL_ID_AUTHORIZATION_FAILED", "transactional id"],
  [ResourceType.DELEGATION_TOKEN]: ["DELEGATION_TOKEN_AUTHORIZATION_FAILED", "delegation token"],
};

function denied({ operation, resourceType }: AuthorizedAction): ApiRefusal {
  const [error, what] = DENIALS[resourceType] ?? ["CLUSTER_AUTHORIZATION_FAILED", "cluster"];
  const message = `Not authorized: ${nameOf(AclOperation, operation)} permission on the ${what} is required.`;
  return new ApiRefusal({ kind: "refused", error, message });
}

/** Configs of brokers and client metrics require the permission on the cluster. */
function onConfigs({ type, name }: ConfigResourceRef): AuthorizedAction {
  switch (type) {
    case "topic":
      return onTopic(DESCRIBE_CONFIGS, name);
    case "group":
      return {
        operation: DESCRIBE_CONFIGS,
        resourceType: ResourceType.GROUP,
        resourceName: name,
      };
    case "broker":
    case "client-metrics":
      return onCluster(DESCRIBE_CONFIGS);
  }
}
