/**
 * A dynamic config of a controller takes effect, is refused with the alternative, or is logged if
 * it also serves brokers.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { TOPIC_CONFIGS } from "../../../../src/state/configs/topic-config.ts";
import { LiveGateway } from "../live-gateway.ts";

const property = (key: string) => `Set ${key} in the properties of the controller, and restart it.`;
const store = (key: string) =>
  `To renew a certificate, replace the store's file, which the controller reloads. Otherwise set ${key} in its properties, and restart it.`;
const threads = () => "A controller has no thread pools, so there is nothing to set.";
const metrics = () => "Read the metrics of the controller from /metrics.";
const LISTENER = "listener.name.controller.";

/**
 * From Kafka 4.3.1: the classes that `DynamicBrokerConfig.addReconfigurables(ControllerServer)` and
 * `SocketServer` register, and `config.providers`, which resolves their values.
 */
const OF_APACHE = [
  ["", "max.connections", property],
  ["", "max.connections.per.ip", property],
  ["", "max.connections.per.ip.overrides", property],
  ["", "max.connection.creation.rate", property],
  ["", "config.providers", property],
  ["", "num.io.threads", threads],
  ["", "num.network.threads", threads],
  ["", "metric.reporters", metrics],
  ["", "metrics.jmx.include", metrics],
  ["", "metrics.jmx.exclude", metrics],
  [LISTENER, "max.connections", property],
  [LISTENER, "max.connection.creation.rate", property],
  [LISTENER, "num.network.threads", threads],
  [LISTENER, "ssl.keystore.type", store],
  [LISTENER, "ssl.keystore.location", store],
  [LISTENER, "ssl.keystore.password", store],
  [LISTENER, "ssl.key.password", store],
  [LISTENER, "ssl.keystore.key", store],
  [LISTENER, "ssl.keystore.certificate.chain", store],
  [LISTENER, "ssl.truststore.type", store],
  [LISTENER, "ssl.truststore.location", store],
  [LISTENER, "ssl.truststore.password", store],
  [LISTENER, "ssl.truststore.certificates", store],
] as const;

class Quorum {
  readonly gateway = LiveGateway.formatted(1, {
    properties: { "broker.session.timeout.ms": "600000" },
  });
  readonly cluster = this.gateway.cluster;

  /** The error of IncrementalAlterConfigs. A null value deletes. */
  alter(resourceName: string, name: string, value: string | null, validateOnly = false) {
    const configs = [{ name, value, configOperation: value === null ? 1 : 0 }];
    const request = { resources: [{ resourceType: 4, resourceName, configs }], validateOnly };
    const { cluster } = this;
    return errorOf(cluster.callAsPeer(cluster.leader(), "incrementalAlterConfigs", request));
  }

  /** The error of AlterConfigs. */
  replace(resourceName: string, configs: readonly { name: string; value: string }[]) {
    const resources = [{ resourceType: 4, resourceName, configs }];
    return errorOf(this.cluster.callAsPeer(this.cluster.leader(), "alterConfigs", { resources }));
  }

  stored(resourceName: string): string[] {
    const view = this.cluster.parts(this.cluster.leader()).metadata.view();
    return [...view.configs(4, resourceName).keys()];
  }

  /** The warnings of all controllers since the last call. */
  takeWarnings(): string[] {
    this.cluster.run(600);
    const lines = this.cluster.logged.splice(0);
    const warnings = lines.filter(({ event }) => event === "configuration-warning");
    return warnings.map(({ fields }) => String(fields.reason)).sort();
  }

  /**
   * Registers the id with the levels of metadata.version that an Apache controller has, or those of
   * Quorate.
   */
  register(controllerId: number, minSupportedVersion: 7 | 21): void {
    const features = [{ name: "metadata.version", minSupportedVersion, maxSupportedVersion: 30 }];
    const request = { controllerId, features };
    this.cluster.callAsPeer(this.cluster.leader(), "controllerRegistration", request);
  }
}

function errorOf(response: {
  readonly responses: readonly { errorCode: number; errorMessage: string | null }[];
}): string | null {
  const { errorCode, errorMessage } = response.responses[0]!;
  expect(errorCode).toBe(errorMessage === null ? ErrorCode.NONE : ErrorCode.INVALID_CONFIG);
  return errorMessage;
}

const shared = new Quorum();
await shared.gateway.join(11);

test.each(OF_APACHE)(
  "%s%s is refused for a controller, and logged by each controller as a default of the cluster",
  async (prefix, key, alternative) => {
    const name = prefix + key;
    const message = `Controller 2 does not apply the dynamic config ${name}. ${alternative(key)}`;
    expect(shared.alter("2", name, "7")).toBe(message);
    expect(shared.alter("2", name, "7", true)).toBe(message);
    expect(shared.replace("2", [{ name, value: "7" }])).toBe(message);
    const answer = await shared.gateway.ask("PUT", `/brokers/2/configs/${name}`, { value: "7" });
    expect([answer.status, answer.body]).toEqual([
      400,
      { error_code: 40002, error: "INVALID_CONFIG", message },
    ]);
    expect(shared.stored("2")).toEqual([]);

    expect(shared.alter("11", name, "7")).toBeNull();
    expect(shared.takeWarnings()).toEqual([]);

    expect(shared.alter("", name, "7")).toBeNull();
    expect(shared.takeWarnings()).toEqual(
      [1, 2, 3].map(
        (id) =>
          `Controller ${id} ignores the dynamic config ${name} of all brokers. ${alternative(key)}`,
      ),
    );
  },
);

