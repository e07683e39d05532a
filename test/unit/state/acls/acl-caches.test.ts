/** The authorizer caches the ACLs that it has read. A cache must never change a decision. */

import { expect, test } from "vitest";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../../src/protocol/acl-vocabulary.ts";
import { allows, decidingRule } from "../../../../src/state/acls/standard-authorizer.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { CachedState } from "../cached-state.ts";
import { uuid } from "../cluster-state.ts";
import { record } from "../records.ts";
import { acl, type Creation } from "./acls.ts";

/** With this setting, ACLs that are overlooked open a resource to everyone. */
const SETTINGS = { superUsers: new Set<string>(), allowEveryoneIfNoAclFound: true };
const READ = {
  operation: AclOperation.READ,
  resourceType: ResourceType.TOPIC,
  resourceName: "orders",
};

function created(id: number, changes: Partial<Creation> = {}) {
  const { resourcePatternType: patternType, ...entry } = acl(changes);
  return record("accessControlEntry", { ...entry, patternType, id: uuid(id) });
}

const removed = (id: number) => record("removeAccessControlEntry", { id: uuid(id) });

function canRead(view: MetadataView, action = {}, sender = {}): boolean {
  const requester = { principal: "User:alice", host: "10.0.0.1", ...sender };
  return allows(decidingRule(view, SETTINGS, requester, { ...READ, ...action }));
}

/** ACLs for other users. From 17 on, the authorizer reads and caches them in another way. */
function crowd(length: number, resource: Partial<Creation> = {}, firstId = 10) {
  return Array.from({ length }, (_, i) =>
    created(firstId + i, { ...resource, principal: `User:${i}` }),
  );
}

const RESOURCES = [
  { resourceName: "orders" },
  { resourceName: "*" },
  { resourceName: "ord", resourcePatternType: PatternType.PREFIXED },
];

const CASES = RESOURCES.flatMap((resource) => [1, 20].map((count) => [resource, count] as const));

test.each(CASES)(
  "a new or deleted ACL takes effect at once on %j, beside %i other ACLs",
  (resource, count) => {
    const state = new CachedState().apply(...crowd(count, resource));
    const denial = created(2, { ...resource, permissionType: Permission.DENY });
    expect(canRead(state.view())).toBe(false);
    expect(canRead(state.apply(created(1, resource)).view())).toBe(true);
    expect(canRead(state.apply(denial).view())).toBe(false);
    expect(canRead(state.apply(removed(2)).view())).toBe(true);
    expect(canRead(state.apply(removed(1)).view())).toBe(false);
  },
);

test.each(CASES)(
  "a cached permission on %j, beside %i ACLs, serves no other request",
  (resource, count) => {
    const group = { resourceType: ResourceType.GROUP };
    const view = new CachedState()
      .apply(...crowd(count, resource), ...crowd(count, { ...resource, ...group }, 40))
      .apply(created(1, { ...resource, host: "10.0.0.0/24" }))
      .view();
    expect(canRead(view)).toBe(true);
    expect(canRead(view, {}, { principal: "User:bob" })).toBe(false);
    expect(canRead(view, {}, { host: "10.0.1.1" })).toBe(false);
    expect(canRead(view, { operation: AclOperation.WRITE })).toBe(false);
    expect(canRead(view, group)).toBe(false);
  },
);

test("a cached permission on a name serves neither another name nor the same prefix", () => {
  const view = new CachedState()
    .apply(created(1), ...crowd(20), ...crowd(20, { resourceName: "other" }, 40))
    .apply(...crowd(20, { resourcePatternType: PatternType.PREFIXED }, 70))
    .view();
  const allowed = ["orders", "other", "orders2"].filter((resourceName) =>
    canRead(view, { resourceName }),
  );
  expect(allowed).toEqual(["orders"]);
});

test.each(CASES)(
  "each kind of DENY on %j, beside %i ACLs, overrides an ALLOW",
  (resource, count) => {
    const state = new CachedState().apply(created(1), ...crowd(count, resource));
    for (const principal of ["User:alice", "User:*"]) {
      for (const host of ["10.0.0.1", "10.0.0.0/24", "*"]) {
        state.apply(created(2, { ...resource, principal, host, permissionType: Permission.DENY }));
        expect(canRead(state.view()), `${principal} at ${host}`).toBe(false);
        expect(canRead(state.apply(removed(2)).view())).toBe(true);
      }
    }
  },
);

test("a cached prefix covers only names that begin with it", () => {
  const view = new CachedState()
    .apply(created(1, RESOURCES[2]), ...crowd(1, { resourceName: "*" }))
    .view();
  expect(
    ["orders", "records", "or"].filter((resourceName) => canRead(view, { resourceName })),
  ).toEqual(["orders"]);
});
