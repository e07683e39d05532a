/** The log keeps a cluster's protections, whatever the hosts of its controllers name or omit. */

import { expect, test, vi } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import {
  AUTHORIZER,
  type KeptByHost,
  keptRecord,
  type PropertyValues,
  SUPER_USERS,
} from "../../../../src/controller/config/kept-properties.ts";
import { createControllerNode } from "../../../../src/controller/controller-node.ts";
import { decode } from "../../../../src/protocol/codec.ts";
import { decodeRecord, encodeRecord } from "../../../../src/protocol/metadata-record.ts";
import { readBatches, readRecords } from "../../../../src/protocol/record-batch.ts";
import { bytes, schema } from "../../../../src/protocol/schema/schema.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { fetchFrom } from "../kafka/requests.ts";

const DELETE = "delete.topic.enable";
const ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";
const CLOSED = { [AUTHORIZER]: STANDARD_AUTHORIZER, [SUPER_USERS]: "User:admin" };
const PROTECTED = { ...CLOSED, [DELETE]: "false" };

function deployed(properties: PropertyValues, host: KeptByHost = {}) {
  const createNode: typeof createControllerNode = (sql, options) =>
    createControllerNode(sql, { ...options, kept: host });
  const cluster = new Cluster({ seed: 1, properties, createNode });
  cluster.format();
  const settle = (): void => {
    cluster.leader();
    cluster.run(3000);
  };
  settle();
  return {
    cluster,
    /** Restarts these controllers with other properties. */
    deploy(named: PropertyValues, ids = cluster.ids, newHost = host): void {
      host = newHost;
      for (const id of ids) cluster.start(id, named);
      settle();
    },
    /** Restarts the other leaders, which name `named`, until this controller leads. */
    elect(id: number, named: PropertyValues): void {
      for (let leader = cluster.leader(); leader !== id; leader = cluster.leader()) {
        cluster.kill(leader);
        cluster.leader();
        cluster.start(leader, named);
        settle();
      }
    },
    expectInForce(expected: PropertyValues): void {
      const all = cluster.ids.map((id) => cluster.status(id).protection?.properties);
      expect(all).toEqual([expected, expected, expected]);
    },
  };
}

