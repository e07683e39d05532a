/** DescribeConfigs. The recorded responses are those of a controller of the newest Kafka. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import type { AuthorizedAction } from "../../../../src/state/acls/authorizer.ts";
import type { ConfigPermissions } from "../../../../src/state/configs/config-resources.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import type { ConfigCluster } from "../../../kafka/recording/configs.ts";
import { kafkaScenarios } from "../../../support/kafka-fixtures.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";
import { describeConfigs } from "../decisions.ts";
import { record } from "../records.ts";
import { recordedCluster } from "./recorded-cluster.ts";

interface RecordedCall {
  readonly request: Asked & { readonly includeSynonyms: boolean };
  /**
   * `configs` are rows of name, value, readOnly, configSource, isSensitive, synonyms and
   * configType.
   */
  readonly result: object & { readonly configs: readonly (readonly [string, ...unknown[]])[] };
}

interface Asked {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configurationKeys: string[] | null;
}

const { begin, steps: calls } = kafkaScenarios<ConfigCluster, RecordedCall>(
  "config-descriptions",
)[0]!;
const TOPIC = Object.keys(begin.topics)[0]!;
const view = recordedCluster(begin).view();
const ANYBODY: ConfigPermissions = { authorize: () => true };

function results(
  requested: readonly Asked[],
  { includeSynonyms = true, permissions = ANYBODY } = {},
) {
  const resources = requested.map((each) => ({ ...each }));
  const request = { resources, includeSynonyms, includeDocumentation: true };
  return describeConfigs(request, view, permissions).results ?? [];
}

function ask(
  resourceType: number,
  resourceName: string,
  configurationKeys: string[] | null = null,
) {
  return { resourceType, resourceName, configurationKeys };
}

it.each(calls.map((call) => [JSON.stringify(call.request), call] as const))(
  "DescribeConfigs returns what Kafka returned: %s",
  (_, { request, result }) => {
    const [answer] = results([request], request);
    const configs = (answer?.configs ?? []).map((config): [string, ...unknown[]] => [
      config.name ?? "",
      config.value,
      config.readOnly,
      config.configSource,
      config.isSensitive,
      (config.synonyms ?? []).map(({ name, value, source }) => [name, value, source]),
      config.configType,
    ]);
    // Cluster-wide configs of brokers are in the order of a hash table whose capacity depends on
    // its history.
    const sorted = (rows: RecordedCall["result"]["configs"]) =>
      request.resourceType === 4 ? rows.toSorted(([a], [b]) => (a < b ? -1 : 1)) : rows;
    expect({ ...answer, configs: sorted(configs) }).toEqual({
      ...result,
      configs: sorted(result.configs),
    });
  },
);

it("DescribeConfigs returns the configs that a controller uses, and hides sensitive values", () => {
  const names = ["delegation.token.secret.key", "log.retention.hours", "node.id", "num.partitions"];
  const [own] = results([ask(4, "1", [...names, "log.dirs"])]);
  const config = (name: string, value: string | null, configSource: number, rest: object) => ({
    name,
    value,
    configSource,
    readOnly: true,
    isSensitive: false,
    documentation: null,
    ...rest,
  });
  expect(own?.configs).toEqual([
    config("delegation.token.secret.key", null, 4, {
      isSensitive: true,
      synonyms: [{ name: "delegation.token.secret.key", value: null, source: 4 }],
      configType: 9,
    }),
    config("log.retention.hours", "48", 4, {
      synonyms: [
        { name: "log.retention.hours", value: "48", source: 4 },
        { name: "log.retention.hours", value: "168", source: 5 },
      ],
      configType: 3,
    }),
    config("node.id", "1", 4, {
      synonyms: [{ name: "node.id", value: "1", source: 4 }],
      configType: 3,
    }),
    config("num.partitions", "1", 5, {
      synonyms: [{ name: "num.partitions", value: "1", source: 5 }],
      configType: 3,
    }),
  ]);
});

it("DescribeConfigs removes duplicates from lists of choices, and returns other lists as they were set", () => {
  const state = clusterState([{ id: 11 }], { metadataVersion: 25 });
  addTopic(state, { name: "t", topicId: uuid(7) }, { replicas: [11] });
  const throttled = "leader.replication.throttled.replicas";
  const set = { "cleanup.policy": "delete, compact,compact", [throttled]: "0:1,0:1" };
  for (const [name, value] of Object.entries(set)) {
    state.apply(record("config", { resourceType: 2, resourceName: "t", name, value }));
  }
  const resource = { resourceType: 2, resourceName: "t", configurationKeys: Object.keys(set) };
  const request = { resources: [resource], includeSynonyms: true, includeDocumentation: false };
  const [described] = describeConfigs(request, state.view(), ANYBODY).results ?? [];
  const shown = new Map(
    described?.configs?.map(({ name, value, synonyms }) => [name, [value, synonyms?.[0]?.value]]),
  );
  expect(shown.get("cleanup.policy")).toEqual(["delete,compact", "delete,compact"]);
  expect(shown.get(throttled)).toEqual(["0:1,0:1", "0:1,0:1"]);
});

describe("DescribeConfigs authorization", () => {
  it("DescribeConfigs returns unauthorized resources last, with the error code of their type", () => {
    const requested: AuthorizedAction[] = [];
    const permissions = {
      authorize(action: AuthorizedAction) {
        requested.push(action);
        return action.resourceType === 2 && action.resourceName === TOPIC;
      },
    };
    const resources = [ask(2, "secret"), ask(4, ""), ask(32, "g"), ask(2, TOPIC, ["flush.ms"])];
    const answers = results(resources, { permissions });
    expect(
      answers.map(({ resourceName, errorCode, errorMessage }) => [
        resourceName,
        errorCode,
        errorMessage,
      ]),
    ).toEqual([
      [TOPIC, 0, ""],
      ["secret", ErrorCode.TOPIC_AUTHORIZATION_FAILED, "Topic authorization failed."],
      ["", ErrorCode.CLUSTER_AUTHORIZATION_FAILED, "Cluster authorization failed."],
      ["g", ErrorCode.GROUP_AUTHORIZATION_FAILED, "Group authorization failed."],
    ]);
    expect(requested.slice(0, 3)).toEqual([
      { operation: 10, resourceType: 2, resourceName: "secret" },
      { operation: 10, resourceType: 4, resourceName: "kafka-cluster" },
      { operation: 10, resourceType: 3, resourceName: "g" },
    ]);
  });
});

it("DescribeConfigs refuses all resources when one has an unknown type", () => {
  const answers = results([ask(2, TOPIC), ask(64, "x")]);
  expect(answers.map(({ errorCode, configs }) => [errorCode, configs])).toEqual([
    [ErrorCode.INVALID_REQUEST, []],
    [ErrorCode.INVALID_REQUEST, []],
  ]);
});

it("DescribeConfigs works before there is any metadata", () => {
  const empty = new MetadataReader(new MemoryVersionedStore(), -1, null, {
    nodeId: 1,
    properties: new Map(),
  });
  const request = {
    resources: [
      ask(32, "g", ["share.session.timeout.ms"]),
      ask(4, "1", ["node.id"]),
      ask(16, "m", ["match"]),
    ],
    includeSynonyms: false,
    includeDocumentation: false,
  };
  const answers = describeConfigs(request, empty, ANYBODY).results ?? [];
  expect(
    answers.map(({ configs = [] }) => configs.map(({ name, value }) => [name, value])),
  ).toEqual([[["share.session.timeout.ms", "45000"]], [["node.id", "1"]], [["match", ""]]]);
});
