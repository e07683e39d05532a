/**
 * Detects requests that Kafka cannot parse although their bytes are valid: those with UNKNOWN as
 * the value of an enum.
 */

import type { ApiName, RequestOf } from "../../../protocol/apis.ts";

const UNKNOWN = 0;

type Checks = { readonly [N in ApiName]?: (request: RequestOf<N>) => boolean };

/**
 * A request with UNKNOWN (0) is refused like a malformed one. Values above the known range are
 * accepted.
 */
const CHECKS: Checks = {
  createAcls: ({ creations }) =>
    creations.some(({ resourceType, resourcePatternType, operation, permissionType }) =>
      hasUnknown(resourceType, resourcePatternType, operation, permissionType),
    ),
  deleteAcls: ({ filters }) => filters.some(isUnknownFilter),
  describeAcls: isUnknownFilter,
};

export function hasUnknownEnumValue(api: ApiName, request: object): boolean {
  return CHECKS[api]?.(request as never) ?? false;
}

function isUnknownFilter({
  resourceTypeFilter,
  patternTypeFilter,
  operation,
  permissionType,
}: RequestOf<"deleteAcls">["filters"][number]): boolean {
  return hasUnknown(resourceTypeFilter, patternTypeFilter, operation, permissionType);
}

function hasUnknown(...values: readonly number[]): boolean {
  return values.includes(UNKNOWN);
}
