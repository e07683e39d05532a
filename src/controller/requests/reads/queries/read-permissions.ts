/**
 * The permissions that calls of the gateway require. Each `…Denial` returns the refusal, or null
 * for an authorized caller.
 */

import type { ErrorName } from "../../../../base/error-code.ts";
import { AclOperation, nameOf, ResourceType } from "../../../../protocol/acl-vocabulary.ts";
import type { AuthorizedAction } from "../../../../state/acls/authorizer.ts";
import type { ConfigResourceRef, TaggedResource } from "../../../call-data/api.ts";
import { ApiRefusal } from "../../../call-data/api-refusal.ts";
import { onCluster, onTopic } from "../../authorization/authorization.ts";
import type { Caller } from "../../authorization/caller.ts";
import { callerTopicPermissions } from "../../authorization/caller-topic-permissions.ts";

const { ALTER, CLUSTER_ACTION, DESCRIBE, DESCRIBE_CONFIGS, READ } = AclOperation;

export const describeCluster = () => onCluster(DESCRIBE);
export const describeClusterConfigs = () => onCluster(DESCRIBE_CONFIGS);
export const readAllMetadata = () => onCluster(READ);
export const alterCluster = () => onCluster(ALTER);
/** For a read that anyone may make, because it omits the topics that the caller may not see. */
export const checkedPerTopic = () => null;

export function metricsDenial(caller: Caller): ApiRefusal | null {
  return permissionDenial(describeCluster(), caller);
}

/**
 * The raw log contains secrets, so it requires the permission of a broker. The decoded log requires
 * READ on the cluster, which Kafka does not use. DESCRIBE would not do: the log names every
 * resource, also those that an ACL denies.
 */
export function logDenial(form: "raw" | "records", caller: Caller): ApiRefusal | null {
  return permissionDenial(onCluster(form === "raw" ? CLUSTER_ACTION : READ), caller);
}

/** Whether the caller has the permission of brokers. Logs no denial. */
export function isBroker(caller: Caller): boolean {
  return caller.authorize(onCluster(CLUSTER_ACTION), { quiet: true });
}

/**
 * Returns the permission that a watch still has to be checked for, or null if it is allowed. A
 * watch needs the same permission as the decoded log. If it names its topics, it is enough to be
 * able to describe the cluster, those topics and their configs.
 */
export function watchAction(
  topics: readonly string[] | null,
  caller: Caller,
): AuthorizedAction | null {
  const isAllowed = (action: AuthorizedAction) => caller.authorize(action, { quiet: true });
  if (topics === null || [READ, CLUSTER_ACTION].map(onCluster).some(isAllowed))
    return readAllMetadata();
  const onTopics = topics.flatMap((name) => [
    onTopic(DESCRIBE, name),
    onTopic(DESCRIBE_CONFIGS, name),
  ]);
  return [describeCluster(), ...onTopics].find((action) => !isAllowed(action)) ?? null;
}

/**
 * Without the permission to describe a resource, a precondition must not reveal whether it exists.
 */
export function preconditionDenial(resource: TaggedResource, caller: Caller): ApiRefusal | null {
  if (resource.kind === "configs") return permissionDenial(onConfigs(resource.resource), caller);
  const { name } = resource;
  return callerTopicPermissions(caller).mayDescribe(name) ? null : denied(onTopic(DESCRIBE, name));
}

/** `action` is null when no permission is required. */
export function permissionDenial(
  action: AuthorizedAction | null,
  caller: Caller,
): ApiRefusal | null {
  if (action === null) return null;
  // A broker may read the decoded log too, since it could decode the raw log itself.
  const isLogRead = action.operation === READ && action.resourceType === ResourceType.CLUSTER;
  if (isLogRead && isBroker(caller)) return null;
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
export function onConfigs({ type, name }: ConfigResourceRef): AuthorizedAction {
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
