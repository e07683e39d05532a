/**
 * The authorizer reads only the ACLs that cover a resource name. A model that reads all ACLs must
 * decide the same.
 */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../../src/protocol/acl-vocabulary.ts";
import type {
  AuthorizedAction,
  AuthorizerSettings,
  PrincipalAndHost,
} from "../../../../src/state/acls/authorizer.ts";
import { allows, decidingRule } from "../../../../src/state/acls/standard-authorizer.ts";
import type { AclState } from "../../../../src/state/model/metadata-view.ts";
import { type Creation, stateWithAcls } from "./acls.ts";
import "../../../support/property-seed.ts";

function isAllowedByModel(
  acls: readonly AclState[],
  settings: AuthorizerSettings,
  { principal, host }: PrincipalAndHost,
  { operation, resourceType, resourceName }: AuthorizedAction,
): boolean {
  if (settings.superUsers.has(principal)) return true;
  const covering = acls.filter((acl) => {
    if (acl.resourceType !== resourceType) return false;
    if (acl.patternType === PatternType.PREFIXED) return resourceName.startsWith(acl.resourceName);
    return acl.resourceName === "*" || acl.resourceName === resourceName;
  });
  const matching = covering.filter(
    (acl) => ["User:*", principal].includes(acl.principal) && ["*", host].includes(acl.host),
  );
  const hasAcl = (permission: number, operations: readonly number[]) =>
    matching.some((acl) => acl.permissionType === permission && operations.includes(acl.operation));
  if (hasAcl(Permission.DENY, [operation, AclOperation.ALL])) return false;
  const { READ, WRITE, DELETE, ALTER, DESCRIBE, ALTER_CONFIGS, DESCRIBE_CONFIGS } = AclOperation;
  const impliedBy: Record<number, number[]> = {
    [DESCRIBE]: [READ, WRITE, DELETE, ALTER],
    [DESCRIBE_CONFIGS]: [ALTER_CONFIGS],
  };
  const allowing = [operation, AclOperation.ALL, ...(impliedBy[operation] ?? [])];
  if (hasAcl(Permission.ALLOW, allowing)) return true;
  return covering.length === 0 && settings.allowEveryoneIfNoAclFound;
}

const resourceName = fc.oneof(
  fc.string({ unit: fc.constantFrom("a", "b"), minLength: 1, maxLength: 5 }),
  fc.string({ unit: fc.constantFrom("a", "-", "/", "ü", "😀", "*"), minLength: 1, maxLength: 4 }),
);
const principal = fc.constantFrom("User:a", "User:b", "User:*", "Group:a");
const host = fc.constantFrom("*", "10.0.0.1", "10.0.0.2");
const operation = fc.constantFrom(...Object.values(AclOperation).filter((one) => one > 1));
const resourceType = fc.constantFrom(ResourceType.TOPIC, ResourceType.GROUP);

const creation: fc.Arbitrary<Creation> = fc.record({
  resourceType,
  resourceName: fc.oneof(
    { weight: 1, arbitrary: fc.constant("*") },
    { weight: 9, arbitrary: resourceName },
  ),
  resourcePatternType: fc.constantFrom(PatternType.LITERAL, PatternType.PREFIXED),
  principal,
  host,
  operation,
  permissionType: fc.constantFrom(Permission.ALLOW, Permission.ALLOW, Permission.DENY),
});
const request = fc.record({ principal, host, resourceType, resourceName, operation });
const settings = fc.record({
  superUsers: fc.constantFrom(new Set<string>(), new Set(["User:b"])),
  allowEveryoneIfNoAclFound: fc.boolean(),
});

describe("StandardAuthorizer compared with a model", () => {
  it.each([
    ["fewer prefixed", 12, 300],
    ["more prefixed", 400, 25],
  ])(
    "StandardAuthorizer decides like a model on %s ACLs than it reads at once",
    async (_many, maxLength, numRuns) => {
      const acls = fc.array(creation, { maxLength, size: "max" });
      const requests = fc.array(request, { minLength: 20, maxLength: 20 });
      await fc.assert(
        fc.property(acls, requests, settings, (creations, requested, set) => {
          const view = stateWithAcls(creations).view();
          const everyAcl = [...view.acls()];
          for (const one of requested) {
            expect(allows(decidingRule(view, set, one, one))).toBe(
              isAllowedByModel(everyAcl, set, one, one),
            );
          }
        }),
        { numRuns },
      );
    },
  );
});
