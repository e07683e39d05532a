/**
 * Checks the resources of a request before its configs: their types, duplicates, and the
 * permissions of the caller.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import { AclOperation, CLUSTER_NAME, ResourceType } from "../../protocol/acl-vocabulary.ts";
import type { AuthorizedAction } from "../acls/authorizer.ts";
import { parseInteger } from "../java/java-text.ts";
import { errorFields } from "../model/decision.ts";
import { ConfigResource } from "../model/metadata-view.ts";
import type { ConfigResourceName } from "./config-records.ts";

/** The loggers of a node. They are not part of the metadata. */
export const BROKER_LOGGER = 8;

const RESOURCE_TYPES: ReadonlySet<number> = new Set([
  ...Object.values(ConfigResource),
  BROKER_LOGGER,
]);

export interface RequestedResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

export interface AlterConfigsResult extends RequestedResource {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface ConfigPermissions {
  authorize(action: AuthorizedAction): boolean;
}

interface ScreenedResources<R extends RequestedResource> {
  /** The resources whose configs are checked next, in the order of the request. */
  readonly accepted: readonly (R & ConfigResourceName)[];
  /** The response entries of the other resources. */
  readonly refused: readonly AlterConfigsResult[];
}

export function alterConfigsResult(
  { resourceType, resourceName }: RequestedResource,
  refusal: Refusal | null,
): AlterConfigsResult {
  return { resourceType, resourceName, ...errorFields(refusal) };
}

/**
 * Splits the resources into accepted and refused ones. Error codes: UNSUPPORTED_VERSION,
 * INVALID_REQUEST, TOPIC_, GROUP_ and CLUSTER_AUTHORIZATION_FAILED.
 */
export function* screenResources<R extends RequestedResource>(
  resources: readonly R[],
  permissions: ConfigPermissions,
): Steps<ScreenedResources<R>> {
  const refused: AlterConfigsResult[] = [];
  const unique = new Map<string, R>();
  const repeated = new Set<string>();
  for (const resource of resources) {
    const { resourceType, resourceName } = resource;
    const key = `${resourceType} ${resourceName}`;
    if (!RESOURCE_TYPES.has(resourceType)) {
      const message = `Unknown resource type ${resourceType}.`;
      refused.push(
        alterConfigsResult(resource, new Refusal(ErrorCode.UNSUPPORTED_VERSION, message)),
      );
    } else if (unique.delete(key)) {
      repeated.add(key);
      const message = "Duplicate resource.";
      refused.push(alterConfigsResult(resource, new Refusal(ErrorCode.INVALID_REQUEST, message)));
    } else if (!repeated.has(key)) {
      unique.set(key, resource);
    }
  }
  const accepted: (R & ConfigResourceName)[] = [];
  yield* mapSteps(unique.values(), (resource) => {
    const refusal = alterRefusal(resource, permissions);
    if (refusal === null) accepted.push(resource as R & ConfigResourceName);
    else refused.push(alterConfigsResult(resource, refusal));
  });
  return { accepted, refused };
}

/**
 * The ACL resource that guards a resource's configs, and the refusal for an unauthorized caller.
 */
export function requiredPermission({ resourceType, resourceName }: RequestedResource) {
  switch (resourceType) {
    case ConfigResource.TOPIC:
      return {
        on: { resourceType: ResourceType.TOPIC, resourceName },
        denied: new Refusal(ErrorCode.TOPIC_AUTHORIZATION_FAILED, TOPIC_DENIED),
      };
    case ConfigResource.GROUP:
      return {
        on: { resourceType: ResourceType.GROUP, resourceName },
        denied: new Refusal(ErrorCode.GROUP_AUTHORIZATION_FAILED, GROUP_DENIED),
      };
    default:
      return {
        on: { resourceType: ResourceType.CLUSTER, resourceName: CLUSTER_NAME },
        denied: new Refusal(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, CLUSTER_DENIED),
      };
  }
}

const TOPIC_DENIED = "Topic authorization failed.";
const GROUP_DENIED = "Group authorization failed.";
const CLUSTER_DENIED = "Cluster authorization failed.";

/** Checks whether the caller may alter a resource of a known type. */
function alterRefusal(resource: RequestedResource, permissions: ConfigPermissions): Refusal | null {
  if (resource.resourceType === BROKER_LOGGER) {
    const message = "Unexpected resource type BROKER_LOGGER.";
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
  const { on, denied } = requiredPermission(resource);
  return permissions.authorize({ operation: AclOperation.ALTER_CONFIGS, ...on }) ? null : denied;
}

interface LoggerChange {
  readonly name: string;
  readonly configOperation: number;
}

/**
 * Refuses any change to a log level, because Quorate has no named loggers. Returns null only for a
 * valid request that changes nothing.
 */
export function loggerRefusal(
  { resourceName, configs }: RequestedResource & { readonly configs: Iterable<LoggerChange> },
  { nodeId, permissions }: { readonly nodeId: number; readonly permissions: ConfigPermissions },
): Refusal | null {
  const { on, denied } = requiredPermission({ resourceType: BROKER_LOGGER, resourceName });
  if (!permissions.authorize({ operation: AclOperation.CLUSTER_ACTION, ...on })) return denied;
  const malformed = (message: string): Refusal => new Refusal(ErrorCode.INVALID_REQUEST, message);
  const id = parseInteger(resourceName, "INT");
  if (id === null) return malformed(`Node id must be an integer, but it is: ${resourceName}`);
  if (Number(id) !== nodeId) {
    return malformed(`Unexpected node id. Expected ${nodeId}, but received ${id}`);
  }
  const [change] = configs;
  if (change === undefined) return null;
  switch (change.configOperation) {
    case ConfigOperation.SET:
    case ConfigOperation.DELETE: {
      const message = `Logger ${change.name} does not exist!`;
      return new Refusal(ErrorCode.INVALID_CONFIG, message);
    }
    case ConfigOperation.APPEND:
      return malformed("APPEND operation is not allowed for the BROKER_LOGGER resource");
    case ConfigOperation.SUBTRACT:
      return malformed("SUBTRACT operation is not allowed for the BROKER_LOGGER resource");
    default:
      return malformed(
        `Unknown operation type ${change.configOperation} is not allowed for the BROKER_LOGGER resource`,
      );
  }
}

/** Operations of IncrementalAlterConfigs (KIP-339). */
export const ConfigOperation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;
