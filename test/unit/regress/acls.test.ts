/** ACLs: which entries apply to a request, and which records they result in. */

import { beforeEach, expect, test } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import type { Uuid } from "../../../src/base/uuid.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../src/protocol/acl-vocabulary.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import type { Stream } from "../../harness/controller/stream.ts";
import { acl, aclFilter, type Creation, stateWithAcls } from "../state/acls/acls.ts";
import { uuid } from "../state/cluster-state.ts";
import { decideDeleteAcls } from "../state/decisions.ts";
import { record } from "../state/records.ts";

const { PREFIXED } = PatternType;
const { resourcePatternType: patternType, ...FIELDS } = acl();
const ENTRY = { ...FIELDS, patternType };
const ENABLED = { authorizerEnabled: true };
/** The principal of connections without authentication. */
const CALLER = "User:ANONYMOUS";

let cluster: Cluster;
let leader: number;
let stream: Stream;

beforeEach(() => begin({}));

function begin(properties: Readonly<Record<string, string>>): void {
  const all = { "authorizer.class.name": STANDARD_AUTHORIZER, ...properties };
  cluster = new Cluster({ seed: 7, controllers: 1, properties: all });
  cluster.format();
  leader = cluster.leader();
  stream = cluster.connect(leader, "10.0.0.7");
}

/** An ACL for topics. By default it allows the caller to alter them. */
function rule(changes: Partial<Creation>): Creation {
  return acl({ principal: CALLER, operation: AclOperation.ALTER, ...changes });
}

function allow(...creations: readonly Creation[]): void {
  const { results } = cluster.callAsPeer(leader, "createAcls", { creations: [...creations] });
  expect(results.map(({ errorCode }) => errorCode)).toEqual(creations.map(() => 0));
}

/**
 * Whether the caller may alter a topic. The topic does not exist, so the request changes nothing.
 */
function mayAlter(name: string): boolean {
  const topics = [{ name, count: 2, assignments: null }];
  const { results } = stream.call("createPartitions", { topics, timeoutMs: 5000 });
  const code = results[0]?.errorCode ?? 0;
  expect([ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]).toContain(
    code,
  );
  return code !== ErrorCode.TOPIC_AUTHORIZATION_FAILED;
}

test("KAFKA-14435: allow.everyone.if.no.acl.found applies only to resources without ACLs", () => {
  begin({ "allow.everyone.if.no.acl.found": "true" });
  expect(mayAlter("orders")).toBe(true);
  allow(rule({ principal: "User:other" }));
  expect(mayAlter("orders")).toBe(false);
  expect(mayAlter("payments")).toBe(true);
  allow(rule({ principal: "User:other", resourcePatternType: PREFIXED, resourceName: "pay" }));
  expect(mayAlter("payments")).toBe(false);
});

test("KAFKA-14265: ACLs of a short prefix and of a longer prefix both count", () => {
  const prefixed = (resourceName: string, changes: Partial<Creation> = {}): Creation =>
    rule({ resourcePatternType: PREFIXED, resourceName, ...changes });
  allow(prefixed("o", { principal: "User:other" }), prefixed("orders-"));
  expect([mayAlter("orders-a"), mayAlter("others")]).toEqual([true, false]);
  allow(prefixed("order"), prefixed("orders-a", { permissionType: Permission.DENY }));
  expect([mayAlter("orders-a"), mayAlter("orders-b"), mayAlter("order")]).toEqual([
    false,
    true,
    true,
  ]);
});

test("KAFKA-13697: an ACL for the operation ALL allows or denies every operation", () => {
  allow(rule({ operation: AclOperation.ALL }));
  expect(mayAlter("orders")).toBe(true);
  allow(rule({ operation: AclOperation.ALL, permissionType: Permission.DENY }));
  expect(mayAlter("orders")).toBe(false);
});

test("KAFKA-13698: the host of an ACL is compared as an IP address, not as a name", () => {
  allow(rule({ host: "localhost" }), rule({ host: "10.0.0.8" }));
  expect(mayAlter("orders")).toBe(false);
  allow(rule({ host: "10.0.0.7" }));
  expect(mayAlter("orders")).toBe(true);
});

test("KAFKA-13889: an ACL that is created and deleted in one batch is gone, a replaced one remains", () => {
  const state = stateWithAcls();
  const [first, second] = [uuid(1), uuid(2)];
  const made = (id: Uuid) => record("accessControlEntry", { ...ENTRY, id });
  const removed = (id: Uuid) => record("removeAccessControlEntry", { id });
  state.apply(made(first), removed(first));
  expect([...state.view().acls()]).toEqual([]);
  state.apply(made(first));
  state.apply(removed(first), made(second));
  expect([...state.view().acls()]).toEqual([{ ...ENTRY, id: second }]);
});

test("KAFKA-13892: DeleteAcls returns an ACL for each of two matching filters and deletes it once", () => {
  const state = stateWithAcls([acl()]);
  const filters = [aclFilter(), aclFilter({ resourceTypeFilter: ResourceType.TOPIC })];
  const { records, response } = decideDeleteAcls({ filters }, state.view(), ENABLED);
  const matchingCounts = response.filterResults?.map(({ matchingAcls }) => matchingAcls?.length);
  expect([records.length, matchingCounts]).toEqual([1, [1, 1]]);
  state.apply(...records);
  expect([...state.view().acls()]).toEqual([]);
});