/** Another valid value than the default, where a number is not one. */
const VALUES: Readonly<Record<string, string>> = {
  "cleanup.policy": "compact",
  "compression.type": "lz4",
  "compression.gzip.level": "2",
  "compression.lz4.level": "2",
  "compression.zstd.level": "2",
  "message.timestamp.type": "LogAppendTime",
  "min.cleanable.dirty.ratio": "0.25",
  preallocate: "true",
  "unclean.leader.election.enable": "true",
};

/** Those that a new topic reports. */
const TOPIC_DEFAULTS = TOPIC_CONFIGS.flatMap(({ name, synonyms: [first], internal }) =>
  first === undefined || internal ? [] : [[first.name, name] as const],
);

test.each(TOPIC_DEFAULTS)("%s takes effect as the default of %s", (name, topicConfig) => {
  const { cluster } = shared;
  const value = VALUES[topicConfig] ?? "2000000";
  for (const [resourceName, configSource] of [
    ["", 3],
    [String(cluster.leader()), 2],
  ] as const) {
    expect(shared.alter(resourceName, name, value)).toBeNull();
    const topics = [{ name: "t", numPartitions: 1, replicationFactor: 1 }];
    const request = { topics, validateOnly: true };
    const [created] = cluster.callAsPeer(cluster.leader(), "createTopics", request).topics;
    const config = created?.configs?.find((one) => one.name === topicConfig);
    expect(config).toMatchObject({ value, configSource });
    expect(shared.alter(resourceName, name, null)).toBeNull();
  }
  expect(shared.cluster.logged.filter(({ event }) => event === "configuration-warning")).toEqual(
    [],
  );
});

test.each(["super.users", `${LISTENER}plain.sasl.jaas.config`, "log.cleaner.threads"])(
  "%s, which Apache stores for a controller without any effect, is refused",
  (name) => {
    expect(shared.alter("2", name, "1")).toBe(
      `Controller 2 does not apply the dynamic config ${name}. If docs/reference/properties.md lists it, set it in the properties of the controller, and restart it.`,
    );
  },
);

test("an ignored default is logged once for each value and each start, and not after its deletion", () => {
  const quorum = new Quorum();
  const { cluster } = quorum;
  const set = (value: string) => quorum.alter("", "max.connections", value);
  const restart = (): string[] => {
    const id = cluster.ids.find((one) => one !== cluster.leader())!;
    cluster.kill(id);
    cluster.start(id);
    return [...quorum.takeWarnings(), ...quorum.takeWarnings()];
  };
  set("7");
  expect(quorum.takeWarnings()).toHaveLength(3);
  set("7");
  quorum.alter("", "log.retention.ms", "7");
  quorum.alter("", "listener.name.clients.max.connections", "7");
  expect(quorum.takeWarnings()).toEqual([]);
  set("8");
  expect(quorum.takeWarnings()).toHaveLength(3);
  expect(restart()).toHaveLength(1);
  quorum.alter("", "max.connections", null);
  expect([...quorum.takeWarnings(), ...restart()]).toEqual([]);
});

test("the configs of an Apache controller stay after its replacement, and each API can delete them", async () => {
  const quorum = new Quorum();
  const names = ["max.connections", "num.io.threads", "max.connections.per.ip"];
  quorum.register(9, 7);
  for (const name of names) expect(quorum.alter("9", name, "7")).toBeNull();
  quorum.register(9, 21);
  expect(quorum.alter("9", "max.connections", "7")).toContain("Controller 9 does not apply");
  expect(quorum.alter("9", "log.retention.ms", "7")).toBeNull();

  expect(quorum.alter("9", "max.connections", null)).toBeNull();
  const { status } = await quorum.gateway.ask("DELETE", "/brokers/9/configs/num.io.threads");
  expect(status).toBe(204);
  expect(quorum.stored("9").sort()).toEqual(["log.retention.ms", "max.connections.per.ip"]);
  expect(quorum.replace("9", [])).toBeNull();
  expect(quorum.stored("9")).toEqual([]);
});

test("a broker with the id of a controller gets its configs, and that controller logs those of its own listeners", () => {
  const quorum = new Quorum();
  const { cluster } = quorum;
  const registration = cluster.callAsPeer(cluster.leader(), "brokerRegistration", {
    brokerId: 2,
    clusterId: cluster.document.clusterId,
    features: ["metadata", "kraft", "group", "transaction"].map((name) => ({
      name: `${name}.version`,
      maxSupportedVersion: 30,
    })),
    logDirs: [cluster.document.controllers[0]!.directoryId],
  });
  expect(registration.errorCode).toBe(ErrorCode.NONE);
  for (const name of ["listener.name.clients.ssl.key.password", `${LISTENER}ssl.key.password`])
    expect(quorum.alter("2", name, "hunter2")).toBeNull();
  expect(quorum.takeWarnings()).toEqual([
    `Controller 2 ignores the dynamic config ${LISTENER}ssl.key.password of node 2. ${store("ssl.key.password")}`,
  ]);
});
