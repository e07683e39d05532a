/** Records how a controller validates, changes and describes configs. */

import { kafkaScenarios } from "../../support/kafka-fixtures.ts";
import type { ReleaseFacts } from "./definitions.ts";
import {
  type KafkaRecord,
  levelsIn,
  type Properties,
  type RecordedController,
  type Request,
} from "./recorded-controller.ts";

/** The operations are 0 for SET, 1 for DELETE, 2 for APPEND and 3 for SUBTRACT. */
type ConfigChange = readonly [name: string, operation: number, value: string | null];

/** An IncrementalAlterConfigs or AlterConfigs request for one resource. */
export interface Alteration {
  readonly kind: "inc" | "legacy";
  readonly type: number;
  readonly name: string;
  readonly forwarded: boolean;
  readonly configs: readonly ConfigChange[];
}

/** Asks for the configs of a new topic that differ from Kafka's defaults, with their sources. */
export interface Effective {
  readonly kind: "effective";
}

export type Setting = readonly [
  resourceType: number,
  resource: string,
  name: string,
  value: string,
];

/** The cluster of a scenario. */
export interface ConfigCluster {
  readonly properties: Properties;
  readonly hasElr: boolean;
  readonly brokers: readonly number[];
  /** The configs of each topic. */
  readonly topics: Readonly<Record<string, Properties>>;
  readonly settings: readonly Setting[];
  /** From Kafka: the metadata.version, and the configs that a new cluster begins with. */
  readonly initial: { readonly metadataVersion: number; readonly settings: readonly Setting[] };
}

interface Altered {
  readonly responses: readonly { errorCode: number; errorMessage: string | null }[];
}

interface DescribedConfig {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: number;
  readonly isSensitive: boolean;
  readonly synonyms: readonly { name: string; value: string | null; source: number }[];
  readonly configType: number;
}

type WithConfigs = readonly { readonly configs: readonly DescribedConfig[] }[];

const ELR = "eligible.leader.replicas.version";
const DEFAULT_SOURCE = 5;
const RESOURCE_TYPES = { topic: 2, "client-metrics": 16, group: 32 };
/** The error messages for these values reveal the type and the limits of a config. */
const VALUES = ["x", "", "a,a", "true", "-2147483648", "-1", "0", "1", "2147483647"];

/** The result of setting each value for each config, so a new config is covered automatically. */
export async function recordConfigValues(controller: RecordedController, facts: ReleaseFacts) {
  const cluster = { properties: {}, hasElr: false, brokers: [11], topics: { t: {} }, settings: [] };
  const lines: object[] = [{ begin: await createCluster(controller, cluster) }];
  for (const { resource, name: config } of facts.configs) {
    if (resource === "broker") continue;
    const type = RESOURCE_TYPES[resource];
    const results = [];
    for (const value of VALUES) {
      const request = alterRequest(setting([type, "t", config, value]));
      const body = { ...request.body, validateOnly: true };
      const { answer } = await controller.call<Altered>({ ...request, body });
      const { errorCode, errorMessage } = answer.responses[0]!;
      results.push([value, errorCode, errorMessage]);
    }
    lines.push({ type, config, results });
  }
  return lines;
}

/** Sequences of changes, each in a new cluster. */
export async function recordAlterations(controller: RecordedController) {
  const lines: object[] = [];
  type Step = { readonly request: Alteration | Effective };
  for (const { begin, steps } of kafkaScenarios<ConfigCluster, Step>("config-alterations")) {
    lines.push({ begin: await createCluster(controller, begin) });
    for (const { request } of steps) {
      const result =
        request.kind === "effective" ? effective(controller) : alter(controller, request);
      lines.push({ request, result: await result });
    }
  }
  return lines;
}

/** Responses of DescribeConfigs, with one row for each config. */
export async function recordDescriptions(controller: RecordedController) {
  const lines: object[] = [];
  type Step = { readonly request: { readonly includeSynonyms: boolean } };
  for (const { begin, steps } of kafkaScenarios<ConfigCluster, Step>("config-descriptions")) {
    lines.push({ begin: await createCluster(controller, begin) });
    for (const { request } of steps) {
      const { answer } = await controller.call<{ results: WithConfigs }>({
        api: "describeConfigs",
        version: 4,
        body: { resources: [request], includeSynonyms: request.includeSynonyms },
      });
      const result = answer.results[0]!;
      const configs = result.configs.map((config) => [
        config.name,
        config.value,
        config.readOnly,
        config.configSource,
        config.isSensitive,
        config.synonyms.map(({ name, value, source }) => [name, value, source]),
        config.configType,
      ]);
      lines.push({ request, result: { ...result, configs } });
    }
  }
  return lines;
}

async function createCluster(
  controller: RecordedController,
  { properties, hasElr, brokers, topics, settings }: Omit<ConfigCluster, "initial">,
): Promise<ConfigCluster> {
  const records = await controller.newCluster(properties, {
    features: [`${ELR}=${Number(hasElr)}`],
  });
  const levels = levelsIn(records);
  for (const id of brokers)
    await controller.addBroker(id, [...Object.keys(levels), "kraft.version"]);
  for (const [name, configs] of Object.entries(topics)) {
    await controller.prepare(createRequest(name, configs, { validateOnly: false }));
  }
  // If a release refuses a setting, the following results show that.
  for (const each of settings) await controller.call(alterRequest(setting(each)));
  const initial = {
    metadataVersion: levels["metadata.version"]!,
    settings: records.filter(({ schema }) => schema === "ConfigRecord").map(rowOf) as never,
  };
  return { properties, hasElr, brokers, topics, settings, initial };
}

async function alter(controller: RecordedController, alteration: Alteration) {
  const { answer, records } = await controller.call<Altered>(alterRequest(alteration));
  const { errorCode, errorMessage } = answer.responses[0]!;
  return { code: errorCode, message: errorMessage, records: records.map(rowOf) };
}

async function effective(controller: RecordedController) {
  const request = createRequest("new", {}, { validateOnly: true });
  const { answer } = await controller.prepare<{ topics: WithConfigs }>(request);
  const changed = answer.topics[0]!.configs.filter((each) => each.configSource !== DEFAULT_SOURCE);
  return { effective: changed.map(({ name, value, configSource }) => [name, value, configSource]) };
}

function rowOf({ schema, data }: KafkaRecord): unknown[] {
  if (schema !== "ConfigRecord") return [schema, ...Object.values(data)];
  return [data.resourceType, data.resourceName, data.name, data.value];
}

function setting([type, name, config, value]: Setting): Alteration {
  return { kind: "inc", type, name, forwarded: false, configs: [[config, 0, value]] };
}

function alterRequest({ kind, type, name, forwarded, configs }: Alteration): Request {
  const changes = configs.map(([name, configOperation, value]) => ({
    name,
    configOperation,
    value,
  }));
  return {
    api: kind === "inc" ? "incrementalAlterConfigs" : "alterConfigs",
    version: 1,
    body: { resources: [{ resourceType: type, resourceName: name, configs: changes }] },
    isForwarded: forwarded,
  };
}

function createRequest(name: string, set: Properties, options: { validateOnly: boolean }): Request {
  const configs = Object.entries(set).map(([name, value]) => ({ name, value }));
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs }];
  return { api: "createTopics", version: 7, body: { topics, ...options } };
}
