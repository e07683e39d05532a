/** The HTTP API refuses likely mistakes, and says what is allowed instead. */
import { beforeAll, expect, test } from "vitest";
import { partitionOf } from "../../../../cli/command/arguments.ts";
import { startReassignment } from "../../../../cli/operations/reassignment-commands.ts";
import { explain } from "../../../../host/output/explain.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway } from "../live-gateway.ts";

const gateway = LiveGateway.formatted();
const { client } = liveClient(gateway);

beforeAll(async () => {
  await gateway.join(11);
  await client.topics.create({ topic_name: "greetings", partitions_count: 3 });
});

const needsBroker = (name: string) =>
  `Only a broker can validate ${name}, and a value that it rejects disables its other dynamic configs too. Set it with \`kafka-configs.sh --bootstrap-server <broker>\`.`;

const ofControllers = (name: string) =>
  `${name} is not a dynamic config. Set it in the controllers' properties, and restart the controllers. See docs/reference/configuration.md#set-properties.`;

test.each([
  ["/broker-configs", "default.replication.factor=3", ofControllers("default.replication.factor")],
  ["/brokers/11/configs", "num.partitions=3", ofControllers("num.partitions")],
  ["/broker-configs", "quorate.max.partitions=9", ofControllers("quorate.max.partitions")],
  [
    "/broker-configs",
    "remote.log.storage.system.enable=true",
    "remote.log.storage.system.enable is not a dynamic config. Brokers and controllers each read it from their own properties. Change it there, and restart them. See docs/reference/configuration.md#set-properties.",
  ],
  ["/broker-configs", "num.replica.fetchers=4", needsBroker("num.replica.fetchers")],
  ["/broker-configs", "log.local.retention.ms=-1", needsBroker("log.local.retention.ms")],
  ["/brokers/11/configs", "log.cleaner.threads=4", needsBroker("log.cleaner.threads")],
  [
    "/brokers/11/configs",
    "listener.name.a.plain.sasl.jaas.config=hunter2",
    needsBroker("listener.name.a.plain.sasl.jaas.config"),
  ],
  [
    "/broker-configs",
    "log.retention.ms=0",
    "Invalid value 0 for configuration log.retention.ms: Value must be -1 (unlimited) or at least 1",
  ],
  [
    "/brokers/11/configs",
    "log.retention.hours=1",
    "log.retention.hours cannot be changed while a broker runs. Set log.retention.ms instead.",
  ],
  [
    "/brokers/11/configs",
    "broker.rack=a",
    "broker.rack cannot be changed while a broker runs. Set it in the properties file of the broker, and restart the broker.",
  ],
  [
    "/brokers/11/configs",
    "ssl.key.password=hunter2",
    "ssl.key.password can be changed only for one listener. Set listener.name.<listener>.ssl.key.password.",
  ],
  [
    "/broker-configs",
    "listener.name.a.ssl.key.password=hunter2",
    "listener.name.a.ssl.key.password cannot be a default of all brokers. Set it on each broker.",
  ],
  [
    "/broker-configs",
    "log.retention.ms=7d",
    "Invalid value 7d for configuration log.retention.ms: Not a number of type LONG",
  ],
  [
    "/broker-configs",
    "num.io.threads=many",
    "Invalid value many for configuration num.io.threads: Expected a value of type INT",
  ],
])(
  "%s refuses %s, which a broker may not apply, also in a dry run",
  async (path, pair, message) => {
    const [name, value] = pair.split("=");
    for (const { status, body } of [
      await gateway.ask("PUT", `${path}/${name}`, { value }),
      await gateway.ask("POST", `${path}:alter`, { data: [{ name, value }], validate_only: true }),
    ]) {
      expect([status, body]).toEqual([
        400,
        { error_code: 40002, error: "INVALID_CONFIG", message },
      ]);
    }
    expect((await gateway.get(path)).body.data).toEqual([]);
  },
);

test.each(["APPEND", "SUBTRACT"] as const)(
  "%s needs a broker too, and refuses its whole batch",
  async (operation) => {
    const data = [
      { name: "log.retention.ms", value: "1" },
      { name: "metric.reporters", value: "a", operation },
    ];
    await expect(client.clusterConfigs.alter({ data })).rejects.toThrow(
      needsBroker("metric.reporters"),
    );
    expect(await client.clusterConfigs.list().all()).toEqual([]);
  },
);

