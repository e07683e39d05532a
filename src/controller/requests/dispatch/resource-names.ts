/** The names of resources in the audit log. */

import { nameOf, ResourceType } from "../../../protocol/acl-vocabulary.ts";
import { ConfigResource } from "../../../state/model/metadata-view.ts";

export const topic = (name: string | null): string => `Topic:${name ?? ""}`;
export const userOf = ({ name }: { readonly name: string }): string => `User:${name}`;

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
