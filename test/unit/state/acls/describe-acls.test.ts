import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { complete } from "../../../../src/base/steps.ts";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../../src/protocol/acl-vocabulary.ts";
import { aclsMatching, filterOf, matchesFilter } from "../../../../src/state/acls/acl-filter.ts";
import { describeAcls } from "../decisions.ts";
import { acl, aclFilter, type Filter, stateWithAcls } from "./acls.ts";

const { LITERAL, PREFIXED, MATCH, ANY } = PatternType;

const ENTRIES = [
  acl({ resourceName: "foo" }),
  acl({ resourceName: "foo", operation: AclOperation.WRITE }),
  acl({ resourceName: "foo", resourcePatternType: PREFIXED }),
  acl({ resourceName: "fo", resourcePatternType: PREFIXED }),
  acl({ resourceName: "food" }),
  acl({ resourceName: "food", resourcePatternType: PREFIXED }),
  acl({ resourceName: "*", principal: "User:bob" }),
  acl({ resourceName: "*", resourcePatternType: PREFIXED }),
  acl({ resourceName: "foo", resourceType: ResourceType.GROUP, permissionType: Permission.DENY }),
  acl({ resourceName: "bar", host: "10.0.0.1" }),
];
const state = stateWithAcls(ENTRIES);

/** The described patterns as text. */
function described(changes: Partial<Filter>): string[] {
  const { resources = [] } = describeAcls(aclFilter(changes), state.view(), {
    authorizerEnabled: true,
  });
  const kinds: Record<number, string> = { [LITERAL]: "", [PREFIXED]: "..." };
  return resources.map(({ resourceType, resourceName, patternType, acls }) => {
    return `${resourceType} ${resourceName}${kinds[patternType ?? 0]} ${acls?.length}`;
  });
}

describe("DescribeAcls filters", () => {
  it("DescribeAcls with the pattern type MATCH returns all ACLs that cover a resource name", () => {
    const chosen = described({ resourceNameFilter: "foo", patternTypeFilter: MATCH });
    expect(chosen.sort()).toEqual(["2 * 1", "2 fo... 1", "2 foo 2", "2 foo... 1", "3 foo 1"]);
    const topics = { resourceTypeFilter: ResourceType.TOPIC, resourceNameFilter: "foo" };
    const ofTopics = described({ ...topics, patternTypeFilter: MATCH });
    expect(ofTopics.sort()).toEqual(["2 * 1", "2 fo... 1", "2 foo 2", "2 foo... 1"]);
  });

  it("DescribeAcls filters by the name of the pattern", () => {
    const named = (patternTypeFilter: number) =>
      described({ resourceNameFilter: "foo", patternTypeFilter });
    expect(named(ANY).sort()).toEqual(["2 foo 2", "2 foo... 1", "3 foo 1"]);
    expect(named(LITERAL)).toEqual(["2 foo 2", "3 foo 1"]);
    expect(named(PREFIXED)).toEqual(["2 foo... 1"]);
    expect(described({ resourceNameFilter: "*", patternTypeFilter: LITERAL })).toEqual(["2 * 1"]);
  });

  it("DescribeAcls filters by principal, host, operation and permission type", () => {
    expect(described({ principalFilter: "User:bob" })).toEqual(["2 * 1"]);
    expect(described({ hostFilter: "10.0.0.1" })).toEqual(["2 bar 1"]);
    expect(described({ operation: AclOperation.WRITE })).toEqual(["2 foo 1"]);
    expect(described({ permissionType: Permission.DENY })).toEqual(["3 foo 1"]);
  });

  it("DescribeAcls returns nothing for unknown types", () => {
    expect(described({ patternTypeFilter: 99 })).toEqual([]);
    expect(described({ operation: 99 })).toEqual([]);
    expect(described({ resourceTypeFilter: 99, resourceNameFilter: "foo" })).toEqual([]);
  });

  it("DescribeAcls returns the same ACLs whether it reads those of one resource or all", () => {
    const view = state.view();
    const all = [...view.acls()];
    for (const resourceTypeFilter of [ResourceType.ANY, ResourceType.TOPIC, ResourceType.GROUP]) {
      for (const resourceNameFilter of [
        null,
        "f",
        "fo",
        "foo",
        "food",
        "fooder",
        "*",
        "*a",
        "bar",
      ]) {
        for (const patternTypeFilter of [ANY, MATCH, LITERAL, PREFIXED]) {
          const fields = aclFilter({ resourceTypeFilter, resourceNameFilter, patternTypeFilter });
          const filter = filterOf(fields);
          const ids = complete(aclsMatching(view, filter))
            .map(({ id }) => id)
            .sort();
          const expected = all.filter((entry) => matchesFilter(entry, filter));
          expect(ids).toEqual(expected.map(({ id }) => id).sort());
        }
      }
    }
  });
});

it("DescribeAcls groups ACLs by resource pattern", () => {
  const entry = acl({ resourceName: "bar", host: "10.0.0.1" });
  const { resources } = describeAcls(aclFilter({ hostFilter: "10.0.0.1" }), state.view(), {
    authorizerEnabled: true,
  });
  const { principal, host, operation, permissionType } = entry;
  expect(resources).toEqual([
    {
      resourceType: ResourceType.TOPIC,
      resourceName: "bar",
      patternType: LITERAL,
      acls: [{ principal, host, operation, permissionType }],
    },
  ]);
});

it("DescribeAcls returns an error when no authorizer is configured", () => {
  expect(describeAcls(aclFilter(), state.view(), { authorizerEnabled: false })).toEqual({
    errorCode: ErrorCode.SECURITY_DISABLED,
    errorMessage: "No Authorizer is configured on the broker",
  });
});
