/**
 * The work of requests on many ACLs: it is not the product of two sizes, and no step reads all ACLs
 * of a pattern.
 */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { complete, mapSteps } from "../../../../src/base/steps.ts";
import { DEFAULT_UNITS } from "../../../../src/base/work-budget.ts";
import type { Page } from "../../../../src/controller/call-data/api.ts";
import type { ReadContext } from "../../../../src/controller/requests/reads/queries/read-entry.ts";
import { listReads } from "../../../../src/controller/requests/reads/queries/read-lists.ts";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../../src/protocol/acl-vocabulary.ts";
import { filterOf, matchesFilter } from "../../../../src/state/acls/acl-filter.ts";
import { decideCreateAcls } from "../../../../src/state/acls/decide-create-acls.ts";
import { decideDeleteAcls } from "../../../../src/state/acls/decide-delete-acls.ts";
import { describeAcls } from "../../../../src/state/acls/describe-acls.ts";
import { allows, decidingRule } from "../../../../src/state/acls/standard-authorizer.ts";
import { countedWork } from "../counted-work.ts";
import { acl, aclFilter, type Filter, stateWithAcls } from "./acls.ts";

const ACLS = 3000;
/** Reading one ACL and inspecting it costs about three units. */
const ONE_PASS = 3 * ACLS;
const ENABLED = { authorizerEnabled: true };
const ORDERS = { resourceTypeFilter: ResourceType.TOPIC, resourceNameFilter: "orders" };

const hostOf = (i: number) => `10.0.${i >> 8}.${i & 255}`;
const principals = stateWithAcls(
  Array.from({ length: ACLS }, (_, i) => acl({ principal: `User:${i}` })),
);
const hosts = stateWithAcls(Array.from({ length: ACLS }, (_, i) => acl({ host: hostOf(i) })));

test.each<[string, Partial<Filter>]>([
  ["no resource", {}],
  ["one pattern", ORDERS],
  ["all patterns that cover a name", { ...ORDERS, patternTypeFilter: PatternType.MATCH }],
])("DeleteAcls reads each ACL once for many filters that name %s", (_, changes) => {
  const filters = Array.from({ length: 100 }, (__, i) =>
    aclFilter({ ...changes, hostFilter: hostOf(i) }),
  );
  const { result, units, longestStep } = countedWork(hosts, (view) =>
    decideDeleteAcls({ filters }, view, ENABLED),
  );
  expect(result.records).toHaveLength(100);
  expect(units).toBeLessThan(ONE_PASS + 10 * filters.length);
  expect(longestStep).toBeLessThan(DEFAULT_UNITS / 4);
});

test("DeleteAcls for one principal reads no ACLs of the other principals of a pattern", () => {
  const filters = [aclFilter({ ...ORDERS, principalFilter: "User:7" })];
  const { result, units } = countedWork(principals, (view) =>
    decideDeleteAcls({ filters }, view, ENABLED),
  );
  expect(result.records).toHaveLength(1);
  expect(units).toBeLessThan(30);
});

test.each([
  ["principals", principals, { principal: "User:7" }],
  ["hosts", hosts, { host: hostOf(7) }],
])("CreateAcls finds a duplicate without reading the other %s of a pattern", (_, state, own) => {
  const creations = [acl(own), acl({ ...own, operation: AclOperation.WRITE })];
  const context = { ...ENABLED, prng: Prng.fromNumber(1) };
  const { result, units } = countedWork(state, (view) =>
    decideCreateAcls({ creations }, view, context),
  );
  expect(result.records).toMatchObject([{ data: { operation: AclOperation.WRITE } }]);
  expect(units).toBeLessThan(30);
});

test.each([
  ["principals", principals, "User:7"],
  ["hosts", hosts, "User:alice"],
])("the authorizer does not read the other %s of a pattern", (_, state, principal) => {
  const settings = { superUsers: new Set<string>(), allowEveryoneIfNoAclFound: true };
  const action = {
    operation: AclOperation.READ,
    resourceType: ResourceType.TOPIC,
    resourceName: "orders",
  };
  const { result, units } = countedWork(state, (view) =>
    mapSteps([principal, "User:other"], (name) => {
      return allows(decidingRule(view, settings, { principal: name, host: hostOf(7) }, action));
    }),
  );
  expect(result).toEqual([true, false]);
  expect(units).toBeLessThan(100);
});

test("the authorizer finds the wildcard principal and CIDR blocks among many ACLs of a pattern", () => {
  const others = Array.from({ length: 20 }, (_, i) => acl({ principal: `User:${i}` }));
  const view = stateWithAcls([
    ...others,
    acl({ principal: "User:*", host: "10.0.0.0/24" }),
    acl({ principal: "User:*", host: "10.0.0.2", permissionType: Permission.DENY }),
    acl({ host: "10.0.0.0/31", permissionType: Permission.DENY }),
  ]).view();
  const settings = { superUsers: new Set<string>(), allowEveryoneIfNoAclFound: false };
  const action = {
    operation: AclOperation.READ,
    resourceType: ResourceType.TOPIC,
    resourceName: "orders",
  };
  const allowed = ["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.1.1"].filter((host) =>
    allows(decidingRule(view, settings, { principal: "User:alice", host }, action)),
  );
  expect(allowed).toEqual(["10.0.0.3"]);
});