test("a voter that was down during a deployment leads with its protections", () => {
  const { cluster, deploy, elect, expectInForce } = deployed({});
  cluster.kill(3);
  deploy(PROTECTED, [1, 2]);
  deploy({});
  elect(3, {});
  expectInForce(PROTECTED);
  const { errorCode } = cluster.connect(3).call("describeQuorum", { topics: [] });
  expect(errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
});

test("a leader that still names older values neither uses nor writes them, but a rollback does", () => {
  const older = { ...CLOSED, [SUPER_USERS]: "User:admin;User:former", [DELETE]: "true" };
  const { cluster, deploy, elect, expectInForce } = deployed(older);
  cluster.kill(3);
  deploy(PROTECTED, [1, 2]);
  deploy(older, [3]);
  elect(3, PROTECTED);
  expectInForce(PROTECTED);
  deploy(older, [1]);
  expectInForce(older);
});

test.each([
  ["all voters respond", [1, 2, 3]],
  ["one voter is down", [1, 2]],
])("the first request after a deployment meets its values when %s", (_, ids) => {
  const { cluster } = deployed({ [DELETE]: "true" });
  cluster.kill(3);
  for (const id of ids) cluster.start(id, { [DELETE]: "false" });
  const active = () => ids.map((id) => cluster.parts(id)).find((one) => one.leadership.isActive);
  cluster.runUntil(() => active() !== undefined, "a controller is active");
  expect(active()?.settings.config.deleteTopicEnable).toBe(false);
});

test("a leader waits only a second for voters that do not say what they name", () => {
  const { cluster } = deployed({ [DELETE]: "false" });
  cluster.route = (_from, _to, sent) => (Buffer.from(sent).includes('"named"') ? "lose" : "pass");
  for (const id of cluster.ids) cluster.start(id, { [DELETE]: "true" });
  const leader = () =>
    cluster.ids.map((id) => cluster.parts(id)).find((one) => one.replica.isLeader);
  cluster.runUntil(() => leader() !== undefined, "a controller leads");
  const electedMs = cluster.nowMs;
  cluster.runUntil(() => leader()?.leadership.isActive === true, "it is active");
  expect(cluster.nowMs - electedMs).toBe(1000);
  expect(leader()?.settings.config.deleteTopicEnable).toBe(false);
});

test("a leader sends no records until it knows whether the log keeps an authorizer", () => {
  const { cluster, deploy } = deployed({});
  deploy(PROTECTED);
  deploy({});
  const id = cluster.leader();
  const { log, replica } = cluster.parts(id);
  // A real rebuild outlasts an election only with a large state.
  vi.spyOn(log, "isRebuilding", "get").mockReturnValue(true);
  const response = cluster.connect(id).call("fetch", fetchFrom(cluster, 0, replica.epoch, 0));
  expect(response).toMatchObject({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, responses: [] });
});

test("until then, it refuses a heartbeat as any controller that is not active does", () => {
  const { cluster } = deployed({});
  const id = cluster.leader();
  vi.spyOn(cluster.parts(id).log, "isRebuilding", "get").mockReturnValue(true);
  const response = cluster.connect(id).call("brokerHeartbeat", { brokerId: 101, brokerEpoch: 1n });
  expect(response.errorCode).toBe(ErrorCode.NOT_CONTROLLER);
});

test("a controller forgets values whose record was never committed", () => {
  const { cluster, deploy, expectInForce } = deployed(PROTECTED);
  for (const id of cluster.ids) cluster.start(id, { [DELETE]: "true" });
  const writer = () => cluster.ids.find((id) => cluster.parts(id).leadership.isActive);
  cluster.runUntil(() => writer() !== undefined, "a leader has written the values");
  const former = writer();
  cluster.route = (from, to) => (from === former || to === former ? "fail" : "pass");
  const others = cluster.ids.filter((id) => id !== former);
  for (const id of others) cluster.start(id, {});
  cluster.run(10_000);
  cluster.route = null;
  deploy({}, []);
  expectInForce(PROTECTED);
});

test("a value that was rolled back does not return when it is left out", () => {
  const { cluster, deploy, expectInForce } = deployed({ [DELETE]: "false" });
  deploy({ [DELETE]: "true" });
  cluster.kill(3);
  deploy({ [DELETE]: "false" }, [1, 2]);
  deploy({});
  expectInForce({ [DELETE]: "false" });
});

test("naming the authorizer alone closes the cluster, and leaves the administrator a super user", () => {
  const open = { ...PROTECTED, [SUPER_USERS]: "User:admin;User:old", [ALLOW_EVERYONE]: "true" };
  const { deploy, expectInForce } = deployed(open);
  deploy({});
  expectInForce(open);
  deploy({ [AUTHORIZER]: STANDARD_AUTHORIZER });
  expectInForce(PROTECTED);
  deploy({});
  expectInForce(PROTECTED);
});

test.each([
  ["User:other", "it must include the administrator"],
  ["other", "Invalid principal other"],
])("super.users=%s does not replace the kept value, and is reported", (value, problem) => {
  const { cluster, deploy, expectInForce } = deployed(PROTECTED);
  deploy({ [SUPER_USERS]: value });
  expectInForce(PROTECTED);
  expect(cluster.parts(1).keeper?.problem).toContain(problem);
});

test("an imported value reaches the log, and never overrides it", () => {
  const host = { imported: PROTECTED };
  const { cluster, deploy, expectInForce } = deployed({}, host);
  deploy({}, cluster.ids, {});
  expectInForce(PROTECTED);
  deploy({ [DELETE]: "true" });
  deploy({}, cluster.ids, host);
  expectInForce({ ...CLOSED, [DELETE]: "true" });
});

test("a value that only a follower has imported reaches the log", () => {
  const { cluster, deploy, expectInForce } = deployed({});
  const leader = cluster.leader();
  deploy({}, [(leader % 3) + 1], { imported: PROTECTED });
  expect(cluster.leader()).toBe(leader);
  expectInForce(PROTECTED);
});

test.each(["User:other", "other"])(
  "super.users=%s does not apply to an imported authorizer without super users",
  (value) => {
    const { deploy, expectInForce } = deployed(
      {},
      { imported: { [AUTHORIZER]: STANDARD_AUTHORIZER } },
    );
    deploy({ [SUPER_USERS]: value });
    expectInForce(CLOSED);
  },
);

test("a removal applies once, so a value that is named after it stays", () => {
  const { cluster, deploy, expectInForce } = deployed(PROTECTED);
  deploy({}, cluster.ids, { removals: { [DELETE]: 5 } });
  expectInForce(CLOSED);
  deploy({ [DELETE]: "false" });
  deploy({});
  expectInForce(PROTECTED);
});

test("a controller with a new disk serves no client and deletes no history until it has the values", () => {
  const { cluster, deploy } = deployed({});
  deploy(PROTECTED);
  deploy({});
  for (const id of [1, 2]) cluster.kill(id);
  cluster.loseStorage(3);
  cluster.start(1, {});
  cluster.start(2, {});
  const describe = () => cluster.connect(3).call("describeCluster", { endpointType: 2 }).errorCode;
  const isOpen = () => cluster.status(3).role !== "recovering";
  cluster.runUntil(isOpen, "controller 3 opens");
  expect(cluster.status(3).protection).toBe(undefined);
  expect(cluster.parts(3).settings.config.snapshots.retentionMs).toBe(Infinity);
  // It knows a high watermark before it has fetched the whole log.
  cluster.runUntil(() => {
    if (cluster.status(3).protection !== undefined) return true;
    expect(describe()).toBe(ErrorCode.NOT_CONTROLLER);
    return false;
  }, "controller 3 has the values");
  cluster.run(10_000);
  expect(describe()).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
});

test("the record has no other property, and is written once", () => {
  const named = { [DELETE]: "false", "delegation.token.secret.key": "a secret" };
  const { cluster, deploy } = deployed(named);
  deploy(named);
  const { log } = cluster.parts(1);
  const records = [...readBatches(log.read(0, 2 ** 20, log.endOffset))]
    .flatMap((batch) => (batch.control ? [] : readRecords(batch)))
    .map(({ value }) => decodeRecord(value));
  expect(records.filter(({ type }) => type === "keptProperties")).toEqual([
    keptRecord({ values: { [DELETE]: "false" }, removalMs: 0 }),
  ]);
});

test("a build that knows only the tag of the other extension records reads an empty NoOpRecord", () => {
  const own = bytes("0+", { nullable: "0+", tag: 1000, default: null });
  const value = encodeRecord(keptRecord({ values: PROTECTED, removalMs: 0 }));
  expect([...value.subarray(0, 3)]).toEqual([1, 20, 0]);
  const carrier = schema("NoOpRecord", "0", "0+", { own });
  expect(decode(carrier, 0, value.subarray(3))).toEqual({ own: null });
});
