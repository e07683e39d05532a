/** Authorization and special rules of config changes. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { Prng } from "../../../../src/base/prng.ts";
import type { AuthorizedAction } from "../../../../src/state/acls/authorizer.ts";
import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import { clusterState } from "../cluster-state.ts";
import { decideCreateTopics } from "../decisions.ts";
import { record } from "../records.ts";
import {
  APPEND,
  BROKER,
  DELETE,
  decide,
  GROUP,
  LOGGER,
  METRICS,
  type Resource,
  refusal,
  resource,
  SUBTRACT,
  TOPIC,
} from "./altered-configs.ts";

const E = ErrorCode;

describe("authorization of altered configs", () => {
  it("IncrementalAlterConfigs refuses unauthorized resources with the error code of their type, before validating them", () => {
    const requested: AuthorizedAction[] = [];
    const allows = (action: AuthorizedAction) => {
      requested.push(action);
      return action.resourceName === "t";
    };
    const wrong = ["no.such", "1"] as const;
    const decision = decide(
      [
        resource(TOPIC, "secret", wrong),
        resource(TOPIC, "t", ["flush.ms", "1"]),
        resource(BROKER, "", wrong),
        resource(METRICS, "m", wrong),
        resource(GROUP, "g", wrong),
        resource(LOGGER, "1"),
      ],
      { allows },
    );
    expect(decision).toEqual({
      records: [[TOPIC, "t", "flush.ms", "1"]],
      results: [
        [TOPIC, "secret", E.TOPIC_AUTHORIZATION_FAILED, "Topic authorization failed."],
        [BROKER, "", E.CLUSTER_AUTHORIZATION_FAILED, "Cluster authorization failed."],
        [METRICS, "m", E.CLUSTER_AUTHORIZATION_FAILED, "Cluster authorization failed."],
        [GROUP, "g", E.GROUP_AUTHORIZATION_FAILED, "Group authorization failed."],
        [TOPIC, "t", 0, null],
        [LOGGER, "1", E.CLUSTER_AUTHORIZATION_FAILED, "Cluster authorization failed."],
      ],
    });
    const action = (operation: number, resourceType: number, resourceName: string) => ({
      operation,
      resourceType,
      resourceName,
    });
    expect(requested).toEqual([
      action(9, 4, "kafka-cluster"),
      action(11, 2, "secret"),
      action(11, 2, "t"),
      action(11, 4, "kafka-cluster"),
      action(11, 4, "kafka-cluster"),
      action(11, 3, "g"),
    ]);
  });
});

describe("BROKER_LOGGER resources", () => {
  it.each<readonly [Resource, number, string | null]>([
    [resource(LOGGER, "1"), 0, null],
    [resource(LOGGER, "x"), E.INVALID_REQUEST, "Node id must be an integer, but it is: x"],
    [resource(LOGGER, "2"), E.INVALID_REQUEST, "Unexpected node id. Expected 1, but received 2"],
    [resource(LOGGER, "1", ["root", "INFO"]), E.INVALID_CONFIG, "Logger root does not exist!"],
    [
      resource(LOGGER, "1", ["root", "INFO", APPEND]),
      E.INVALID_REQUEST,
      "APPEND operation is not allowed for the BROKER_LOGGER resource",
    ],
    [
      resource(LOGGER, "1", ["root", "INFO", SUBTRACT]),
      E.INVALID_REQUEST,
      "SUBTRACT operation is not allowed for the BROKER_LOGGER resource",
    ],
    [
      resource(LOGGER, "1", ["root", "INFO", 9]),
      E.INVALID_REQUEST,
      "Unknown operation type 9 is not allowed for the BROKER_LOGGER resource",
    ],
  ])(
    "IncrementalAlterConfigs of BROKER_LOGGER resources fails, because a controller has no loggers",
    (requested, errorCode, message) => {
      expect(refusal(requested)).toEqual([errorCode, message]);
    },
  );
});

describe("min.insync.replicas with eligible leader replicas", () => {
  const elr = true;

  it("a change of a topic's min.insync.replicas clears the ELRs of the topic", () => {
    const requested = resource(TOPIC, "t", ["min.insync.replicas", "2"], ["flush.ms", "1"]);
    expect(decide([requested], { elr }).records).toEqual([
      [TOPIC, "t", "flush.ms", "1"],
      [TOPIC, "t", "min.insync.replicas", "2"],
      ["clearElr", { topicName: "t" }],
    ]);
    expect(decide([requested]).records).toHaveLength(2);
    expect(
      decide([requested], { elr, topicConfigs: { "min.insync.replicas": "2" } }).records,
    ).toEqual([[TOPIC, "t", "flush.ms", "1"]]);
  });

  it("a change of the cluster's min.insync.replicas clears all ELRs", () => {
    const requested = resource(BROKER, "", ["min.insync.replicas", "2"]);
    expect(decide([requested], { elr }).records).toEqual([
      [BROKER, "", "min.insync.replicas", "2"],
      ["clearElr", { topicName: "" }],
    ]);
  });

  it("with ELR enabled min.insync.replicas cannot be set on a broker or removed from the cluster", () => {
    expect(refusal(resource(BROKER, "11", ["min.insync.replicas", "2"]), { elr })).toEqual([
      E.INVALID_CONFIG,
      "Broker-level min.insync.replicas cannot be altered while ELR is enabled.",
    ]);
    expect(refusal(resource(BROKER, "", ["min.insync.replicas", null, DELETE]), { elr })).toEqual([
      E.INVALID_CONFIG,
      "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.",
    ]);
    expect(decide([resource(BROKER, "", ["min.insync.replicas", null, DELETE])]).records).toEqual([
      [BROKER, "", "min.insync.replicas", null],
    ]);
  });
});

describe("cordoned.log.dirs", () => {
  const cordon = (value: string) => resource(BROKER, "11", ["cordoned.log.dirs", value]);
  const uncordon = resource(BROKER, "11", ["cordoned.log.dirs", null, DELETE]);

  it("cordoned.log.dirs needs metadata.version 30", () => {
    expect(refusal(uncordon, { metadataVersion: 29 })).toEqual([
      E.INVALID_CONFIG,
      "The cordoned.log.dirs configuration value cannot be set because it requires metadata.version >= 4.3-IV0",
    ]);
  });

  it("cordoned.log.dirs can only be reduced unless a broker has forwarded the request", () => {
    const brokerConfigs = { "cordoned.log.dirs": "/a , /b" };
    expect(refusal(cordon("/a,/c"), { brokerConfigs })).toEqual([
      E.INVALID_CONFIG,
      "When updating cordoned.log.dirs via controllers,  the new value must be a subset of the current configuration value.",
    ]);
    const written = (value: string | null) => [[BROKER, "11", "cordoned.log.dirs", value]];
    expect(decide([cordon("/b")], { brokerConfigs }).records).toEqual(written("/b"));
    expect(decide([cordon(" ")]).records).toEqual(written(" "));
    expect(decide([uncordon]).records).toEqual(written(null));
    expect(decide([cordon("/a,/c")], { forwarded: true }).records).toEqual(written("/a,/c"));
  });
});

it("IncrementalAlterConfigs treats configs that Kafka no longer defines as absent", () => {
  const topicConfigs = { "message.format.version": "2.0" };
  expect(decide([resource(TOPIC, "t", ["flush.ms", "1"])], { topicConfigs })).toEqual({
    records: [[TOPIC, "t", "flush.ms", "1"]],
    results: [[TOPIC, "t", 0, null]],
  });
});

it("CreateTopics with min.insync.replicas clears the ELRs of the topic", () => {
  const state = clusterState([{ id: 11 }], { metadataVersion: 33 });
  state.apply(record("featureLevel", { name: ELR_FEATURE, featureLevel: 1 }));
  const configs = [{ name: "min.insync.replicas", value: "2" }];
  const topic = { name: "n", numPartitions: 1, replicationFactor: 1, assignments: [], configs };
  const { records } = decideCreateTopics(
    { topics: [topic], timeoutMs: 1000, validateOnly: false },
    state.view(),
    {
      prng: Prng.fromNumber(1),
      version: 7,
      defaults: { partitions: 1, replicationFactor: 1 },
      permissions: { mayCreate: () => true, mayDescribeConfigs: () => true },
    },
  );
  expect(records.map(({ type }) => type)).toEqual(["topic", "config", "clearElr", "partition"]);
  expect(records[2]?.data).toEqual({ topicName: "n" });
  state.apply(...records);
});
