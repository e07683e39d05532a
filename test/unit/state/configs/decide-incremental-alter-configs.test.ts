/** IncrementalAlterConfigs: results and records by resource. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import {
  APPEND,
  BROKER,
  DELETE,
  decide,
  GROUP,
  METRICS,
  type Resource,
  refusal,
  resource,
  SUBTRACT,
  TOPIC,
} from "./altered-configs.ts";

const E = ErrorCode;

describe("IncrementalAlterConfigs SET and DELETE", () => {
  it("IncrementalAlterConfigs sets and deletes configs in the order of Kafka's hash table and skips unchanged ones", () => {
    const topicConfigs = { "retention.ms": "5", "flush.ms": "1" };
    const requested = resource(
      TOPIC,
      "t",
      ["segment.ms", "7"],
      ["flush.ms", null, DELETE],
      ["retention.ms", "5"],
      ["max.message.bytes", "9"],
      ["preallocate", null, DELETE],
    );
    expect(decide([requested], { topicConfigs })).toEqual({
      records: [
        [TOPIC, "t", "flush.ms", null],
        [TOPIC, "t", "max.message.bytes", "9"],
        [TOPIC, "t", "segment.ms", "7"],
      ],
      results: [[TOPIC, "t", 0, null]],
    });
  });

  it("a stored config that a release has removed blocks no change, and can only be deleted", () => {
    const name = "message.format.version";
    const stored = { topicConfigs: { [name]: "2.8-IV1" } };
    const recordsOf = (...config: [string, string | null, number?]) =>
      decide([resource(TOPIC, "t", config)], stored).records;
    expect(recordsOf("retention.ms", "5")).toEqual([[TOPIC, "t", "retention.ms", "5"]]);
    expect(recordsOf(name, null, DELETE)).toEqual([[TOPIC, "t", name, null]]);
    expect(refusal(resource(TOPIC, "t", [name, "3.0"]), stored)?.[0]).toBe(E.INVALID_CONFIG);
  });

  it("IncrementalAlterConfigs writes unchanged configs of brokers again, so that they reload their files", () => {
    const brokerConfigs = { "ssl.keystore.location": "/k" };
    const requested = resource(BROKER, "11", ["ssl.keystore.location", "/k"]);
    expect(decide([requested], { brokerConfigs }).records).toEqual([
      [BROKER, "11", "ssl.keystore.location", "/k"],
    ]);
  });

  it("IncrementalAlterConfigs applies the last operation of a config that occurs twice", () => {
    const requested = resource(TOPIC, "t", ["retention.ms", "x"], ["retention.ms", "6"]);
    expect(decide([requested]).records).toEqual([[TOPIC, "t", "retention.ms", "6"]]);
  });

  it("IncrementalAlterConfigs with validateOnly writes no records", () => {
    expect(decide([resource(TOPIC, "t", ["retention.ms", "6"])], { validateOnly: true })).toEqual({
      records: [],
      results: [[TOPIC, "t", 0, null]],
    });
  });
});

describe("IncrementalAlterConfigs APPEND and SUBTRACT", () => {
  it.each<readonly [string | undefined, number, string, string]>([
    [undefined, APPEND, "compact", "delete,compact"],
    ["compact", APPEND, "delete,compact,", "compact,delete"],
    ["compact,delete", SUBTRACT, "delete,x", "compact"],
    [undefined, SUBTRACT, "delete", ""],
  ])(
    "IncrementalAlterConfigs on list %s with operation %d and value %j results in %j",
    (before, operation, value, after) => {
      const topicConfigs: Record<string, string> =
        before === undefined ? {} : { "cleanup.policy": before };
      const requested = resource(TOPIC, "t", ["cleanup.policy", value, operation]);
      expect(decide([requested], { topicConfigs }).records).toEqual([
        [TOPIC, "t", "cleanup.policy", after],
      ]);
    },
  );

  it("IncrementalAlterConfigs SUBTRACT removes as many equal items as the request names, the first ones first", () => {
    const name = "leader.replication.throttled.replicas";
    const requested = resource(TOPIC, "t", [name, "1:1,1:1", SUBTRACT]);
    const topicConfigs = { [name]: "1:1,2:2,1:1,1:1" };
    expect(decide([requested], { topicConfigs }).records).toEqual([[TOPIC, "t", name, "2:2,1:1"]]);
  });

  it("IncrementalAlterConfigs APPEND cannot exceed the maximum length of a record's string", () => {
    const [half, other] = ["\u00e9".repeat(16_000), "\u00e8".repeat(16_000)];
    const requested = resource(BROKER, "11", ["metric.reporters", other, APPEND]);
    expect(decide([requested], { brokerConfigs: { "metric.reporters": half } })).toEqual({
      records: [],
      results: [[BROKER, "11", E.INVALID_CONFIG, expect.stringContaining("32767 bytes")]],
    });
  });

  it("IncrementalAlterConfigs APPEND starts from the default of a broker config", () => {
    const requested = resource(BROKER, "11", ["sasl.enabled.mechanisms", "PLAIN", APPEND]);
    expect(decide([requested]).records).toEqual([
      [BROKER, "11", "sasl.enabled.mechanisms", "GSSAPI,PLAIN"],
    ]);
  });

  it.each([
    [
      resource(TOPIC, "t", ["retention.ms", "1", APPEND]),
      "Can't APPEND to key retention.ms because its type is not LIST.",
    ],
    [
      resource(BROKER, "11", ["no.such", "1", SUBTRACT]),
      "Can't SUBTRACT to key no.such because its type is not LIST.",
    ],
    [
      resource(METRICS, "m", ["metrics", "a", APPEND]),
      "Can't APPEND to key metrics because its type is not LIST.",
    ],
  ])(
    "IncrementalAlterConfigs refuses APPEND and SUBTRACT of configs that are no lists",
    (requested, message) => {
      expect(refusal(requested)).toEqual([E.INVALID_CONFIG, message]);
    },
  );
});

describe("IncrementalAlterConfigs refusals", () => {
  const NO_VALUE = "Null value not supported for : cleanup.policy";

  it.each<[string, [string, string | null, number?], string]>([
    ["a SET of null", ["cleanup.policy", null], NO_VALUE],
    ["an APPEND of null", ["cleanup.policy", null, APPEND], NO_VALUE],
    ["a SUBTRACT of null", ["cleanup.policy", null, SUBTRACT], NO_VALUE],
    ["an unknown operation", ["cleanup.policy", "delete", 9], "Unknown operation type 9"],
  ])("%s refuses only its resource, even if a valid change follows it", (_, invalid, message) => {
    const requested = [
      resource(TOPIC, "t", ["flush.ms", "1"], invalid, ["cleanup.policy", "delete"]),
      resource(BROKER, "11", ["log.retention.ms", "5"]),
    ];
    expect(decide(requested, { topicConfigs: { "cleanup.policy": "compact" } })).toEqual({
      records: [[BROKER, "11", "log.retention.ms", "5"]],
      results: [
        [TOPIC, "t", E.INVALID_REQUEST, message],
        [BROKER, "11", E.NONE, null],
      ],
    });
  });

  it.each<readonly [string, Resource, number, string]>([
    [
      "with an unknown topic",
      resource(TOPIC, "nope"),
      E.UNKNOWN_TOPIC_OR_PARTITION,
      "The topic 'nope' does not exist.",
    ],
    [
      "with the empty topic name",
      resource(TOPIC, ""),
      E.INVALID_REQUEST,
      "Default topic resources are not allowed.",
    ],
    [
      "with an invalid topic name",
      resource(TOPIC, "."),
      E.INVALID_TOPIC_EXCEPTION,
      "Topic name is invalid: '.' is not allowed",
    ],
    [
      "with an invalid value before it checks that the topic exists",
      resource(TOPIC, "nope", ["flush.ms", "-1"]),
      E.INVALID_CONFIG,
      "Invalid value -1 for configuration flush.ms: Value must be at least 0",
    ],
    [
      "with a broker name that is no number",
      resource(BROKER, " 11"),
      E.INVALID_REQUEST,
      "Unable to parse broker name as a base 10 number.",
    ],
    [
      "with a negative broker id",
      resource(BROKER, "-5"),
      E.INVALID_REQUEST,
      "Invalid negative broker ID.",
    ],
    [
      "with an unregistered node id",
      resource(BROKER, "012"),
      E.BROKER_ID_NOT_REGISTERED,
      "No node with id 12 found.",
    ],
    [
      "with an empty subscription name",
      resource(METRICS, ""),
      E.INVALID_REQUEST,
      "Subscription name can't be empty",
    ],
    [
      "with the empty group name",
      resource(GROUP, ""),
      E.INVALID_REQUEST,
      "Default group resources are not allowed.",
    ],
    ["of an unknown type", resource(64, "x"), E.UNSUPPORTED_VERSION, "Unknown resource type 64."],
    [
      "with a value that is too long",
      resource(BROKER, "11", ["x", "y".repeat(32_768)]),
      E.INVALID_CONFIG,
      "The configuration value cannot be added because it exceeds the maximum value size of 32767 bytes.",
    ],
  ])("IncrementalAlterConfigs refuses a resource %s", (_, requested, errorCode, message) => {
    expect(refusal(requested)).toEqual([errorCode, message]);
  });

  it("IncrementalAlterConfigs refuses one resource and alters the others", () => {
    const decision = decide([
      resource(TOPIC, "nope", ["flush.ms", "1"]),
      resource(TOPIC, "t", ["flush.ms", "1"]),
      resource(BROKER, "11", ["a", "b"]),
    ]);
    expect(decision.records).toEqual([
      [TOPIC, "t", "flush.ms", "1"],
      [BROKER, "11", "a", "b"],
    ]);
    expect(decision.results.map((answer) => answer[2])).toEqual([
      E.UNKNOWN_TOPIC_OR_PARTITION,
      0,
      0,
    ]);
  });

  it("IncrementalAlterConfigs refuses a duplicate resource once", () => {
    const twice = resource(TOPIC, "t", ["flush.ms", "1"]);
    expect(decide([twice, resource(GROUP, "t"), twice, twice])).toEqual({
      records: [],
      results: [
        [TOPIC, "t", E.INVALID_REQUEST, "Duplicate resource."],
        [GROUP, "t", 0, null],
      ],
    });
  });

  it("IncrementalAlterConfigs refuses all resources when there would be too many records", () => {
    const names = Array.from({ length: 10_000 }, (_, i) => [`x${i}`, null, DELETE] as const);
    expect(decide([resource(BROKER, "11", ...names)]).records).toHaveLength(10_000);
    const more = [resource(BROKER, "11", ...names, ["y", "1"]), resource(TOPIC, "nope")];
    const message = "Unable to perform excessively large batch operation.";
    expect(decide(more)).toEqual({
      records: [],
      results: [
        [BROKER, "11", E.POLICY_VIOLATION, message],
        [TOPIC, "nope", E.POLICY_VIOLATION, message],
      ],
    });
  });
});
