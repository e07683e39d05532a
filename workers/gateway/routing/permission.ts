/** Converts the permission of a route to the numbers that controllers use. */

import { AclOperation, CLUSTER_NAME, ResourceType } from "../../../src/protocol/acl-vocabulary.ts";
import type { AuthorizedAction } from "../../../src/state/acls/authorizer.ts";
import type { RoutePermission } from "./route.ts";

/** Returns the action that a controller authorizes for a permission on the cluster. */
export function requiredAction({
  operation,
  resourceType,
}: RoutePermission & { readonly resource: "cluster" }): AuthorizedAction {
  return {
    operation: AclOperation[operation],
    resourceType: ResourceType[resourceType],
    resourceName: CLUSTER_NAME,
  };
}
