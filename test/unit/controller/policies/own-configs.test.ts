/**
 * `quorate topic protect` writes known defaults on a topic, and the commands show what a protection
 * still lacks.
 */

import { expect, test } from "vitest";
import { checkPolicies, listPolicies } from "../../../../cli/metadata/policy-commands.ts";
import { describeTopic, protectTopic } from "../../../../cli/metadata/topic-commands.ts";
import { ConfigResource } from "../../../../src/state/model/metadata-view.ts";
import { PolicyCluster } from "./policy-cluster.ts";

const DEFAULTS = {
  "log.cleanup.policy": "delete",
  "log.retention.ms": "5000",
  "log.retention.bytes": "-1",
};
const WRITTEN = { "cleanup.policy": "delete", "retention.ms": "5000", "retention.bytes": "-1" };

const configsOf = (cluster: PolicyCluster, topic: string) =>
  Object.fromEntries(cluster.view.configs(ConfigResource.TOPIC, topic));
const protectionLine = async ({ client }: PolicyCluster, topic: string) =>
  (await describeTopic(client, topic)).lines[4]?.replace(/^Protected +/, "");

async function withDefaults(properties: Record<string, string> = {}): Promise<PolicyCluster> {
  const cluster = await PolicyCluster.start(properties);
  cluster.alter([null, DEFAULTS]);
  return cluster;
}

test("known defaults are written once, and replace no config of the topic", async () => {
  const cluster = await withDefaults();
  cluster.add("t", { configs: { "retention.bytes": "7" } });
  expect(await protectionLine(cluster, "t")).toBe("no");
  expect((await protectTopic(cluster.client, "t")).notes).toEqual([
    "Set cleanup.policy=delete, retention.ms=5000 on the topic. Later changes of these defaults do not apply to it.",
  ]);
  expect(configsOf(cluster, "t")).toEqual({ ...WRITTEN, "retention.bytes": "7" });
  expect((await protectTopic(cluster.client, "t")).notes).toEqual([]);
  expect(await protectionLine(cluster, "t")).toBe("by protect-t");
});

test.each([
  [
    "one broker has another one",
    12,
    { "log.retention.ms": "9000" },
    { "cleanup.policy": "delete" },
  ],
  ["the brokers may have dropped it", null, { "num.replica.fetchers": "4" }, {}],
  ["one broker may have dropped it", 12, { "num.io.threads": "99" }, {}],
  ["the brokers reject it", null, { "log.retention.ms": "0" }, {}],
])("a limited default is not written if %s", async (_, broker, configs, written) => {
  const cluster = await withDefaults();
  cluster.alter([broker, configs]);
  cluster.add("t");
  await cluster.client.topics.protect("t");
  expect(configsOf(cluster, "t")).toEqual({ ...written, "retention.bytes": "-1" });
});

test("a default that brokers may have dropped cannot be set on a protected topic by hand either", async () => {
  const cluster = await withDefaults();
  cluster.alter([null, { "log.retention.ms": "5000", "num.replica.fetchers": "4" }]);
  cluster.add("t");
  await cluster.client.topics.protect("t");
  cluster.alter(["t", { "retention.ms": "5000" }]);
  expect(configsOf(cluster, "t")).toEqual({ "retention.bytes": "-1" });
});

test("defaults that would make the configs of a topic invalid are not written", async () => {
  const cluster = await withDefaults({ "remote.log.storage.system.enable": "true" });
  const configs = { "remote.storage.enable": "true", "local.retention.ms": "9000" };
  cluster.add("t", { configs });
  const { value } = await cluster.client.topics.protect("t");
  expect(value).toMatchObject({ is_protected: true, inherited_configs: Object.keys(WRITTEN) });
  expect(configsOf(cluster, "t")).toEqual(configs);
});

test("an unknown retention gets a warning, whose commands allow a longer retention afterwards", async () => {
  const cluster = await PolicyCluster.start({ "log.retention.ms": "5" });
  const { client } = cluster;
  cluster.add("t", { configs: { "cleanup.policy": "delete", "retention.bytes": "-1" } });
  const remedy =
    "  quorate topic unprotect t; quorate config set retention.ms=<value> --topic t; quorate topic protect t";
  expect((await protectTopic(client, "t")).notes).toContain(remedy);
  expect((await checkPolicies(client)).notes).toContain(remedy);
  expect(await protectionLine(cluster, "t")).toBe(
    "by protect-t, but the brokers decide its retention.ms",
  );

  await client.topics.unprotect("t");
  await client.topicConfigs.set("t", "retention.ms", "5000");
  await client.topics.protect("t");
  expect((await checkPolicies(client)).notes).toEqual([]);
  expect(cluster.alter(["t", { "retention.ms": "9000" }])).toEqual(["ok"]);
});

test("the check names a later topic of a policy, with a command that needs no exemption", async () => {
  const cluster = await withDefaults();
  await cluster.set("keep", "kept", { deletion_protection: true });
  cluster.add(["kept", "other"]);
  cluster.add("kept-compact", { configs: { "cleanup.policy": "compact" } });
  expect((await checkPolicies(cluster.client)).notes).toEqual([
    "Warning: the brokers' defaults can still discard messages of 1 protected topic. To prevent that, run:",
    "  quorate config set cleanup.policy=delete retention.ms=5000 retention.bytes=-1 --topic kept",
  ]);
  expect(cluster.alter(["kept", WRITTEN])).toEqual(["ok"]);
  expect((await checkPolicies(cluster.client)).notes).toEqual([]);
});

test("the list, the check and the description show an exemption", async () => {
  const cluster = await withDefaults();
  cluster.add("t");
  await cluster.client.topics.protect("t");
  const { value } = await cluster.client.topics.unprotect("t");
  const until = new Date(value.exempt_until_timestamp_ms ?? 0).toISOString();
  const notes = [`Topic t is exempt from protection until ${until}.`];
  expect((await listPolicies(cluster.client)).notes).toEqual(notes);
  expect((await checkPolicies(cluster.client)).notes).toEqual(notes);
  expect(await protectionLine(cluster, "t")).toBe(`not until ${until}, then by protect-t`);
});
