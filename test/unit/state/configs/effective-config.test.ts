/** The effective values of topic configs. */

import { describe, expect, it } from "vitest";
import {
  effectiveTopicConfig,
  effectiveTopicConfigs,
} from "../../../../src/state/configs/effective-config.ts";
import { topicDefaultsProblem } from "../../../../src/state/configs/topic-defaults.ts";
import { TopicRuleCache } from "../../../../src/state/partitions/topic-rules.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";
import { record } from "../records.ts";

const BROKER = 4;

function config(resourceName: string, name: string, value: string) {
  return record("config", { resourceType: BROKER, resourceName, name, value });
}

const state = clusterState([{ id: 1 }], { metadataVersion: 33 });
addTopic(
  state,
  {
    name: "own",
    topicId: uuid(1),
    configs: { "min.insync.replicas": "3", "unclean.leader.election.enable": " true" },
  },
  { replicas: [1, 2, 3] },
);
addTopic(state, { name: "plain", topicId: uuid(2) }, { replicas: [1, 2, 3] });
state.apply(
  config("", "log.retention.minutes", " 2 "),
  config("", "log.retention.hours", "5"),
  config("", "message.max.bytes", "8"),
  config("", "log.roll.hours", "no number"),
  config("5", "message.max.bytes", "9"),
  config("1", "log.segment.bytes", "10"),
);

function viewOf(nodeId: number, properties: Readonly<Record<string, string>> = {}) {
  const node = { nodeId, properties: new Map(Object.entries(properties)) };
  return new MetadataReader(state.store, state.endOffset - 1, null, node);
}

/** Value and source by name. */
function found(view: MetadataReader, overrides: Readonly<Record<string, string>> = {}) {
  const configs = effectiveTopicConfigs(view, new Map(Object.entries(overrides)));
  const names = configs.map(({ name }) => name);
  expect(names).toEqual([...names].sort());
  return Object.fromEntries(
    configs.map(({ name, value, configSource }) => [name, [value, configSource]]),
  );
}

describe("effective topic configs", () => {
  const properties = {
    "log.retention.ms": "7",
    "log.cleaner.delete.retention.ms": "6",
    "log.roll.jitter.hours": "2",
  };

  it("the effective topic config is the topic's own value as it was set", () => {
    expect(found(viewOf(5), { "retention.ms": " 5 " })["retention.ms"]).toEqual([" 5 ", 1]);
  });

  it("the effective topic config falls back to dynamic broker, cluster-wide, static and default values", () => {
    expect(found(viewOf(5, properties))).toMatchObject({
      "max.message.bytes": ["9", 2],
      "retention.ms": ["120000", 3],
      "delete.retention.ms": ["6", 4],
      "segment.jitter.ms": ["7200000", 4],
      "segment.bytes": ["1073741824", 5],
      "segment.ms": ["0", 3],
    });
    expect(found(viewOf(1, properties))).toMatchObject({
      "max.message.bytes": ["8", 3],
      "segment.bytes": ["10", 2],
    });
  });

  it("internal topic configs are listed only where they are set", () => {
    const name = "internal.segment.bytes";
    expect(found(viewOf(5))).not.toHaveProperty([name]);
    expect(found(viewOf(5), { [name]: "9" })[name]).toEqual(["9", 1]);
  });
});

describe("topic rules", () => {
  const properties = { "min.insync.replicas": "2", "unclean.leader.election.enable": "TRUE" };

  it("topic rules follow the properties of the controller", () => {
    const { uncleanElection, minInsyncReplicas } = new TopicRuleCache(
      viewOf(5, properties),
    ).rulesOf(uuid(2));
    expect({ uncleanElection, minInsyncReplicas }).toEqual({
      uncleanElection: true,
      minInsyncReplicas: 2,
    });
    expect(new TopicRuleCache(viewOf(5)).rulesOf(uuid(2))).toMatchObject({
      uncleanElection: false,
      minInsyncReplicas: 1,
    });
  });

  it("topic rules prefer the topic's configs, and do not trim unclean.leader.election.enable", () => {
    expect(new TopicRuleCache(viewOf(5, properties)).rulesOf(uuid(1))).toMatchObject({
      uncleanElection: false,
      minInsyncReplicas: 3,
    });
    expect(effectiveTopicConfig(viewOf(5), "own", "min.insync.replicas")).toBe("3");
  });

  it("topic rules use a min.insync.replicas of 1 when a broker's value is no number", () => {
    const odd = clusterState([{ id: 1 }]);
    odd.apply(config("", "min.insync.replicas", "x"));
    addTopic(odd, { name: "t", topicId: uuid(3) }, { replicas: [1, 2] });
    expect(new TopicRuleCache(odd.view()).rulesOf(uuid(3)).minInsyncReplicas).toBe(1);
  });
});

describe("properties with topic defaults", () => {
  it.each([
    [
      "log.retention.ms",
      "abc",
      "Invalid value abc for configuration log.retention.ms: Not a number of type LONG",
    ],
    [
      "log.retention.hours",
      "1.5",
      "Invalid value 1.5 for configuration log.retention.hours: Not a number of type INT",
    ],
    [
      "min.insync.replicas",
      "0",
      "Invalid value 0 for configuration min.insync.replicas: Value must be at least 1",
    ],
    [
      "log.segment.bytes",
      "14",
      "Invalid value 14 for configuration log.segment.bytes: Value must be at least 1048576",
    ],
    [
      "log.roll.hours",
      "0",
      "Invalid value 0 for configuration log.roll.hours: Value must be at least 1",
    ],
  ])("the topic default %s=%s is refused", (name, value, problem) => {
    expect(topicDefaultsProblem(new Map([[name, value]]))).toBe(problem);
  });

  it("the topic default log.retention.ms may be any negative number", () => {
    const allowed = {
      "log.retention.hours": "-5",
      "log.roll.ms": "1",
      "log.cleanup.policy": "compact",
    };
    expect(topicDefaultsProblem(new Map(Object.entries(allowed)))).toBeNull();
  });
});
