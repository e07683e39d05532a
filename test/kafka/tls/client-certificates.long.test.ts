/**
 * A stock broker, stock tools and three controllers on SSL listeners that require client
 * certificates.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { propertiesText } from "../../../src/state/java/java-properties.ts";
import { Authority, pkcs12Store } from "../../harness/certificates.ts";
import { type Controllers, startControllers } from "../../harness/controllers.ts";
import { type Broker, createBroker } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { runTool } from "../../harness/kafka/tools.ts";

const TOPIC = { partitions: 1, replicationFactor: 1 };
const folder = makeTestFolder("client-certificates");
const authority = new Authority(folder.path);
let quorum: Controllers;
let broker: Broker;
let session: ClientSession;

const keyStoreOf = (id: number): string =>
  pkcs12Store(
    authority.issue(`controller-${id}`, { subject: `/OU=Kafka/CN=Controller-${id}` }),
    "secret",
  );
const events = (name: string) => quorum.controllers.flatMap((each) => each.events(name));

beforeAll(async () => {
  quorum = await startControllers({
    folder: folder.path,
    ids: [1, 2, 3],
    properties: ({ id }) => ({
      ...authority.properties(),
      "listener.security.protocol.map": "CONTROLLER:SSL",
      "listener.name.controller.ssl.keystore.location": keyStoreOf(id),
      "listener.name.controller.ssl.keystore.password": "secret",
      "ssl.client.auth": "required",
      "ssl.principal.mapping.rules": "RULE:^CN=(.*),OU=Kafka$/$1/L, DEFAULT",
      "authorizer.class.name": STANDARD_AUTHORIZER,
      // The client listener of the broker and the HTTP API have no authentication.
      "super.users":
        "User:controller-1;User:controller-2;User:controller-3;User:broker;User:ANONYMOUS",
    }),
  });
  broker = await createBroker({
    version: "4.3.1",
    nodeId: 21,
    controllers: quorum.bootstrap,
    clusterId: quorum.clusterId,
    folder: folder.path,
    properties: {
      ...authority.properties(
        authority.issue("broker", { subject: "/OU=Kafka/CN=Broker", keyType: "rsa" }),
      ),
      "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
    },
  });
  await broker.start();
  await broker.waitRunning();
  session = await ClientSession.start({ brokers: broker.bootstrap });
});

afterAll(async () => {
  await session?.close();
  await broker?.kill();
  await quorum?.close();
  folder.remove();
});

function describeQuorum(properties: Record<string, string>) {
  const path = join(folder.path, "tool.properties");
  writeFileSync(
    path,
    propertiesText(Object.entries({ "security.protocol": "SSL", ...properties })),
  );
  const address = `127.0.0.1:${quorum.controllers[0].port}`;
  const target = ["--bootstrap-controller", address, "--command-config", path];
  return runTool("MetadataQuorumCommand", [...target, "describe", "--status"]);
}

test("a broker creates a topic with the rights of its mapped principal", async () => {
  await session.createTopic("first", TOPIC);
  await expect.poll(() => session.listTopics()).toEqual(["first"]);
  expect(events("authorization-denied")).toEqual([]);
});

test("a tool without a certificate fails at once, and the controller names the cause", async () => {
  const { exitCode, stdout, stderr } = await describeQuorum(authority.properties());
  expect([exitCode, stdout + stderr]).toEqual([
    1,
    expect.stringContaining("SslAuthenticationException"),
  ]);
  const reason = "it has sent no certificate, or has none from an authority in the trust store";
  await quorum.controllers[0].waitFor("handshake-failed", { host: "127.0.0.1", reason });
});

test("a trusted certificate gives no rights without an ACL", async () => {
  const certificate = authority.issue("ada", { subject: "/O=Example, Inc./CN=Ada" });
  expect((await describeQuorum(authority.properties(certificate))).exitCode).toBe(1);
  await expect
    .poll(() => new Set(events("authorization-denied").map(({ principal }) => principal)))
    .toEqual(new Set(["User:CN=Ada,O=Example\\, Inc."]));
});

test("the voters take over new key stores, and the broker follows a new leader", async () => {
  for (const { id } of quorum.controllers) keyStoreOf(id);
  await Promise.all(quorum.controllers.map((each) => each.waitFor("certificates-reloaded")));
  const { leader } = await session.quorum();
  await quorum.controllers.find(({ id }) => id === leader)!.stop("SIGKILL");
  await session.createTopic("second", TOPIC);
  expect(events("tls-warning")).toEqual([]);
});
