/**
 * Works out which value of a topic config each broker really uses (KIP-226), so that policies can
 * check it. The value comes from the topic, the broker's dynamic configs, the cluster-wide defaults
 * or the broker's properties file, in that order. `effective-config.ts` gives only this
 * controller's view, which leaves out the configs of individual brokers.
 */

import { present } from "../../base/assert.ts";
import { once } from "../../base/once.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap } from "../../base/seeded-keys.ts";
import { countSteps, type Steps } from "../../base/steps.ts";
import { rejectionRisk } from "../configs/broker-validation.ts";
import { configText, parseConfig } from "../configs/config-key.ts";
import { staticTopicDefaults } from "../configs/effective-config.ts";
import { ownTopicConfigs } from "../configs/held-value.ts";
import { TOPIC_CONFIGS, type TopicConfig } from "../configs/topic-config.ts";
import { MIN_INSYNC_REPLICAS } from "../features/cluster-min-isr.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import type { PolicyBound, TopicPolicy } from "../model/topic-policy.ts";
import { boundProblem } from "./bounds.ts";

export type Configs = ReadonlyMap<string, string>;

/**
 * The dynamic configs that decide the values of one topic on one broker. Earlier ones take
 * precedence.
 */
export interface Layers {
  readonly topic: Configs;
  readonly broker: Configs;
  readonly cluster: Configs;
}

export const NO_CONFIGS: Configs = new Map();

export const TOPIC_CONFIGS_BY_NAME: ReadonlyMap<string, TopicConfig> = new Map(
  TOPIC_CONFIGS.map((config) => [config.name, config]),
);

/** The dynamic configs of brokers that set a default for topics. */
export const DEFAULT_NAMES: ReadonlySet<string> = new Set(
  TOPIC_CONFIGS.flatMap(({ synonyms }) => synonyms[0]?.name ?? []),
);

export function limitsConfigs({ bounds }: TopicPolicy): boolean {
  return bounds.some(({ name }) => TOPIC_CONFIGS_BY_NAME.has(name));
}

/** The topic configs whose defaults differ between two states of the configs of a broker. */
export function changedDefaults(before: Configs, after: Configs): string[] {
  return TOPIC_CONFIGS.flatMap(({ name, synonyms: [synonym] }) =>
    synonym === undefined || before.get(synonym.name) === after.get(synonym.name) ? [] : name,
  );
}

/** Normalizes a value, so that equal values have the same text. Error code: INVALID_CONFIG. */
export function canonicalValue(config: TopicConfig, text: string): string | Refusal {
  const { name, type } = config;
  // Brokers accept any negative retention.
  const isRetention = name.startsWith("retention.");
  const value = parseConfig(isRetention ? { name, type, default: null } : config, text);
  if (value instanceof Refusal) return value;
  if (isRetention && Number(value) < 0) return "-1";
  return configText(typeof value === "object" ? value.toSorted() : value);
}

/**
 * The value that the dynamic configs give. Null if it comes from the broker's properties file,
 * which no controller can see.
 */
export function dynamicValue(name: string, { topic, broker, cluster }: Layers): string | null {
  const config = present(TOPIC_CONFIGS_BY_NAME.get(name), "A policy names known configs");
  const synonym = config.synonyms[0]?.name;
  const defaults =
    synonym === undefined ? [config.default] : [broker.get(synonym), cluster.get(synonym)];
  for (const text of [topic.get(name), ...defaults]) {
    const value = typeof text === "string" ? canonicalValue(config, text) : null;
    // A broker ignores an invalid dynamic config.
    if (typeof value === "string") return value;
  }
  return null;
}

/** The configs of a view, with the changes that a request has made so far. */
export class ConfigValues {
  readonly #view: MetadataView;
  readonly #changed = new SeededMap<string, Configs>();
  readonly #fileDefaults = once(() => staticTopicDefaults(this.#view.node.properties));
  #brokerNames: string[] | null = null;
  #mayDropDefaults: boolean | null = null;

  constructor(view: MetadataView) {
    this.#view = view;
  }

