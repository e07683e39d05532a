/** Deletion protection refuses whatever discards the messages of a topic. */

import { beforeAll, expect, test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import { EXEMPTION_MS } from "../../../../src/state/policies/decide-policy-change.ts";
import { acl } from "../../state/acls/acls.ts";
import { PolicyCluster } from "./policy-cluster.ts";

const UNKNOWN = "the unknown value in the brokers' files";
const DELETION = "deleting it discards all its messages";

function refusal(topic: string, problem: string): string {
  return `Policy keep protects topic ${topic}: ${problem}. To allow this for an hour, run \`quorate topic unprotect ${topic}\`.`;
}
const discards = (topic: string, name: string, from: string, to: string) =>
  refusal(topic, `changing ${name} from ${from} to ${to} can discard messages`);

async function protectedCluster(): Promise<PolicyCluster> {
  // The properties of a controller say nothing about the files of the brokers.
  const cluster = await PolicyCluster.start({ "log.retention.ms": "5" });
  await cluster.set("keep", "kept", { deletion_protection: true });
  return cluster;
}

let shared: PolicyCluster;
let topicCount = 0;
beforeAll(async () => {
  shared = await protectedCluster();
});

test("a protected topic survives its deletion by name and by id, and the others of the request do not", () => {
  shared.add(["kept-a", "kept-b", "other"]);
  const { topicId = "" } = shared.view.topicByName("kept-b") ?? {};
  expect(shared.delete({ topicId }, "kept-a", "other")).toEqual([
    refusal("kept-b", DELETION),
    refusal("kept-a", DELETION),
    "ok",
  ]);
  expect(shared.view.topics("", 9).map(({ name }) => name)).toEqual(["kept-a", "kept-b"]);
});

test.each([
  ["retention.ms", "2000", "1999", "2000", "1999"],
  ["retention.ms", "-1", " +9000 ", "-1 (unlimited)", "9000"],
  ["retention.ms", null, "9000", UNKNOWN, "9000"],
  ["retention.bytes", "-5", "1", "-1 (unlimited)", "1"],
  ["cleanup.policy", "compact", "delete, compact", "compact", "compact,delete"],
  ["cleanup.policy", "delete", "compact", "delete", "compact"],
  ["cleanup.policy", null, "delete", UNKNOWN, "delete"],
])("%s cannot change from %s to %s", (name, before, after, from, to) => {
  const topic = `kept-${topicCount++}`;
  shared.add(topic, { configs: before === null ? {} : { [name]: before } });
  const { offset } = shared.view;
  const expected = [discards(topic, name, from, to)];
  const all = { [name]: after };
  expect(shared.alter([topic, { [name]: after }])).toEqual(expected);
  expect(shared.replace(topic, all)).toEqual(expected);
  expect(shared.replace(topic, all, true)).toEqual(expected);
  expect(shared.view.offset).toBe(offset);
});

test.each([
  [{ "retention.ms": "2000" }, { "retention.ms": "2001" }],
  [{}, { "retention.ms": "9223372036854775807" }],
  [{}, { "retention.ms": "-1", "retention.bytes": "-1" }],
  [{ "cleanup.policy": "compact,delete" }, { "cleanup.policy": "delete,compact" }],
  [{ "cleanup.policy": "compact,delete" }, { "cleanup.policy": "compact" }],
  [{ "cleanup.policy": "compact" }, { "cleanup.policy": "compact", "retention.ms": "1" }],
  [{ "segment.ms": "2000" }, { "max.message.bytes": "5" }],
])("configs can change from %j to %j, which discards nothing", (before, after) => {
  const topic = `kept-${topicCount++}`;
  shared.add(topic, { configs: before });
  expect(shared.replace(topic, after)).toEqual(["ok"]);
});

test("tiered storage cannot be disabled", async () => {
  const cluster = await PolicyCluster.start({ "remote.log.storage.system.enable": "true" });
  await cluster.set("keep", "kept", { deletion_protection: true });
  cluster.add("kept", { configs: { "remote.storage.enable": "true" } });
  const disable = { "remote.storage.enable": "false", "remote.log.delete.on.disable": "true" };
  expect(cluster.alter(["kept", disable])).toEqual([
    discards("kept", "remote.storage.enable", "true", "false"),
  ]);
});

test("the defaults of the cluster and of each broker cannot shorten a topic that inherits them", async () => {
  const cluster = await protectedCluster();
  const retention = (value: string | null) => ({ "log.retention.ms": value });
  const lowers = (from: string, to: string) => [discards("kept-b", "retention.ms", from, to)];
  cluster.add("kept-a", { configs: { "retention.ms": "7000" } });
  cluster.add("kept-compact", { configs: { "cleanup.policy": "compact" } });
  expect(cluster.alter([null, retention("5000")], [12, retention("6000")])).toEqual(["ok", "ok"]);
  cluster.add("kept-b");
  expect(cluster.alter([null, retention("4000")])).toEqual(lowers("5000", "4000"));
  expect(cluster.alter([null, retention(null)])).toEqual(lowers("5000", UNKNOWN));
  expect(cluster.alter([null, retention("invalid")])).toEqual(lowers("5000", UNKNOWN));
  expect(cluster.replace(null, { "num.io.threads": "4" })).toEqual(lowers("5000", UNKNOWN));
  expect(cluster.alter([11, retention("4000")])).toEqual(lowers("5000", "4000"));
  expect(cluster.alter([12, retention(null)])).toEqual(lowers("6000", "5000"));
  expect(cluster.alter(["kept-b", { "retention.ms": "5500" }])).toEqual(lowers("6000", "5500"));
  expect(cluster.alter([11, { "log.cleanup.policy": "compact" }])).toEqual([
    discards("kept-a", "cleanup.policy", UNKNOWN, "compact"),
  ]);
  expect(cluster.alter([null, retention("-2")], [12, retention(null)])).toEqual(["ok", "ok"]);
});

test.each([
  ["retention.ms", "-1"],
  ["retention.bytes", "-1"],
  ["cleanup.policy", "compact"],
])("a topic keeps its own %s, even if the default is the same", async (name, value) => {
  const cluster = await protectedCluster();
  cluster.alter([null, { [`log.${name}`]: value }]);
  cluster.add("kept", { configs: { [name]: value } });
  const problem = `without its own ${name}, the defaults of the brokers can discard messages`;
  expect(cluster.alter(["kept", { [name]: null }])).toEqual([refusal("kept", problem)]);
  expect(cluster.replace("kept", {})).toEqual([refusal("kept", problem)]);
});

test("a topic that is compacted only by default cannot get a lower retention", async () => {
  const cluster = await protectedCluster();
  cluster.alter([null, { "log.cleanup.policy": "compact" }]);
  cluster.add("kept", { configs: { "retention.ms": "5000" } });
  expect(cluster.alter(["kept", { "retention.ms": "1" }])).toEqual([
    discards("kept", "retention.ms", "5000", "1"),
  ]);
});

test("an exemption lasts an hour, also after a restart, and belongs to the id of its topic", async () => {
  const cluster = await protectedCluster();
  const { topics } = cluster.client;
  cluster.add(["kept-a", "kept-b"]);
  for (const name of ["kept-a", "kept-b"]) await topics.unprotect(name);
  cluster.restart();
  expect(cluster.alter(["kept-b", { "retention.ms": "2" }])).toEqual(["ok"]);
  expect(cluster.delete("kept-a")).toEqual(["ok"]);
  await cluster.gateway.join(14);
  cluster.add("kept-a", { factor: 1 });
  expect(cluster.delete("kept-a")).toEqual([refusal("kept-a", DELETION)]);

  const quorum = cluster.gateway.cluster;
  for (const id of quorum.ids) quorum.setClock(id, EXEMPTION_MS);
  quorum.run(1000);
  expect(cluster.delete("kept-b")).toEqual([refusal("kept-b", DELETION)]);
  expect((await topics.getProtection("kept-b")).value).toMatchObject({
    is_protected: true,
    policy_names: ["keep"],
    exempt_until_timestamp_ms: null,
  });
  await topics.unprotect("kept-a");
  expect([...cluster.view.searchPolicies()].filter((row) => "topicId" in row)).toEqual([
    { topicId: cluster.view.topicByName("kept-a")?.topicId, expirationMs: expect.any(Number) },
  ]);
});

test("protecting a topic can be repeated, and ends its exemption", async () => {
  const { topics } = shared.client;
  shared.add(["orders", "taken"]);
  await topics.protect("orders");
  expect((await topics.unprotect("orders")).value.is_protected).toBe(false);
  expect((await topics.protect("orders")).value.policy_names).toEqual(["protect-orders"]);
  await expect(topics.delete("orders")).rejects.toThrow("Policy protect-orders protects topic");
  await expect(topics.protect("ordres")).rejects.toMatchObject({ status: 404 });
  await shared.set("protect-taken", "x", { max_topics: 1 });
  await expect(topics.protect("taken")).rejects.toThrow("Policy protect-taken exists");
});

test("a topic without protection gets no exemption, which would lift a later one", async () => {
  shared.add("late");
  await shared.client.topics.unprotect("late");
  await shared.set("late", "late", { deletion_protection: true });
  expect((await shared.client.topics.getProtection("late")).value.is_protected).toBe(true);
});

test("a new protection ends the exemptions of its topics, and a repeated one does not", async () => {
  const cluster = await protectedCluster();
  cluster.add(["kept-a", "kept-b"]);
  for (const name of ["kept-a", "kept-b"]) await cluster.client.topics.unprotect(name);
  await cluster.set("keep", "kept", { deletion_protection: true });
  await cluster.set("later", "kept-a", { deletion_protection: true });
  expect(cluster.delete("kept-a")).toEqual([refusal("kept-a", DELETION)]);
  expect(cluster.delete("kept-b")).toEqual(["ok"]);
  expect(await cluster.client.policies.listExemptions().all()).toEqual([]);
});

test("a refused default does not name a topic that the caller may not describe", async () => {
  const cluster = await PolicyCluster.start({
    "authorizer.class.name": STANDARD_AUTHORIZER,
    "allow.everyone.if.no.acl.found": "true",
  });
  await cluster.set("keep", "", { deletion_protection: true });
  cluster.add("secret");
  cluster.call("createAcls", { creations: [acl({ resourceName: "secret" })] });
  const { cluster: quorum } = cluster.gateway;
  const configs = [{ name: "log.retention.ms", value: "1" }];
  const resources = [{ resourceType: 4, resourceName: "", configs }];
  const { responses } = quorum.connect(quorum.leader()).call("alterConfigs", { resources });
  expect(responses[0]?.errorMessage).toBe(discards("<hidden>", "retention.ms", UNKNOWN, "1"));
});
