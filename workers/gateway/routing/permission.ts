/** Converts the permission of a route to the numbers that controllers use. */

import { AclOperation, CLUSTER_NAME, ResourceType } from "../../../src/protocol/acl-vocabulary.ts";
import type { AuthorizedAction } from "../../../src/state/acls/authorizer.ts";
import type { RoutePermission } from "./route.ts";

/** Returns the action to authorize; null when each resource is authorized separately. `named` has the path parameters. */
export function requiredAction(
  { operation, resourceType, resource }: RoutePermission,
  named: Readonly<Record<string, unknown>> = {},
): AuthorizedAction | null {
  if (resource === "each") return null;
  const resourceName = resource === "cluster" ? CLUSTER_NAME : String(named[resource.name]);
  return {
    operation: AclOperation[operation],
    resourceType: ResourceType[resourceType],
    resourceName,
  };
}
