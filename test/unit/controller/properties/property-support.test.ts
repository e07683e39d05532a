/** Every property has Kafka's effect, is reported as having none, or is refused. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { reportIgnoredProperties } from "../../../../host/output/ignored-properties.ts";
import { controllerConfig } from "../../../../src/controller/config/controller-config.ts";
import { ignoredProperties } from "../../../../src/controller/config/properties/ignored-properties.ts";
import { nodeConfig } from "../../../../src/controller/config/properties/node-config.ts";
import { parseProperties } from "../../../../src/state/java/java-properties.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const KAFKA_TYPES = parseProperties(
  readFileSync(join(ROOT, "test/fixtures/kafka-newest/property-types.txt"), "latin1"),
);
const NODE = `
  process.roles=controller
  node.id=1
  controller.quorum.voters=1@a:9093
  controller.listener.names=C
  listeners=C://:9093
`;

function configOf(text: string) {
  return controllerConfig(Object.fromEntries(parseProperties(text)));
}

function printedFor(text: string, { hasNode = true } = {}): string[] {
  const properties = parseProperties(text);
  const lines: string[] = [];
  reportIgnoredProperties(properties, hasNode ? nodeConfig(properties) : null, (line) =>
    lines.push(line),
  );
  return lines;
}

test("no property of a supported Kafka release is unknown", () => {
  expect(ignoredProperties(KAFKA_TYPES, null).unknown).toEqual([]);
});

test("every property of Kafka whose type is a class is refused, except the plug-ins of brokers and of OAuth", () => {
  const classes = [...KAFKA_TYPES].flatMap(([name, type]) => (type === "CLASS" ? [name] : []));
  const accepted = classes.filter((name) => {
    try {
      return controllerConfig({ [name]: "com.example.Custom" }) !== null;
    } catch (error) {
      expect(String(error)).toContain(`Unsupported property ${name}: Quorate cannot run`);
      expect(String(error)).toMatch(/com.example.Custom. Without it, .+\. [A-Z].+\.$/);
      return false;
    }
  });
  expect(accepted).toEqual([
    "group.streams.topology.description.plugin.class",
    "sasl.oauthbearer.jwt.retriever.class",
    "sasl.oauthbearer.jwt.validator.class",
  ]);
});

test("no property that is reported as having no effect changes the configuration", () => {
  const { withoutEffect } = ignoredProperties(KAFKA_TYPES, null);
  const values: Record<string, string[]> = {
    INT: ["4321"],
    LONG: ["4321"],
    BOOLEAN: ["true", "false"],
  };
  const effective = withoutEffect.filter((name) =>
    values[KAFKA_TYPES.get(name) ?? ""]?.some((value) => {
      if (name === "zookeeper.metadata.migration.enable") return false;
      const config = { ...controllerConfig({ [name]: value }), properties: new Map() };
      return !isDeepStrictEqual(config, controllerConfig());
    }),
  );
  expect(effective).toEqual([]);
});

test("every property of Quorate in the sources and the documentation is known", () => {
  const texts = [
    "src/controller/config/controller-config.ts",
    "docs/reference/configuration.md",
    "docs/reference/properties.md",
  ].map((path) => readFileSync(join(ROOT, path), "utf8"));
  const names = texts.join().match(/(?<=["`])quorate(\.[a-z]+)+(?=["`])/g) ?? [];
  expect(names).toContain("quorate.start.wait.ms");
  expect(ignoredProperties(new Map(names.map((name) => [name, ""])), null).unknown).toEqual([]);
});

test.each([
  "listener.name.c.principal.builder.class=x.Y",
  "listener.name.c.plain.sasl.server.callback.handler.class=x.Y",
  "quorate.http.ssl.engine.factory.class=x.Y",
  "security.providers=x.Y",
  "config.providers=file",
  "delegation.token.master.key=secret",
  "zookeeper.metadata.migration.enable=true",
])("%s is refused", (line) => {
  expect(() => configOf(NODE + line)).toThrow(`Unsupported property ${line.split("=")[0]}: `);
});

test.each([
  "create.topic.policy.class.name=",
  "principal.builder.class=org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
  "listener.name.client.oauthbearer.sasl.server.callback.handler.class=x.Y",
  "zookeeper.metadata.migration.enable=false",
])("%s is accepted", (line) => {
  expect(() => configOf(NODE + line)).not.toThrow();
});

const SECURITY = `
  ssl.keystore.location=a
  listener.name.c.ssl.client.auth=required
  listener.name.b.ssl.client.auth=required
  listener.name.c.plain.sasl.jaas.config=secret
  quorate.http.ssl.key.password=secret
`;

test.each([
  [
    "C:PLAINTEXT",
    "listener.name.b.ssl.client.auth, listener.name.c.plain.sasl.jaas.config, listener.name.c.ssl.client.auth, quorate.http.ssl.key.password, ssl.keystore.location",
  ],
  [
    "C:SSL",
    "listener.name.b.ssl.client.auth, listener.name.c.plain.sasl.jaas.config, quorate.http.ssl.key.password",
  ],
  ["C:SASL_SSL\nquorate.http.listener=https://:1", "listener.name.b.ssl.client.auth"],
])("with %j the security properties without effect are reported", (protocol, names) => {
  expect(printedFor(`${NODE}${SECURITY}listener.security.protocol.map=${protocol}`)).toEqual([
    `These properties have no effect on this controller: ${names}.`,
  ]);
});

test("ssl.client.auth needs its prefix to have an effect on HTTPS", () => {
  const lines = `
    quorate.http.listener=https://:1
    ssl.keystore.location=a
    ssl.client.auth=required
    quorate.http.ssl.client.auth=required`;
  expect(printedFor(NODE + lines)).toEqual([
    "These properties have no effect on this controller: ssl.client.auth.",
  ]);
});

test("the properties of the node have no effect on hosts that choose the listeners themselves", () => {
  expect(printedFor(NODE)).toEqual([]);
  expect(printedFor("node.id=1\nnum.io.threads=2\nnum.partitions=2", { hasNode: false })).toEqual([
    "These properties have no effect on this controller: node.id, num.io.threads.",
  ]);
});

test("an unknown property is reported, a stray line of a key is not shown, and a misspelled property of Quorate is refused", () => {
  expect(printedFor(`${NODE}super.user=a\n${"M".repeat(64)}`)).toEqual([
    "Unknown property of 64 characters ignored.",
    "Unknown property super.user ignored.",
  ]);
  expect(() => printedFor(`${NODE}quorate.x=1`)).toThrow("Unknown property quorate.x.");
});

test("integers have the range of their type in Kafka", () => {
  const { snapshots } = configOf(`
    metadata.max.retention.ms=9223372036854775807
    metadata.max.retention.bytes=-2`);
  expect(snapshots).toMatchObject({
    retentionMs: Number.MAX_SAFE_INTEGER,
    retentionBytes: Number.POSITIVE_INFINITY,
  });
  expect(() => configOf("metadata.max.retention.ms=9223372036854775808")).toThrow(
    "expected an integer of at most 9223372036854775807",
  );
  expect(() => configOf("num.partitions=2147483648")).toThrow("of at most 2147483647");
  expect(() => configOf("num.partitions=1e3")).toThrow("expected an integer of at least 1");
});

test.each([
  ["ssl.provider=BCJSSE", "listener.security.protocol.map=C:SSL"],
  ["ssl.engine.factory.class=x.Y", "quorate.http.listener=https://:1"],
  ["sasl.client.callback.handler.class=x.Y", "listener.security.protocol.map=C:SASL_PLAINTEXT"],
  [
    "super.users=admin",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  ],
  ["max.connections.per.ip.overrides=broker-1:100", "max.connections.per.ip=10"],
])("%s is refused only with %s", (line, condition) => {
  expect(() => configOf(NODE + line)).not.toThrow();
  expect(() => configOf(`${NODE}${line}\n${condition}`)).toThrow(`${line.split("=")[0]}: `);
});

test("a secret keeps a no-break space at its end, as in Java", () => {
  expect(configOf("delegation.token.secret.key=a\u00a0 ").delegationTokenSecretKey).toBe("a\u00a0");
});
