/** Controllers in virtual time with brokers whose replicas catch up only when a test says so. */

import { expect } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { withoutPauses } from "../../../../src/base/steps.ts";
import { randomUuid } from "../../../../src/base/uuid.ts";
import type {
  RequestedChange,
  RequestedGoal,
} from "../../../../src/controller/call-data/operations.ts";
import type { ApiName, RequestInit, ResponseOf } from "../../../../src/protocol/apis.ts";
import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import {
  ConfigResource,
  type MetadataView,
  type PartitionAt,
} from "../../../../src/state/model/metadata-view.ts";
import { describeOperation } from "../../../../src/state/operations/operation-status.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { markedPartitions } from "../../../support/marked-partitions.ts";
import { heartbeat, registration } from "../kafka/requests.ts";

export const LONG_SESSIONS = { "broker.session.timeout.ms": "6000000" };
export const SECOND_DIRECTORY = "second-directory-AAAAA";
/** Enough for three rounds of the executor. */
const SETTLE_MS = 350;

type Limits = Partial<Extract<RequestedChange, { what: "start" }>>;

/** A cluster with the defaults of a new one: eligible leader replicas, and a min ISR of 2. */
export function formattedWithElr(controllers = 1): Cluster {
  const cluster = new Cluster({ seed: 7, controllers, properties: LONG_SESSIONS });
  Object.assign(cluster.document.features, { [ELR_FEATURE]: 1 });
  cluster.format();
  return cluster;
}

export function formatted(controllers = 1): Cluster {
  const cluster = new Cluster({ seed: 7, controllers, properties: LONG_SESSIONS });
  cluster.format();
  return cluster;
}

/** The AlterPartition request with which the leader reports an ISR; by default all replicas. */
export function isrRequest(
  view: MetadataView,
  { topicId, partitionIndex, partition }: PartitionAt,
  isr = partition.replicas,
): RequestInit<"alterPartition"> {
  const { leader, leaderEpoch, partitionEpoch } = partition;
  const member = (brokerId: number) => ({
    brokerId,
    brokerEpoch: BigInt(view.broker(brokerId)!.epoch),
  });
  const partitions = [
    { partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs: isr.map(member) },
  ];
  return { ...member(leader), topics: [{ topicId, partitions }] };
}

export class MovingCluster {
  cluster: Cluster;
  readonly #prng = Prng.fromNumber(1);

  /**
   * Registers the brokers 11 to 15, and creates the topic `orders`. Broker 15 has two directories.
   */
  constructor(assignment: readonly number[][], cluster = formatted()) {
    this.cluster = cluster;
    for (const id of [11, 12, 13, 14, 15]) this.join(id);
    this.create("orders", assignment);
  }

  get view(): MetadataView {
    return this.cluster.parts(this.cluster.leader()).metadata.view();
  }

  get status() {
    return describeOperation(this.view, this.cluster.nowMs)!;
  }

  /** All throttles, with keys such as "orders leader" and "14 follower". */
  get throttles(): Record<string, string> {
    const { view } = this;
    const all = [ConfigResource.TOPIC, ConfigResource.BROKER].flatMap((type) => [
      ...withoutPauses(view.configsOfType(type)),
    ]);
    const found = all.filter((one) => one.name.includes(".throttled."));
    return Object.fromEntries(
      found.map(({ resourceName, name, value }) => [
        `${resourceName} ${name.split(".")[0]}`,
        value,
      ]),
    );
  }

  partitions(topic = "orders"): PartitionAt[] {
    const { view } = this;
    return [...view.partitions(view.topicByName(topic)!.topicId)];
  }

  replicas(topic = "orders") {
    return this.partitions(topic).map(({ partition }) => partition.replicas);
  }

  settle(): void {
    this.cluster.run(SETTLE_MS);
  }

  call<N extends ApiName>(api: N, body: RequestInit<N>): ResponseOf<N> {
    const response = this.cluster.callAsPeer(this.cluster.leader(), api, body);
    this.settle();
    return response;
  }

  join(id: number, rack: string | null = null): void {
    const request = registration(this.cluster, id);
    const logDirs = request.logDirs!.concat(id === 15 ? SECOND_DIRECTORY : []);
    this.call("brokerRegistration", { ...request, logDirs, rack });
    this.beat(id);
  }

  beat(id: number, fields: RequestInit<"brokerHeartbeat"> = {}): void {
    const epoch = BigInt(this.view.broker(id)!.epoch);
    this.call("brokerHeartbeat", { ...heartbeat(id, epoch), ...fields });
  }

  /** Returns the error message, or null. */
  create(name: string, assignment: readonly number[][]) {
    const assignments = assignment.map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    }));
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments }];
    return this.call("createTopics", { topics, timeoutMs: 5000 }).topics[0]!.errorMessage;
  }

  /** Sets or deletes a config of a topic, of a broker, or with "" of all brokers. */
  configure(resource: string | number, name: string, value: string | null): void {
    const isBroker = typeof resource === "number" || resource === "";
    const resourceType = isBroker ? ConfigResource.BROKER : ConfigResource.TOPIC;
    const configs = [{ name, value, configOperation: value === null ? 1 : 0 }];
    const resources = [{ resourceType, resourceName: String(resource), configs }];
    expect(this.call("incrementalAlterConfigs", { resources }).responses[0]?.errorCode).toBe(0);
  }

  /** Sends the request of another client. Returns the error message, or null. */
  reassign(partitionIndex: number, replicas: number[] | null) {
    const topics = [{ name: "orders", partitions: [{ partitionIndex, replicas }] }];
    const { responses } = this.call("alterPartitionReassignments", { topics, timeoutMs: 5000 });
    return responses[0]!.partitions[0]!.errorMessage;
  }

  setIsr(partitionIndex: number, isr?: number[]): void {
    this.call("alterPartition", isrRequest(this.view, this.partitions()[partitionIndex]!, isr));
  }

  /** Completes reassignments until there is none. */
  catchUp(): void {
    for (let count = 0; count < 100; count++) {
      const [at] = markedPartitions(this.view, "reassigning");
      if (at === undefined) return;
      const { isr, addingReplicas } = at.partition;
      this.call("alterPartition", isrRequest(this.view, at, [...isr, ...addingReplicas]));
    }
    throw new Error("The reassignments do not end.");
  }

  /** Returns the error and the message of a refusal, or null. */
  change(change: RequestedChange): string | null {
    const { cluster } = this;
    const reply = cluster.api(cluster.leader(), { kind: "change-operation", sender: null, change });
    this.settle();
    if (reply.kind === "refused") return `${reply.error}: ${reply.message}`;
    expect(reply.kind).toBe("operation-changed");
    return null;
  }

  start(goal: RequestedGoal, limits: Limits = {}): string | null {
    const operationId = randomUuid(this.#prng);
    return this.change({ what: "start", operationId, goal, rateBytesPerSecond: 1000, ...limits });
  }

  /** Starts an operation with these replicas for the first partitions of `orders`. */
  assign(assignment: readonly number[][], limits: Limits = {}): string | null {
    const partitions = assignment.map((replicas, partitionIndex) => ({
      topic: "orders",
      partitionIndex,
      replicas,
    }));
    return this.start({ kind: "assignments", partitions }, limits);
  }
}

/** The same replicas for a number of partitions. */
export function times(count: number, replicas: number[]): number[][] {
  return Array.from({ length: count }, () => replicas);
}
