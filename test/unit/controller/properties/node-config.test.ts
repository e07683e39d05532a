import { expect, test } from "vitest";
import {
  listenerProperty,
  mechanismProperty,
} from "../../../../src/controller/config/properties/listeners.ts";
import { nodeConfig } from "../../../../src/controller/config/properties/node-config.ts";
import { parseProperties } from "../../../../src/state/java/java-properties.ts";

const FILE = `
process.roles=controller
node.id=0
controller.quorum.bootstrap.servers=localhost:9093
listeners=CONTROLLER://:9093
controller.listener.names=CONTROLLER
`;

function configWith(lines: string, file = FILE) {
  return nodeConfig(parseProperties(file + lines));
}

test("a minimal file gets Kafka's defaults", () => {
  const listener = { name: "CONTROLLER", host: "", port: 9093, securityProtocol: "PLAINTEXT" };
  expect(configWith("")).toEqual({
    nodeId: 0,
    listeners: [listener],
    advertisedListeners: [listener],
    logDirs: ["/tmp/kafka-logs"],
    metadataLogDir: "/tmp/kafka-logs",
    voters: [],
    bootstrapServers: [{ host: "localhost", port: 9093 }],
    httpListener: { protocol: "http", host: "127.0.0.1", port: 8080 },
  });
});

test("listeners have the order of controller.listener.names, and 0.0.0.0 is not advertised", () => {
  const { listeners, advertisedListeners } = configWith(`
    listeners=a://0.0.0.0:1, B://[::1]:2
    advertised.listeners=B://b.example:3
    controller.listener.names=B,A
    listener.security.protocol.map=A:ssl, b : SASL_SSL`);
  expect(listeners).toEqual([
    { name: "B", host: "::1", port: 2, securityProtocol: "SASL_SSL" },
    { name: "A", host: "0.0.0.0", port: 1, securityProtocol: "SSL" },
  ]);
  expect(advertisedListeners.map(({ host, port }) => [host, port])).toEqual([
    ["b.example", 3],
    ["", 1],
  ]);
});

test.each([
  [
    "listener.security.protocol.map=CONTROLLER:SSL,\ncontroller.listener.names=CONTROLLER,",
    { listeners: [{ name: "CONTROLLER", securityProtocol: "SSL" }] },
  ],
  ["log.dir=/a", { logDirs: ["/a"], metadataLogDir: "/a" }],
  ["log.dir=/a\nlog.dirs=/b, /c", { logDirs: ["/b", "/c"], metadataLogDir: "/b" }],
  ["log.dirs=/b\nmetadata.log.dir=/m ", { logDirs: ["/b"], metadataLogDir: "/m" }],
  [
    "controller.quorum.voters=3000@[::1]:2, 0@a:1",
    {
      voters: [
        { id: 0, host: "a", port: 1 },
        { id: 3000, host: "::1", port: 2 },
      ],
    },
  ],
  [
    "quorate.http.listener=https://[::]",
    { httpListener: { protocol: "https", host: "::", port: 443 } },
  ],
  [
    "listeners=A://127.0.0.1:1,B://[::1]:1\ncontroller.listener.names=A,B",
    { listeners: [{ port: 1 }, { port: 1 }] },
  ],
])("%j is accepted", (lines, expected) => {
  expect(configWith(lines)).toMatchObject(expected);
});

test.each([
  ["listeners=CONTROLLER://:1", ["voter:9"]],
  ["listeners=CONTROLLER://0.0.0.0:1", ["voter:9"]],
  ["listeners=CONTROLLER://[::]:1", ["voter:9"]],
  ["listeners=CONTROLLER://own:1", ["own:1"]],
  ["advertised.listeners=CONTROLLER://other:2", ["other:2"]],
  ["advertised.listeners=CONTROLLER://:2", [":2"]],
  ["listeners=A://:1,B://:2\ncontroller.listener.names=B,A", ["voter:9", ":1"]],
  ["controller.quorum.voters=0@0.0.0.0:9", [":9093"]],
])("KAFKA-20380: a static voter with %j advertises %j", (lines, expected) => {
  const { advertisedListeners } = configWith(`controller.quorum.voters=0@voter:9,1@b:8\n${lines}`);
  expect(advertisedListeners.map(({ host, port }) => `${host}:${port}`)).toEqual(expected);
});

test("broker.id is a synonym of node.id", () => {
  const file = FILE.replace("node.id=0", "");
  expect(configWith("broker.id=7", file).nodeId).toBe(7);
  expect(() => configWith("", file)).toThrow('Missing required configuration "node.id"');
});

test.each([
  ["process.roles=broker,controller", "expected controller"],
  ["process.roles=", 'Missing required configuration "process.roles"'],
  ["node.id=-1", "Value must be at least 0"],
  ["node.id=2147483648", "Not a number of type INT"],
  ["broker.id=1", "You must set `node.id` to the same value as `broker.id`."],
  ["controller.quorum.bootstrap.servers=", "either controller.quorum.bootstrap.servers must"],
  ["controller.quorum.bootstrap.servers=a", "Failed to parse host name from entry a "],
  ["controller.quorum.voters=1@a:1", "the node id 0 must be included in the set of voters"],
  ["controller.quorum.voters=a:1", "Each entry should be in the form `{id}@{host}:{port}`"],
  ["controller.quorum.voters=x@a:1", "Failed to parse voter ID as an integer from x"],
  ["controller.quorum.voters=0@a:65536", "Failed to parse host port"],
  ["log.dirs=", "At least one log directory"],
  ["listeners=CONTROLLER:9093", "Unable to parse CONTROLLER:9093 to a broker endpoint"],
  ["listeners=CONTROLLER://:1,PLAINTEXT://:2", "must only contain KRaft controller listeners"],
  ["listeners=CONTROLLER://:1,CONTROLLER://:2", "Each listener must have a different name"],
  ["listeners=CONTROLLER://:1,PLAINTEXT://:1", "Each listener must have a different port"],
  ["listeners=CONTROLLER://:1,SSL://:2", "No security protocol defined for listener CONTROLLER"],
  ["listeners=PLAINTEXT://:1", "must contain at least one value appearing in the 'listeners'"],
  ["controller.listener.names=CONTROLLER,B", "must only contain values appearing in"],
  ["listener.security.protocol.map=SSL:SSL", "No security protocol defined for listener"],
  ["listener.security.protocol.map=CONTROLLER:TLS", "Invalid security protocol `TLS`"],
  ["advertised.listeners=CONTROLLER://0.0.0.0:1", "nonroutable meta-address"],
  ["quorate.http.listener=localhost:80", "expected http://<host>:<port>"],
])("%s is refused", (line, message) => {
  expect(() => configWith(line)).toThrow(message);
});

test("a listener prefix overrides a property, and a JAAS config needs both prefixes", () => {
  const properties = parseProperties(`
    ssl.client.auth=none
    listener.name.a.ssl.client.auth=required
    sasl.jaas.config=x
    listener.name.a.scram-sha-256.sasl.jaas.config=y`);
  expect(listenerProperty(properties, "A", "ssl.client.auth")).toBe("required");
  expect(listenerProperty(properties, "B", "ssl.client.auth")).toBe("none");
  expect(mechanismProperty(properties, "A", "SCRAM-SHA-256", "sasl.jaas.config")).toBe("y");
  expect(mechanismProperty(properties, "A", "PLAIN", "sasl.jaas.config")).toBeUndefined();
});
