/**
 * Authorizes operations by ACLs, as Apache's StandardAuthorizer does (KIP-801). Super users are
 * allowed everything. A matching DENY wins over a matching ALLOW. Without a match the operation is
 * denied; allow.everyone.if.no.acl.found applies only to resources that no ACL covers.
 */

import { BoundedCache } from "../../base/bounded-cache.ts";
import {
  AclOperation,
  nameOf,
  PatternType,
  Permission,
  ResourceType,
  WILDCARD,
  WILDCARD_PRINCIPAL,
} from "../../protocol/acl-vocabulary.ts";
import { canonicalAclHost } from "../model/acl-host.ts";
import type { AclState, MetadataView } from "../model/metadata-view.ts";
import { aclsFor, coveringPatterns, type PatternAcls } from "./acl-index.ts";
import type { AuthorizedAction, AuthorizerSettings, PrincipalAndHost } from "./authorizer.ts";
import { isInCidr } from "./cidr.ts";

/** The rule that decides whether an operation is allowed. */
export type Rule =
  | { readonly kind: "super-user" }
  | { readonly kind: "acl"; readonly acl: AclState }
  | { readonly kind: "default"; readonly allowed: boolean };

export const DENIED_BY_DEFAULT: Rule = { kind: "default", allowed: false };

/** For each operation, the operations that imply it when allowed. A DENY implies nothing. */
const IMPLIED_BY: ReadonlyMap<number, readonly number[]> = new Map([
  [
    AclOperation.DESCRIBE,
    [
      AclOperation.DESCRIBE,
      AclOperation.READ,
      AclOperation.WRITE,
      AclOperation.DELETE,
      AclOperation.ALTER,
    ],
  ],
  [AclOperation.DESCRIBE_CONFIGS, [AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS]],
]);

/** True when the rule allows the operation. */
export function allows(rule: Rule): boolean {
  switch (rule.kind) {
    case "super-user":
      return true;
    case "acl":
      return rule.acl.permissionType === Permission.ALLOW;
    case "default":
      return rule.allowed;
  }
}

/** Returns the rule that decides on the action of the requester. */
export function decidingRule(
  view: MetadataView,
  settings: AuthorizerSettings,
  requester: PrincipalAndHost,
  { operation, resourceType, resourceName }: AuthorizedAction,
): Rule {
  if (settings.superUsers.has(requester.principal)) return { kind: "super-user" };
  const patterns = coveringPatterns(view, resourceType, resourceName);
  if (patterns.length === 0) {
    return { kind: "default", allowed: settings.allowEveryoneIfNoAclFound };
  }
  let allowing: AclState | null = null;
  for (const pattern of patterns) {
    const acl = decidingAcl(view, pattern, requester, operation);
    if (acl === null) continue;
    if (acl.permissionType === Permission.DENY) return { kind: "acl", acl };
    allowing = acl;
  }
  return allowing === null ? DENIED_BY_DEFAULT : { kind: "acl", acl: allowing };
}

/**
 * Caches results by pattern. The wildcard, for example, is checked for every topic in a request.
 */
const DECIDING_ACLS = new WeakMap<PatternAcls, BoundedCache<string, AclState | null>>();
const MAX_CACHED = 64;

/** The ACL of this pattern that decides: the first DENY, else an ALLOW, else null. */
function decidingAcl(
  view: MetadataView,
  pattern: PatternAcls,
  requester: PrincipalAndHost,
  operation: number,
): AclState | null {
  let cached = DECIDING_ACLS.get(pattern);
  if (cached === undefined) {
    cached = new BoundedCache(MAX_CACHED);
    DECIDING_ACLS.set(pattern, cached);
  }
  const key = `${operation} ${requester.host} ${requester.principal}`;
  let acl = cached.get(key);
  if (acl === undefined) {
    const matching = aclsFor(view, pattern, requester)
      .filter((acl) => matches(acl, requester, operation))
      .sort(inEvaluationOrder);
    const denying = matching.find(({ permissionType }) => permissionType === Permission.DENY);
    acl = cached.set(key, denying ?? matching.at(-1) ?? null);
  }
  return acl;
}

/** The order in which an Apache controller evaluates the ACLs of a pattern. */
function inEvaluationOrder(a: AclState, b: AclState): number {
  return (
    a.operation - b.operation ||
    compareTexts(a.principal, b.principal) ||
    compareTexts(a.host, b.host) ||
    a.permissionType - b.permissionType
  );
}

function compareTexts(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/**
 * True when the ACL applies to the principal, host and operation. The caller has matched its
 * resource.
 */
function matches(acl: AclState, { principal, host }: PrincipalAndHost, operation: number): boolean {
  if (acl.principal !== principal && acl.principal !== WILDCARD_PRINCIPAL) return false;
  if (!coversHost(acl.host, host)) return false;
  if (acl.operation === AclOperation.ALL || acl.operation === operation) return true;
  if (acl.permissionType !== Permission.ALLOW) return false;
  return IMPLIED_BY.get(operation)?.includes(acl.operation) ?? false;
}

function coversHost(aclHost: string, host: string): boolean {
  return aclHost === WILDCARD || canonicalAclHost(aclHost) === host || isInCidr(host, aclHost);
}

/** The rule as Apache's audit log prints it. */
export function ruleText(rule: Rule): string {
  switch (rule.kind) {
    case "super-user":
      return "SuperUser";
    case "default":
      return rule.allowed ? "DefaultAllow" : "DefaultDeny";
    case "acl": {
      const { resourceType, resourceName, patternType, principal, host } = rule.acl;
      const fields = [
        `resourceType=${nameOf(ResourceType, resourceType)}`,
        `resourceName=${resourceName}`,
        `patternType=${nameOf(PatternType, patternType)}`,
        `principal=${principal}`,
        `host=${host}`,
        `operation=${nameOf(AclOperation, rule.acl.operation)}`,
        `permissionType=${nameOf(Permission, rule.acl.permissionType)}`,
      ];
      return `MatchingAcl(acl=StandardAcl[${fields.join(", ")}])`;
    }
  }
}
