/** The tables of configs equal the definitions of the newest Kafka release. */

import { expect, it } from "vitest";
import {
  brokerConfigType,
  brokerListDefault,
  CONTROLLER_DEFAULTS,
  isDynamicBrokerConfig,
  whyIgnored,
} from "../../../../src/state/configs/broker-config.ts";
import {
  BROKER_CONFIG_NAMES,
  UNDEFINED_DYNAMIC_CONFIGS,
} from "../../../../src/state/configs/broker-config-names.ts";
import { CLIENT_METRICS_CONFIGS } from "../../../../src/state/configs/client-metrics-config.ts";
import { GROUP_CONFIGS } from "../../../../src/state/configs/group-config.ts";
import { TOPIC_CONFIGS } from "../../../../src/state/configs/topic-config.ts";
import type { ConfigFact } from "../../../kafka/recording/definitions.ts";
import { kafkaFixture } from "../../../support/kafka-fixtures.ts";

const CONFIGS = kafkaFixture<ConfigFact>("configs");
const OF_BROKERS = CONFIGS.filter(({ resource }) => resource === "broker");

function summary({
  name,
  type,
  internal,
  synonyms = [],
}: Pick<ConfigFact, "name" | "type" | "synonyms"> & { readonly internal?: boolean }) {
  return { name, type, isInternal: internal === true, synonyms };
}

it.each([
  [
    "topic",
    TOPIC_CONFIGS.map((key) => summary({ ...key, synonyms: key.synonyms.map(({ name }) => name) })),
  ],
  [
    "group",
    GROUP_CONFIGS.map((key) =>
      summary({ ...key, synonyms: key.synonym === null ? [] : [key.synonym] }),
    ),
  ],
  ["client-metrics", CLIENT_METRICS_CONFIGS.map(summary)],
])("the %s configs have Kafka's names, types and synonyms, in Kafka's order", (kind, ours) => {
  expect(ours).toEqual(CONFIGS.filter(({ resource }) => resource === kind).map(summary));
});

it("the broker configs have Kafka's names and types", () => {
  const names = Object.values(BROKER_CONFIG_NAMES).flat().join(" ").trim().split(/\s+/);
  const ours = [...names, ...UNDEFINED_DYNAMIC_CONFIGS].sort();
  expect(ours.map((name) => [name, brokerConfigType(name)])).toEqual(
    OF_BROKERS.map(({ name, type }) => [name, type]),
  );
});

it("the same broker configs as in Kafka can be changed while a broker runs, and for all brokers", () => {
  const modeOf = (name: string) => {
    if (UNDEFINED_DYNAMIC_CONFIGS.includes(name)) return "dynamic-only";
    if (!isDynamicBrokerConfig(name)) return "read-only";
    const reason = whyIgnored(name, "1", { perBroker: false }) ?? "";
    return /all brokers|one listener/.test(reason) ? "per-broker" : "cluster-wide";
  };
  expect(OF_BROKERS.map(({ name }) => [name, modeOf(name)])).toEqual(
    OF_BROKERS.map(({ name, updateMode }) => [name, updateMode]),
  );
});

it("the broker configs that a controller uses have Kafka's defaults, except for idle records", () => {
  const defaults = new Map(OF_BROKERS.map((config) => [config.name, config.default]));
  const differing = [...CONTROLLER_DEFAULTS].filter(([name, ours]) => ours !== defaults.get(name));
  expect(differing).toEqual([["metadata.max.idle.interval.ms", "0"]]);
});

it("APPEND and SUBTRACT start from Kafka's default of a broker's list", () => {
  const lists = OF_BROKERS.filter(({ type }) => type === "LIST");
  expect(lists.map(({ name }) => [name, brokerListDefault(name)])).toEqual(
    lists.map((config) => [config.name, config.default ?? ""]),
  );
});
