/** The order in which `MetadataView.acls` returns ACLs. */

import type { AclScope } from "../model/metadata-view.ts";
import { KeyRanges } from "./rows/row-key.ts";

/** Sorts scopes in the order of their ACLs, and drops any scope that another one covers. */
export function disjointInOrder(scopes: Iterable<AclScope>): AclScope[] {
  const ranges = Array.from(scopes, (scope) => ({ scope, ...KeyRanges.aclsIn(scope) }));
  ranges.sort((a, b) => Number(a.start > b.start) - Number(a.start < b.start));
  const disjoint: AclScope[] = [];
  let lastEnd = "";
  for (const { scope, start, end } of ranges) {
    if (start < lastEnd) continue;
    disjoint.push(scope);
    lastEnd = end;
  }
  return disjoint;
}
