// Controller properties are passed from the command line to every controller; invalid ones prevent
// the start.

import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { start } from "../../../host/local/start.ts";
import { controllerConfig } from "../../../src/controller/config/controller-config.ts";
import { Quorate } from "../../harness/quorate.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";
import { testFolder } from "../../support/command.ts";

test("a topic without a partition count gets num.partitions of the controller properties", async () => {
  const quorate = await Quorate.startInOneProcess({ properties: { "num.partitions": "3" } });
  const broker = await SimulatedBroker.start(quorate, 1);
  const { value } = await quorate.client().topics.create({ topic_name: "t" });
  expect(value).toMatchObject({ partitions_count: 3, replication_factor: 1 });
  await broker.stop();
  await quorate.close();
});

test.each([
  ["num.partitions", "0", "Invalid num.partitions=0: expected an integer of at least 1"],
  ["num.partitions", "", "Invalid num.partitions=: expected an integer of at least 1"],
  ["delete.topic.enable", "yes", "Invalid delete.topic.enable=yes: expected true or false"],
  [
    "quorate.http.authentication.required",
    "no",
    "Invalid quorate.http.authentication.required=no: expected true or false",
  ],
  [
    "quorate.http.requests.per.second",
    "-1",
    "Invalid quorate.http.requests.per.second=-1: expected an integer of at least 0",
  ],
  [
    "quorate.idempotency.max.answers",
    "many",
    "Invalid quorate.idempotency.max.answers=many: expected an integer of at least 1",
  ],
  [
    "quorate.idempotency.max.bytes",
    "0",
    "Invalid quorate.idempotency.max.bytes=0: expected an integer of at least 1",
  ],
  [
    "quorate.delegation.max.tokens",
    "",
    "Invalid quorate.delegation.max.tokens=: expected an integer of at least 1",
  ],
  [
    "authorizer.class.name",
    "kafka.security.authorizer.AclAuthorizer",
    "Invalid authorizer.class.name=kafka.security.authorizer.AclAuthorizer: Quorate cannot run this Java code. Brokers do not authorize the changes that they forward, even if they have an authorizer. Without one on the controllers, every client can delete topics, and change configs, ACLs and passwords. The only safe replacement is org.apache.kafka.metadata.authorizer.StandardAuthorizer, with its rules as ACLs (docs/operating/access-control.md).",
  ],
])("quorate start fails for the invalid property %s=%s", async (name, value, message) => {
  const options = { data: testFolder(), httpPort: 1, kafkaPort: 1, processes: false };
  const started = start({ ...options, properties: { [name]: value } }, () => {});
  await expect(started).rejects.toThrow(message);
});

test("quorate start prints the unknown properties that it ignores", async () => {
  const lines: string[] = [];
  const other = createServer();
  await new Promise<void>((listening) => other.listen(0, "127.0.0.1", listening));
  const { port: httpPort } = other.address() as AddressInfo;
  const options = { data: testFolder(), httpPort, kafkaPort: 9093, processes: false };
  const properties = {
    "super.user": "User:a",
    "super.users": "User:a",
    "log.roll.ms": "1000",
    "quorate.http.requests.per.second": "10",
  };
  const started = start({ ...options, properties }, (line) => lines.push(line));
  await expect(started).rejects.toThrow("--http-port");
  other.close();
  expect(lines).toEqual(["Unknown property super.user ignored."]);
});

test("controller properties default to Kafka's values, and super.users is separated by semicolons", () => {
  expect(controllerConfig()).toMatchObject({
    authorizerEnabled: false,
    superUsers: new Set(),
    brokerSessionTimeoutMs: 9000,
    numPartitions: 1,
    deleteTopicEnable: true,
    autoLeaderRebalanceEnable: true,
    leaderImbalanceCheckIntervalMs: 300_000,
    delegationTokenSecretKey: null,
    delegationTokenMaxLifetimeMs: 604_800_000n,
    delegationTokenExpiryTimeMs: 86_400_000n,
    quotaWindowNum: 11,
    httpAuthenticationRequired: true,
    httpRequestsPerSecond: 0,
    idempotencyMaxAnswers: 200_000,
    idempotencyMaxBytes: 268_435_456,
    delegationMaxTokens: 10_000,
  });
  const { superUsers } = controllerConfig({ "super.users": "User:CN=a,O=b; User:c;" });
  expect(superUsers).toEqual(new Set(["User:CN=a,O=b", "User:c"]));
});
