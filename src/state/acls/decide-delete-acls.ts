/** DeleteAcls (KIP-140, KIP-290): removes the ACLs that match the filters and returns them. */

import { ErrorCode } from "../../base/error-code.ts";
import { isPause, mapSteps, type Steps } from "../../base/steps.ts";
import { SIZE } from "../../limits/limits.ts";
import { ResourceType } from "../../protocol/acl-vocabulary.ts";
import type { RequestOf, ResponseInit } from "../../protocol/apis.ts";
import { type Decision, MAX_RECORDS_PER_USER_OP, responseOnly } from "../model/decision.ts";
import type { AclScope, AclState, MetadataView } from "../model/metadata-view.ts";
import { excessSize, RESPONSE_ENTRY_BYTES } from "../model/text-size.ts";
import {
  type AclFilter,
  aclCandidates,
  filterOf,
  hasUnknownEntry,
  hasUnknownPattern,
  patternsOf,
} from "./acl-filter.ts";
import { FilterIndex } from "./filter-index.ts";

type Response = ResponseInit<"deleteAcls">;
type FilterResult = NonNullable<Response["filterResults"]>[number];

interface Search {
  readonly filter: AclFilter;
  readonly matches: AclState[];
}

/**
 * With more scopes than this, we make one pass over all ACLs instead. Each scope costs a scan, and
 * they are all sorted without a pause.
 */
const MAX_SCOPES = 20_000;

/**
 * Error codes for one filter: INVALID_REQUEST. For all of them: INVALID_REQUEST, SECURITY_DISABLED.
 */
export function* decideDeleteAcls(
  { filters }: RequestOf<"deleteAcls">,
  view: MetadataView,
  { authorizerEnabled }: { readonly authorizerEnabled: boolean },
): Steps<Decision<Response>> {
  const refuseAll = (errorCode: number, errorMessage: string): Decision<Response> =>
    responseOnly({ filterResults: filters.map(() => ({ errorCode, errorMessage })) });
  if (!authorizerEnabled) {
    return refuseAll(ErrorCode.SECURITY_DISABLED, "No Authorizer is configured.");
  }
  const searches = filters.map((fields): Search => ({ filter: filterOf(fields), matches: [] }));
  const removed = (yield* search(view, searches)) ? yield* distinctMatches(searches) : null;
  if (removed === null) {
    const message = `Cannot remove more than ${MAX_RECORDS_PER_USER_OP} acls in a single delete operation.`;
    return refuseAll(ErrorCode.INVALID_REQUEST, message);
  }
  const filterResults = yield* mapSteps(searches, ({ filter, matches }): FilterResult => {
    const problem = filterProblem(filter);
    if (problem !== null) return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: problem };
    return { errorMessage: null, matchingAcls: matches.map(matchingAcl) };
  });
  return {
    records: removed.map(({ id }) => ({
      type: "removeAccessControlEntry",
      version: 0,
      data: { id },
    })),
    atomic: true,
    response: { filterResults },
    keepsClusterAcls: removed.every(({ resourceType }) => resourceType !== ResourceType.CLUSTER),
  };
}

function filterProblem(filter: AclFilter): string | null {
  if (hasUnknownPattern(filter)) return "Unknown patternFilter.";
  return hasUnknownEntry(filter) ? "Unknown entryFilter." : null;
}

/**
 * Indexes the valid filters. `scopes` contain all their matches; null when all ACLs have to be
 * read.
 */
function* indexOf(
  view: MetadataView,
  searches: readonly Search[],
): Steps<{ index: FilterIndex<AclState[]>; scopes: AclScope[] | null }> {
  const index = new FilterIndex<AclState[]>();
  let scopes: AclScope[] | null = [];
  for (const { filter, matches } of searches) {
    yield;
    if (filterProblem(filter) !== null) continue;
    for (const pattern of patternsOf(view, filter) ?? [null]) {
      index.add(filter, pattern, matches);
      if (pattern === null || scopes?.length === MAX_SCOPES) scopes = null;
      else scopes?.push({ ...pattern, principal: filter.principal ?? undefined });
      yield;
    }
  }
  return { index, scopes };
}

/**
 * Collects the matches of the filters, and reads no ACL twice. Returns false as soon as there are
 * too many.
 */
function* search(view: MetadataView, searches: readonly Search[]): Steps<boolean> {
  const { index, scopes } = yield* indexOf(view, searches);
  let matched = 0;
  let responseBytes = 0;
  for (const acl of aclCandidates(view, scopes)) {
    yield;
    if (isPause(acl)) continue;
    const found = index.matching(acl);
    for (const matches of found) matches.push(acl);
    matched += Math.min(found.length, 1);
    if (found.length > 0) responseBytes += found.length * (RESPONSE_ENTRY_BYTES + excessSize(acl));
    if (matched > MAX_RECORDS_PER_USER_OP || responseBytes > SIZE.responseBytes) return false;
  }
  return true;
}

/**
 * The distinct ACLs to remove, or null if there are too many. As in Kafka, once the limit is
 * reached, even a repeated match exceeds it.
 */
function* distinctMatches(searches: readonly Search[]): Steps<AclState[] | null> {
  const removed = new Set<AclState>();
  for (const { matches } of searches) {
    for (const acl of matches) {
      if (removed.size >= MAX_RECORDS_PER_USER_OP) return null;
      removed.add(acl);
      yield;
    }
  }
  return [...removed];
}

function matchingAcl({
  id: _,
  ...acl
}: AclState): NonNullable<FilterResult["matchingAcls"]>[number] {
  return { ...acl, errorMessage: null };
}
