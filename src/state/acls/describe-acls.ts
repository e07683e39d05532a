/** DescribeAcls (KIP-140, KIP-290): returns the ACLs that match a filter, by resource pattern. */

import { ErrorCode } from "../../base/error-code.ts";
import { mapSteps, type Steps } from "../../base/steps.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import type { AclState, MetadataView } from "../model/metadata-view.ts";
import { aclsMatching, filterOf } from "./acl-filter.ts";

type Response = ResponseInit<"describeAcls">;
type Resource = NonNullable<Response["resources"]>[number];

/** Error code: SECURITY_DISABLED when no authorizer is configured. */
export function* describeAcls(
  request: RequestOf<"describeAcls">,
  view: MetadataView,
  { authorizerEnabled }: { readonly authorizerEnabled: boolean },
): Steps<Response> {
  if (!authorizerEnabled) {
    return {
      errorCode: ErrorCode.SECURITY_DISABLED,
      errorMessage: "No Authorizer is configured on the broker",
    };
  }
  const found = yield* aclsMatching(view, filterOf(request));
  const byPattern = new Map<string, AclState[]>();
  yield* mapSteps(found, (acl) => {
    const pattern = `${acl.resourceType}/${acl.patternType}/${acl.resourceName}`;
    const known = byPattern.get(pattern);
    if (known === undefined) byPattern.set(pattern, [acl]);
    else known.push(acl);
  });
  const resources: Resource[] = [];
  for (const acls of byPattern.values()) {
    yield;
    resources.push(yield* resourceOf(acls));
  }
  return { resources };
}

/** Builds the response entry for ACLs that share one pattern. */
function* resourceOf(acls: readonly AclState[]): Steps<Resource> {
  const { resourceType = 0, patternType = 0, resourceName = "" } = acls[0] ?? {};
  return {
    resourceType,
    resourceName,
    patternType,
    acls: yield* mapSteps(acls, ({ principal, host, operation, permissionType }) => ({
      principal,
      host,
      operation,
      permissionType,
    })),
  };
}