test("unclean.leader.election.enable is stored without the spaces that would make it count as false", async () => {
  const name = "unclean.leader.election.enable";
  await client.topics.create({ topic_name: "spaced", configs: [{ name, value: " true" }] });
  await client.topicConfigs.set("greetings", name, "true ");
  const view = gateway.cluster.parts(gateway.cluster.leader()).metadata.view();
  expect([...view.uncleanTopics("")]).toEqual(["greetings", "spaced"]);
});

test("the Kafka protocol stores an ignored broker config as Apache does, and HTTP can remove it", async () => {
  gateway.setBrokerConfig(11, "log.retention.hours", "1");
  await client.brokerConfigs.reset(11, "log.retention.hours");
  const { value } = await client.log.read({ types: ["CONFIG_RECORD"], broker: 11 });
  expect(value.data.map(({ data }) => data.value)).toEqual(["1", null]);
});

test.each([
  ["retention", " Did you mean retention.ms or retention.bytes or local.retention.ms?"],
  ["retnetion.ms", " Did you mean retention.ms?"],
  ["log.cleanup.policy", " Did you mean cleanup.policy?"],
  ["colour", ""],
])("the error for the unknown topic config %s suggests similar names", async (name, hint) => {
  const config = { name, value: "7" };
  const clusterId = await client.cluster.id();
  await expect(
    client.topicConfigs.set("greetings", config.name, config.value),
  ).rejects.toMatchObject({
    message: `Config ${name} cannot be found for TOPIC greetings in cluster ${clusterId}.${hint}`,
  });
  await expect(client.topics.create({ topic_name: "t", configs: [config] })).rejects.toMatchObject({
    message: `Unknown topic config name: ${name}${hint && `.${hint}`}`,
  });
});

test("commands add advice to the error for an unknown topic", async () => {
  for (const call of [() => client.topics.get("typo"), () => client.topics.delete("typo")]) {
    expect(await call().then(() => "", explain)).toMatch(
      /^The topic does not exist\. See `quorate topic list`\. \(request/,
    );
  }
});

test("the refusal of an operation has the advice for an unknown topic too", async () => {
  const assignments = [{ topic_name: "typo", partition_id: 0, replicas: [11] }];
  for (const request of [
    { goal: "rebalance", topics: ["typo"] },
    { goal: "replication-factor", topic_name: "typo", replication_factor: 1 },
    { goal: "assignments", assignments },
  ] as const) {
    expect(await client.operations.start(request).then(() => "", explain)).toMatch(
      /typo'? does not exist\. (There is no such topic\. )?See `quorate topic list`\. \(request/,
    );
  }
});

test("the error for an unknown partition names the partitions of the topic", async () => {
  const assignments = [{ topic_name: "greetings", partition_id: 7, replicas: [11] }];
  for (const call of [
    () => startReassignment(client, "greetings/7", undefined, { replicas: [11] }),
    () => client.operations.start({ goal: "assignments", assignments }),
  ]) {
    expect(await call().then(() => "", explain)).toMatch(
      /^Partition 7 of topic '?greetings'? does not exist\. The topic has partitions 0 to 2\. \(request/,
    );
  }
});

test("commands accept a partition as two arguments, and in the form in which they print it", () => {
  expect(partitionOf("greetings/0", undefined)).toEqual(["greetings", 0]);
  expect(partitionOf("greetings", 0)).toEqual(["greetings", 0]);
  expect(partitionOf("greetings", undefined)).toEqual(["greetings", undefined]);
  expect(() => partitionOf("greetings/0", 1)).toThrow(
    "greetings/0 already names a partition. Omit 1.",
  );
});

test("a broker cannot register over HTTP with the id of a voter", async () => {
  const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
  await expect(client.brokers.register({ broker_id: 1, listeners })).rejects.toMatchObject({
    status: 400,
    message:
      'Field "broker_id" is 1, the node id of a controller. Each broker needs an id that no controller has.',
  });
  expect(await client.brokers.list().all()).toMatchObject([{ broker_id: 11 }]);
});

test("the refusal of a tiered topic names the property that the controllers need", async () => {
  const configs = [{ name: "remote.storage.enable", value: "true" }];
  await expect(client.topics.create({ topic_name: "tiered", configs })).rejects.toThrow(
    "Tiered storage is disabled. Set remote.log.storage.system.enable=true in the controllers' properties as well as the brokers'.",
  );
});
