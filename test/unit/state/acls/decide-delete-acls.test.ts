/** DeleteAcls. Every error code and message is one that Apache Kafka 4.4.0 returned. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { AclOperation, ResourceType } from "../../../../src/protocol/acl-vocabulary.ts";
import { changesAdmission } from "../../../../src/state/record-effects.ts";
import { decideDeleteAcls } from "../decisions.ts";
import { acl, aclFilter, type Filter, SIMILAR_ACLS, stateWithAcls } from "./acls.ts";

const { INVALID_REQUEST, SECURITY_DISABLED } = ErrorCode;

function decide(filters: readonly Filter[], state = stateWithAcls(), authorizerEnabled = true) {
  return decideDeleteAcls({ filters: [...filters] }, state.view(), { authorizerEnabled });
}

describe("DeleteAcls", () => {
  it("DeleteAcls removes matching ACLs by id and returns them", () => {
    const state = stateWithAcls([acl(), acl({ resourceName: "other" })]);
    const [chosen] = state.view().acls();
    const { records, response, atomic } = decide(
      [aclFilter({ resourceNameFilter: "orders" })],
      state,
    );
    expect(records).toEqual([
      { type: "removeAccessControlEntry", version: 0, data: { id: chosen?.id } },
    ]);
    expect(atomic).toBe(true);
    const { id: _, ...entry } = chosen ?? { id: "" };
    expect(response).toEqual({
      filterResults: [{ errorMessage: null, matchingAcls: [{ ...entry, errorMessage: null }] }],
    });
    state.apply(...records);
    expect([...state.view().acls()].map(({ resourceName }) => resourceName)).toEqual(["other"]);
  });

  it("DeleteAcls removes an ACL once that two filters match, and returns it for both", () => {
    const state = stateWithAcls([acl()]);
    const none = aclFilter({ resourceNameFilter: "none" });
    const { records, response } = decide([aclFilter(), aclFilter(), none], state);
    expect(records).toHaveLength(1);
    expect(response.filterResults?.map(({ matchingAcls }) => matchingAcls?.length)).toEqual([
      1, 1, 0,
    ]);
  });
});

describe("DeleteAcls refuses a single filter", () => {
  it("DeleteAcls refuses a filter with an unknown type, operation or permission", () => {
    const { records, response } = decide(
      [
        aclFilter({ resourceTypeFilter: 99, operation: 99 }),
        aclFilter({ patternTypeFilter: 99 }),
        aclFilter({ operation: 99 }),
        aclFilter({ permissionType: 99 }),
        aclFilter({ operation: AclOperation.READ }),
      ],
      stateWithAcls([acl()]),
    );
    const pattern = { errorCode: INVALID_REQUEST, errorMessage: "Unknown patternFilter." };
    const entry = { errorCode: INVALID_REQUEST, errorMessage: "Unknown entryFilter." };
    expect(response.filterResults?.slice(0, 4)).toEqual([pattern, pattern, entry, entry]);
    expect(response.filterResults?.[4]?.matchingAcls).toHaveLength(1);
    expect(records).toHaveLength(1);
  });
});

describe("DeleteAcls refuses the whole request", () => {
  it("DeleteAcls refuses the whole request when no authorizer is configured", () => {
    const filters = [aclFilter(), aclFilter({ resourceTypeFilter: 99 })];
    const { records, response } = decide(filters, stateWithAcls([acl()]), false);
    expect(records).toEqual([]);
    const errorMessage = "No Authorizer is configured.";
    const disabled = { errorCode: SECURITY_DISABLED, errorMessage };
    expect(response).toEqual({ filterResults: [disabled, disabled] });
  });

  it("DeleteAcls refuses filters that match more than 10,000 ACLs, counted for each filter", () => {
    const many = Array.from({ length: 10_000 }, (_, i) => acl({ resourceName: `t${i}` }));
    const state = stateWithAcls(many);
    expect(decide([aclFilter()], state).records).toHaveLength(10_000);
    const again = aclFilter({ resourceNameFilter: "t1" });
    const { records, response } = decide([aclFilter(), again], state);
    expect(records).toEqual([]);
    const errorMessage = "Cannot remove more than 10000 acls in a single delete operation.";
    const tooMany = { errorCode: INVALID_REQUEST, errorMessage };
    expect(response).toEqual({ filterResults: [tooMany, tooMany] });
  });

  it("DeleteAcls refuses a request whose response would list more than 131,072 ACLs", () => {
    const state = stateWithAcls(
      Array.from({ length: 100 }, (_, i) => acl({ principal: `U:${i}` })),
    );
    const filters = Array.from({ length: 1311 }, () => aclFilter());
    const [one, another] = decide(filters, state).response.filterResults ?? [];
    expect([one?.errorCode, another?.matchingAcls]).toEqual([INVALID_REQUEST, undefined]);
    const { records, response } = decide(filters.slice(1), state);
    expect(records).toHaveLength(100);
    expect(response.filterResults?.at(-1)?.matchingAcls).toHaveLength(100);
  });
});

it("DeleteAcls keeps an ACL that differs from the filter in any field", () => {
  const state = stateWithAcls(SIMILAR_ACLS);
  // This filter matches nothing, but makes the request read every ACL.
  const broad = aclFilter({ hostFilter: "nowhere" });
  for (const one of state.view().acls()) {
    const filter = {
      resourceTypeFilter: one.resourceType,
      resourceNameFilter: one.resourceName,
      patternTypeFilter: one.patternType,
      principalFilter: one.principal,
      hostFilter: one.host,
      operation: one.operation,
      permissionType: one.permissionType,
    };
    for (const filters of [[filter], [filter, broad]])
      expect(decide(filters, state).records).toMatchObject([{ data: { id: one.id } }]);
  }
});

it("DeleteAcls changes who is admitted if even one deleted ACL is on the cluster", () => {
  const onCluster = acl({ resourceType: ResourceType.CLUSTER, resourceName: "kafka-cluster" });
  expect(changesAdmission(decide([aclFilter()], stateWithAcls([acl()])))).toBe(false);
  expect(changesAdmission(decide([aclFilter()], stateWithAcls([acl(), onCluster])))).toBe(true);
});
