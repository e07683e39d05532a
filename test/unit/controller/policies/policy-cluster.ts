/**
 * A quorum in virtual time with three brokers, which takes policies over HTTP and changes over
 * Kafka's protocol.
 */

import { expect } from "vitest";
import { errorName } from "../../../../src/base/error-code.ts";
import type { ApiName, RequestInit } from "../../../../src/protocol/apis.ts";
import { ConfigResource } from "../../../../src/state/model/metadata-view.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway } from "../../gateway/live-gateway.ts";

type Configs = Readonly<Record<string, string | null>>;
type Policy = Parameters<PolicyCluster["client"]["policies"]["set"]>[1];
/** A topic by its name, a broker by its id, or null for the defaults of all brokers. */
export type Resource = string | number | null;

export const BROKER_IDS = [11, 12, 13];
const PROPERTIES = {
  "broker.session.timeout.ms": "100000000",
  "metadata.max.idle.interval.ms": "0",
};

/** "ok", the message of a POLICY_VIOLATION, or the name of another error. */
function outcome({ errorCode, errorMessage }: { errorCode: number; errorMessage: string | null }) {
  if (errorCode === 0) return "ok";
  return errorName(errorCode) === "POLICY_VIOLATION" ? errorMessage : errorName(errorCode);
}

export function boundRefusal(policy: string, topic: string, problem: string): string {
  return `Policy ${policy} limits topic ${topic}: ${problem}. To allow this, replace the policy or add a more specific one with \`quorate policy set\`.`;
}

export function totalRefusal(policy: string, topic: string, problem: string): string {
  return `Policy ${policy} limits topic ${topic}: ${problem}. To allow this, replace the policy with \`quorate policy set\`, or run \`quorate policy delete ${policy}\`.`;
}

function resourceOf(resource: Resource) {
  const resourceType = typeof resource === "string" ? ConfigResource.TOPIC : ConfigResource.BROKER;
  return { resourceType, resourceName: String(resource ?? "") };
}

const pairs = (configs: Configs) =>
  Object.entries(configs).map(([name, value]) => ({ name, value }));

export class PolicyCluster {
  readonly gateway: LiveGateway;
  readonly client;

  constructor(properties: Readonly<Record<string, string>>) {
    this.gateway = LiveGateway.formatted(1, { properties: { ...PROPERTIES, ...properties } });
    this.client = liveClient(this.gateway).client;
  }

  static async start(properties: Readonly<Record<string, string>> = {}): Promise<PolicyCluster> {
    const cluster = new PolicyCluster(properties);
    await cluster.gateway.join(...BROKER_IDS);
    return cluster;
  }

  get view() {
    const { cluster } = this.gateway;
    return cluster.parts(cluster.leader()).metadata.view();
  }

  call<N extends ApiName>(api: N, body: RequestInit<N>) {
    const { cluster } = this.gateway;
    return cluster.callAsPeer(cluster.leader(), api, body);
  }

  /** Sets a policy for the topics with a prefix. */
  async set(name: string, pattern: string, rules: Partial<Policy>): Promise<void> {
    await this.client.policies.set(name, { pattern_type: "PREFIXED", pattern, ...rules });
  }

  create(
    names: string | readonly string[],
    { partitions = 1, factor = 3, configs = {} as Configs, validateOnly = false } = {},
  ) {
    const topics = [names].flat().map((name) => ({
      name,
      numPartitions: partitions,
      replicationFactor: factor,
      configs: pairs(configs),
    }));
    return this.call("createTopics", { topics, validateOnly, timeoutMs: 5000 }).topics.map(outcome);
  }

  /** Creates a topic, which must succeed. */
  add(...parameters: Parameters<PolicyCluster["create"]>): void {
    expect(new Set(this.create(...parameters))).toEqual(new Set(["ok"]));
  }

  grow(name: string, count: number) {
    const topics = [{ name, count, assignments: null }];
    return this.call("createPartitions", { topics, timeoutMs: 5000 }).results.map(outcome);
  }

  delete(...topics: readonly (string | { topicId: string })[]) {
    const named = topics.map((topic) => (typeof topic === "string" ? { name: topic } : topic));
    return this.call("deleteTopics", { topics: named, timeoutMs: 5000 }).responses.map(outcome);
  }

  /** IncrementalAlterConfigs. Null deletes a config. */
  alter(...changes: readonly (readonly [Resource, Configs])[]) {
    const resources = changes.map(([resource, configs]) => ({
      ...resourceOf(resource),
      configs: pairs(configs).map((one) => ({
        ...one,
        configOperation: Number(one.value === null),
      })),
    }));
    return this.call("incrementalAlterConfigs", { resources }).responses.map(outcome);
  }

  /** The old AlterConfigs. */
  replace(resource: Resource, configs: Configs, validateOnly = false) {
    const resources = [{ ...resourceOf(resource), configs: pairs(configs) }];
    return this.call("alterConfigs", { resources, validateOnly }).responses.map(outcome);
  }

  /** Reassigns partition 0. */
  reassign(name: string, replicas: readonly number[] | null) {
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }];
    const { responses } = this.call("alterPartitionReassignments", { topics });
    return responses.flatMap(({ partitions }) => partitions.map(outcome));
  }

  /** Restarts all controllers from their databases. */
  restart(): void {
    for (const id of this.gateway.ids()) this.gateway.kill(id);
    for (const id of this.gateway.ids()) this.gateway.revive(id);
  }
}
