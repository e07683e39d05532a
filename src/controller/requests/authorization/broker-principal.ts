/**
 * Bridges and HTTP brokers use access tokens whose principal is `Broker:<name>`. Such a token has
 * exactly the permissions that a broker needs, with or without an authorizer. ACLs and super.users
 * do not apply to it.
 */

import { AclOperation, ResourceType } from "../../../protocol/acl-vocabulary.ts";
import type { AuthorizedAction } from "../../../state/acls/authorizer.ts";
import { INTERNAL_TOPICS } from "../../../state/model/topic-name.ts";

export function isBrokerPrincipal(principal: string): boolean {
  return principal.startsWith("Broker:");
}

export function isBrokerAction({
  operation,
  resourceType,
  resourceName,
}: AuthorizedAction): boolean {
  if (resourceType === ResourceType.CLUSTER) {
    return operation === AclOperation.CLUSTER_ACTION || operation === AclOperation.DESCRIBE;
  }
  // A broker creates the internal topics in its own name, and all others in its client's name.
  const isInternal = resourceType === ResourceType.TOPIC && INTERNAL_TOPICS.includes(resourceName);
  return isInternal && operation === AclOperation.CREATE;
}
