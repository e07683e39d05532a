/**
 * Access tokens of the principals `Broker:<name>` are for bridges and HTTP brokers. They have
 * the permissions that a broker needs and no others, with or without an authorizer. ACLs and
 * super.users do not apply to them.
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
  // A broker creates these topics itself. It forwards the creation of all others with the principal
  // of its client.
  const isInternal = resourceType === ResourceType.TOPIC && INTERNAL_TOPICS.includes(resourceName);
  return isInternal && operation === AclOperation.CREATE;
}
