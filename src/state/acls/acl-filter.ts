/** The filters of DescribeAcls and DeleteAcls (KIP-140, KIP-290). */

import { isPause, PAUSE, type Pause, type Steps } from "../../base/steps.ts";
import {
  AclOperation,
  nameOf,
  PatternType,
  Permission,
  ResourceType,
  WILDCARD,
} from "../../protocol/acl-vocabulary.ts";
import type {
  AclPattern,
  AclPosition,
  AclScope,
  AclState,
  MetadataView,
} from "../model/metadata-view.ts";
import { disjointInOrder } from "../table/acl-order.ts";
import { coveringPatterns } from "./acl-index.ts";

/** The resource types that an ACL can have. ANY is only for filters. */
const RESOURCE_TYPES = Object.values<number>(ResourceType).filter(
  (type) => type > ResourceType.ANY,
);

/**
 * A null field matches every value; the pattern type MATCH matches every pattern that covers the
 * resource name.
 */
export interface AclFilter {
  readonly resourceType: number;
  readonly resourceName: string | null;
  readonly patternType: number;
  readonly principal: string | null;
  readonly host: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

/** The fields of a filter as DescribeAcls and DeleteAcls requests name them. */
interface AclFilterFields {
  readonly resourceTypeFilter: number;
  readonly resourceNameFilter: string | null;
  readonly patternTypeFilter: number;
  readonly principalFilter: string | null;
  readonly hostFilter: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

export function filterOf(fields: AclFilterFields): AclFilter {
  return {
    resourceType: fields.resourceTypeFilter,
    resourceName: fields.resourceNameFilter,
    patternType: fields.patternTypeFilter,
    principal: fields.principalFilter,
    host: fields.hostFilter,
    operation: fields.operation,
    permissionType: fields.permissionType,
  };
}

/** True when the resource type or the pattern type of the filter is unknown. */
export function hasUnknownPattern({ resourceType, patternType }: AclFilter): boolean {
  return isUnknown(ResourceType, resourceType) || isUnknown(PatternType, patternType);
}

/** True when the operation or the permission type of the filter is unknown. */
export function hasUnknownEntry({ operation, permissionType }: AclFilter): boolean {
  return isUnknown(AclOperation, operation) || isUnknown(Permission, permissionType);
}

function isUnknown(table: Readonly<Record<string, number>>, value: number): boolean {
  return nameOf(table, value) === "UNKNOWN";
}

/**
 * The ACLs that match the filter. A filter with a resource name reads only the ACLs of that name.
 */
export function* aclsMatching(view: MetadataView, filter: AclFilter): Steps<AclState[]> {
  const found: AclState[] = [];
  for (const acl of aclCandidates(view, scopesOf(view, filter))) {
    if (!isPause(acl) && matchesFilter(acl, filter)) found.push(acl);
    yield;
  }
  return found;
}

export function matchesFilter(acl: AclState, filter: AclFilter): boolean {
  return (
    matchesPattern(acl, filter) &&
    (filter.principal === null || filter.principal === acl.principal) &&
    (filter.host === null || filter.host === acl.host) &&
    (filter.operation === AclOperation.ANY || filter.operation === acl.operation) &&
    (filter.permissionType === Permission.ANY || filter.permissionType === acl.permissionType)
  );
}

export function matchesPattern(
  acl: AclPattern,
  { resourceType, resourceName, patternType }: Pick<AclFilter, keyof AclPattern>,
): boolean {
  const hasResourceType = resourceType === ResourceType.ANY || resourceType === acl.resourceType;
  const hasPatternType = patternType === PatternType.ANY || patternType === acl.patternType;
  const hasName = resourceName === null || resourceName === acl.resourceName;
  if (hasPatternType) return hasResourceType && hasName;
  const findsCovering = patternType === PatternType.MATCH;
  return hasResourceType && findsCovering && (hasName || covers(acl, resourceName));
}

/** Whether the wildcard or the prefix of an ACL includes a resource with this name. */
function covers(acl: AclPattern, resourceName: string): boolean {
  if (acl.patternType === PatternType.LITERAL) return acl.resourceName === WILDCARD;
  return resourceName.startsWith(acl.resourceName);
}

/**
 * The resource patterns that a filter matches. Patterns without ACLs may be left out. Returns null
 * if the filter has no resource name, and so cannot be narrowed down.
 */
export function patternsOf(view: MetadataView, filter: AclFilter): AclPattern[] | null {
  const { resourceName, patternType: wanted } = filter;
  if (resourceName === null) return null;
  const { LITERAL, PREFIXED, MATCH, ANY } = PatternType;
  const isAnyType = filter.resourceType === ResourceType.ANY;
  return (isAnyType ? RESOURCE_TYPES : [filter.resourceType]).flatMap((resourceType) => {
    if (wanted !== MATCH) {
      const patternTypes = wanted === ANY ? [LITERAL, PREFIXED] : [wanted];
      return patternTypes.map((patternType) => ({ resourceType, patternType, resourceName }));
    }
    return coveringPatterns(view, resourceType, resourceName).map(({ pattern }) => pattern);
  });
}

/** The scopes that contain all matches of a filter; null when it can match any ACL. */
export function scopesOf(view: MetadataView, filter: AclFilter): AclScope[] | null {
  const principal = filter.principal ?? undefined;
  return patternsOf(view, filter)?.map((pattern) => ({ ...pattern, principal })) ?? null;
}

/**
 * Yields each ACL in these scopes once, in the order of `MetadataView.acls`. Null means all ACLs.
 */
export function* aclCandidates(
  view: MetadataView,
  scopes: readonly AclScope[] | null,
  after?: AclPosition,
): Iterable<AclState | Pause> {
  for (const scope of scopes === null ? [undefined] : disjointInOrder(scopes)) {
    yield* view.acls(after, scope);
    yield PAUSE;
  }
}
