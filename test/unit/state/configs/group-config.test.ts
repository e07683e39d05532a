/**
 * The validation of group and client metrics configs, where the recorded config changes do not
 * cover it.
 */

import { describe, expect, it } from "vitest";
import { clientMetricsRefusal } from "../../../../src/state/configs/client-metrics-config.ts";
import { configRecord } from "../../../../src/state/configs/config-records.ts";
import { GROUP_CONFIGS, groupConfigRefusal } from "../../../../src/state/configs/group-config.ts";
import { isJavaPattern } from "../../../../src/state/java/java-pattern.ts";
import { ConfigResource } from "../../../../src/state/model/metadata-view.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { clusterState } from "../cluster-state.ts";

type Texts = Readonly<Record<string, string>>;

function problem(configs: Texts, properties: Texts = {}, metadataVersion = 33): string | null {
  const state = clusterState([{ id: 1 }], { metadataVersion });
  const node = { nodeId: 1, properties: new Map(Object.entries(properties)) };
  const view = new MetadataReader(state.store, state.endOffset - 1, null, node);
  return groupConfigRefusal(view, new Map(Object.entries(configs)))?.message ?? null;
}

describe("group configs", () => {
  it("every group config accepts its own default", () => {
    const defaults = GROUP_CONFIGS.flatMap(({ name, default: value }) =>
      value === null ? [] : [[name, value] as const],
    );
    expect(defaults).toHaveLength(26);
    expect(problem(Object.fromEntries(defaults))).toBeNull();
  });

  it("a group config is stored without white space, unlike a topic config", () => {
    const stored = [ConfigResource.GROUP, ConfigResource.TOPIC].map(
      (resourceType) => configRecord({ resourceType, resourceName: "a" }, "b", " 5\n").data.value,
    );
    expect(stored).toEqual(["5", " 5\n"]);
  });

  it("group configs are limited by the properties of the controller", () => {
    const session = { "consumer.session.timeout.ms": "61000" };
    expect(problem(session)).toBe(
      "consumer.session.timeout.ms must be in the range 45000 to 60000 inclusive.",
    );
    expect(problem(session, { "group.consumer.max.session.timeout.ms": "61000" })).toBeNull();
    expect(problem({ "streams.num.standby.replicas": "3" })).toBe(
      "streams.num.standby.replicas must be less than or equal to 2",
    );
    expect(problem({ "streams.task.offset.interval.ms": "14999" })).toBe(
      "streams.task.offset.interval.ms must be greater than or equal to 15000",
    );
  });

  it("a group's session timeout must exceed its heartbeat interval, also when only one of them is set", () => {
    const slow = { "group.share.max.heartbeat.interval.ms": "50000" };
    expect(problem({ "share.heartbeat.interval.ms": "45000" }, slow)).toBe(
      "share.session.timeout.ms must be greater than share.heartbeat.interval.ms",
    );
    expect(problem({ "share.heartbeat.interval.ms": "44999" }, slow)).toBeNull();
  });

  it("streams.assignor.name of a group must be a registered assignor", () => {
    const other = { "streams.assignor.name": "other" };
    expect(problem(other)).toBe(
      "streams.assignor.name 'other' is not a registered task assignor. Registered assignors are: [sticky].",
    );
    expect(problem(other, { "group.streams.assignors": "sticky, other" })).toBeNull();
  });

  it("errors.deadletterqueue.topic.name of a group must not be an internal topic", () => {
    expect(problem({ "errors.deadletterqueue.topic.name": "__x" })).toBe(
      "errors.deadletterqueue.topic.name: DLQ topic name must not start with '__'",
    );
  });

  it("a group config of Kafka 4.4 is accepted at the metadata.version of 4.0", () => {
    expect(problem({ "streams.assignor.name": "sticky" }, {}, 25)).toBeNull();
  });

  it.each([
    ["by_duration:P1DT1H1M1.5S", true],
    ["by_duration:-PT-1S", true],
    ["by_duration:PT1M-61S", false],
    ["by_duration:PT", false],
    ["by_duration:P", false],
    ["by_duration:1H", false],
    ["by_duration", false],
    ["Earliest", false],
  ])("share.auto.offset.reset of a group with value %s is valid: %s", (reset, isFine) => {
    expect(problem({ "share.auto.offset.reset": reset }) === null).toBe(isFine);
  });
});

describe("client metrics subscriptions", () => {
  it.each<readonly [Texts, number, string]>([
    [{ nope: "1" }, 42, "Unknown client metrics configuration: nope"],
    [
      { "interval.ms": "99" },
      42,
      "Invalid value 99 for interval.ms, interval must be between 100 and 3600000 (1 hour)",
    ],
    [
      { "interval.ms": "x" },
      40,
      "Invalid value x for configuration interval.ms: Not a number of type INT",
    ],
    [{ metrics: "a,,b" }, 40, "Configuration 'metrics' values must not be empty."],
    [{ match: "client_id=a,host=b" }, 40, "Illegal client matching pattern: host=b"],
    [{ match: "client_id" }, 40, "Illegal client matching pattern: client_id"],
    [{ match: "client_id=(" }, 40, "Illegal client matching pattern: client_id=("],
  ])("the client metrics subscription %j is refused", (configs, errorCode, message) => {
    expect(clientMetricsRefusal("m", new Map(Object.entries(configs)))).toEqual({
      errorCode,
      message,
    });
  });

  it("a valid client metrics subscription is accepted", () => {
    const configs = {
      metrics: "a, b,a",
      "interval.ms": " +100 ",
      match: "client_id = x.*, client_source_port=1+",
    };
    expect(clientMetricsRefusal("m", new Map(Object.entries(configs)))).toBeNull();
  });
});

it.each([
  ["a.*b|c[d-f]{2,3}\\d", true],
  ["(?i)abc(?-s:d)", true],
  ["a*+b++c?+", true],
  ["(?>ab)", true],
  ["\\Qa(b\\E\\p{Alpha}\\P{IsLatin}\\A\\z", true],
  ["[a-z&&[^b]]", true],
  ["a{", false],
  ["{", false],
  ["[{]\\{", true],
  ["(", false],
  [")", false],
  ["*a", false],
  ["a\\", false],
  ["(?y)a", false],
])("the regular expression %j is valid in Java: %s", (pattern, isFine) => {
  expect(isJavaPattern(pattern)).toBe(isFine);
});

it("a matching pattern of more than 1,024 characters is refused before it is parsed", () => {
  const refusalOf = (length: number, filler: string) =>
    clientMetricsRefusal("m", new Map([["match", "client_id=".padEnd(length, filler)]]));
  expect(refusalOf(1024, "a")).toBeNull();
  expect(refusalOf(1025, "(")?.message).toBe(
    "A client matching pattern can have at most 1024 characters.",
  );
});