  of(type: typeof ConfigResource.TOPIC | typeof ConfigResource.BROKER, name: string): Configs {
    const changed = this.#changed.get(`${type}/${name}`);
    if (changed !== undefined) return changed;
    // Policies judge what users have set. A hold of min.insync.replicas ends by itself.
    if (type === ConfigResource.TOPIC) return ownTopicConfigs(this.#view, name);
    return this.#view.configs(type, name);
  }

  set(type: number, name: string, configs: Configs): void {
    this.#changed.set(`${type}/${name}`, configs);
    if (type === ConfigResource.BROKER && name !== "") this.#brokerNames?.push(name);
  }

  /** Whether a topic sets a config. Reads one row if it can, whereas `of` scans. */
  overrides(topic: string, name: string): boolean {
    if (name === MIN_INSYNC_REPLICAS) return this.of(ConfigResource.TOPIC, topic).has(name);
    const changed = this.#changed.get(`${ConfigResource.TOPIC}/${topic}`);
    return (
      changed?.has(name) ?? this.#view.configOffset(ConfigResource.TOPIC, topic, name) !== null
    );
  }

  /**
   * Every combination of layers that could apply to a topic, since a replica can move to any
   * broker: one for the brokers without defaults of their own, and one for each broker that has
   * some.
   */
  *findingLayers(topic: Configs): Steps<Layers[]> {
    if (this.#brokerNames === null) {
      this.#brokerNames = [];
      for (const { brokerId } of this.#view.brokers()) {
        const names = [...this.of(ConfigResource.BROKER, String(brokerId)).keys()];
        if (names.some((name) => DEFAULT_NAMES.has(name))) this.#brokerNames.push(String(brokerId));
        yield;
      }
    }
    const cluster = this.of(ConfigResource.BROKER, "");
    const own = this.#brokerNames.map((name) => this.of(ConfigResource.BROKER, name));
    return [NO_CONFIGS, ...own].map((broker) => ({ topic, broker, cluster }));
  }

  /**
   * Whether some stored config might make a broker ignore its dynamic defaults (see
   * `configs/broker-validation.ts`).
   */
  *mayBrokersDropDefaults(): Steps<boolean> {
    if (this.#mayDropDefaults !== null) return this.#mayDropDefaults;
    this.#mayDropDefaults = false;
    for (const broker of ["", ...this.#view.brokers().map(({ brokerId }) => String(brokerId))]) {
      const configs = [...this.#view.configs(ConfigResource.BROKER, broker)];
      this.#mayDropDefaults ||= configs.some(([name, text]) => rejectionRisk(name, text) !== null);
      yield* countSteps(configs.length + 1);
    }
    return this.#mayDropDefaults;
  }

  /** The problems with the bounds on configs. `before` is null for a new topic. */
  boundProblems({ bounds }: TopicPolicy, before: Layers | null, after: Layers): string[] {
    return bounds
      .filter(({ name }) => TOPIC_CONFIGS_BY_NAME.has(name))
      .flatMap((bound) => this.#boundProblem(bound, before, after) ?? []);
  }

  #boundProblem(bound: PolicyBound, before: Layers | null, after: Layers): string | null {
    const { name } = bound;
    const value = this.#effectiveValue(name, after);
    if (value === null) return null;
    const problem = boundProblem(bound, before && this.#effectiveValue(name, before), value);
    if (problem === null || value === this.#assumedValue(name, after)) return problem;
    return `an empty cleanup.policy deletes nothing, and ${problem}`;
  }

  /**
   * The value to check against a bound. Null for the retention of a topic that is only compacted,
   * where retention has no effect.
   */
  #effectiveValue(name: string, layers: Layers): string | null {
    if (name.startsWith("retention.")) {
      const cleanup = this.#assumedValue("cleanup.policy", layers);
      if (cleanup === "compact") return null;
      if (cleanup === "") return "-1";
    }
    return this.#assumedValue(name, layers);
  }

  /**
   * The value of a config, assuming that the brokers' properties files agree with this
   * controller's. The CreateTopics response assumes the same.
   */
  #assumedValue(name: string, layers: Layers): string {
    const config = present(TOPIC_CONFIGS_BY_NAME.get(name), "A policy names known configs");
    const value =
      dynamicValue(name, layers) ??
      canonicalValue(config, this.#fileDefaults().get(name) ?? config.default ?? "");
    if (value instanceof Refusal) return "";
    const isInherited = value === "-2" && name.startsWith("local.");
    return isInherited ? this.#assumedValue(name.slice("local.".length), layers) : value;
  }
}