test("DescribeAcls can pause among the ACLs of one pattern", () => {
  const { result, longestStep } = countedWork(principals, (view) =>
    describeAcls(aclFilter(ORDERS), view, ENABLED),
  );
  expect(result.resources?.[0]?.acls).toHaveLength(ACLS);
  expect(longestStep).toBeLessThan(DEFAULT_UNITS / 4);
});

test("all pages of the ACLs of one pattern together cost about one pass", () => {
  const filter = filterOf(aclFilter(ORDERS));
  const ids = new Set<string>();
  let total = 0;
  let after: string | null = null;
  const context = { areAclsServed: true } as ReadContext;
  do {
    const page: Page = { after, limit: 250 };
    const { result, units } = countedWork(principals, (view) =>
      listReads.acls.run(view, { filter, page }, context),
    );
    for (const { id } of result.acls) ids.add(id);
    total += units;
    after = result.next;
  } while (after !== null);
  expect(ids.size).toBe(ACLS);
  expect(total).toBeLessThan(1.1 * ONE_PASS);
});

test("DeleteAcls returns the ACLs that a comparison of each filter with each ACL finds", async () => {
  const name = fc.string({ unit: fc.constantFrom("a", "-", "*"), minLength: 1, maxLength: 3 });
  const principal = fc.constantFrom("User:a", "User:a-b", "User:*");
  const host = fc.constantFrom("*", "10.0.0.1", "10.0.0.0/8");
  const creation = fc.record({
    resourceType: fc.integer({ min: 2, max: 3 }),
    resourceName: name,
    resourcePatternType: fc.integer({ min: 3, max: 4 }),
    principal,
    host,
    operation: fc.integer({ min: 2, max: 3 }),
    permissionType: fc.integer({ min: 2, max: 3 }),
  });
  const filter = fc.record({
    resourceTypeFilter: fc.integer({ min: 1, max: 3 }),
    resourceNameFilter: fc.option(name, { freq: 6 }),
    patternTypeFilter: fc.integer({ min: 1, max: 4 }),
    principalFilter: fc.option(principal, { freq: 2 }),
    hostFilter: fc.option(host, { freq: 2 }),
    operation: fc.integer({ min: 1, max: 3 }),
    permissionType: fc.integer({ min: 1, max: 3 }),
  });
  const creations = fc.array(creation, { maxLength: 150, size: "max" });
  await fc.assert(
    fc.property(creations, fc.array(filter, { maxLength: 8 }), (created, filters) => {
      const view = stateWithAcls(created).view();
      const expected = filters.map((one) =>
        [...view.acls()].filter((entry) => matchesFilter(entry, filterOf(one))),
      );
      const { response, records } = complete(decideDeleteAcls({ filters }, view, ENABLED));
      expect(response.filterResults?.map(({ matchingAcls }) => matchingAcls)).toEqual(
        expected.map((matches) =>
          matches.map(({ id: _, ...entry }) => ({ ...entry, errorMessage: null })),
        ),
      );
      const ids = new Set(expected.flat().map(({ id }) => id));
      expect(records.map(({ data }) => data)).toEqual([...ids].map((id) => ({ id })));
    }),
    { numRuns: 100 },
  );
});

test("the authorizer does not read the ACLs with a long common prefix again for each character", () => {
  const resourceName = "x".repeat(255);
  const own = { resourceName, resourcePatternType: PatternType.PREFIXED };
  const state = stateWithAcls(
    Array.from({ length: 17 }, (_, i) => acl({ ...own, principal: `User:${i}` })),
  );
  const settings = { superUsers: new Set<string>(), allowEveryoneIfNoAclFound: false };
  const action = { operation: AclOperation.READ, resourceType: ResourceType.TOPIC, resourceName };
  const { result, units } = countedWork(state, (view) =>
    mapSteps(["User:7", "User:other"], (principal) =>
      allows(decidingRule(view, settings, { principal, host: "10.0.0.1" }, action)),
    ),
  );
  expect(result).toEqual([true, false]);
  expect(units).toBeLessThan(8 * resourceName.length);
});

test("the authorizer does not read the CIDR blocks of a pattern again for a further address", () => {
  const blocks = Array.from({ length: 200 }, (_, i) => acl({ host: `${hostOf(i)}/32` }));
  const state = stateWithAcls(blocks);
  const settings = { superUsers: new Set<string>(), allowEveryoneIfNoAclFound: false };
  const action = { operation: AclOperation.READ, resourceType: ResourceType.TOPIC };
  const { result, units } = countedWork(state, (view) =>
    mapSteps([7, 8, 9, 300], (i) => {
      const requester = { principal: "User:alice", host: hostOf(i) };
      return allows(decidingRule(view, settings, requester, { ...action, resourceName: "orders" }));
    }),
  );
  expect(result).toEqual([true, true, true, false]);
  expect(units).toBeLessThan(3 * blocks.length);
});
