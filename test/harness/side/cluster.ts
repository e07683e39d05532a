/** A side with simulated brokers, and the changes that the cases make. */

import { setTimeout as sleep } from "node:timers/promises";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { type BrokerOptions, SimulatedBroker } from "../simulated-broker.ts";
import { activeMember, connectActive, type KafkaSide, type Member } from "./kafka-side.ts";

export const REPLICATION_FACTOR = 3;
const BROKER_IDS = [101, 102, 103];
const MAX_PARTITIONS_PER_TOPIC = 2000;
const MAX_DELETED_TOGETHER = 1000;
const MAX_CREATED_TOGETHER = 1000;
const TIMEOUT_MS = 60_000;
const RETRY_MS = 50;
/**
 * Names are unique: a retry that finds a topic created (or deleted) repeats a successful first
 * attempt.
 */
const CREATED: readonly number[] = [ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS];
const DELETED: readonly number[] = [ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION];

export class Cluster {
  readonly side: KafkaSide;
  readonly #brokers = new Map<number, SimulatedBroker>();
  /** Partitions created by `fill` and `createOn`; other topics have few partitions. */
  partitions = 0;
  #names = 0;
  #client: KafkaClient | null = null;
  #search: Promise<Member> | null = null;

  private constructor(side: KafkaSide) {
    this.side = side;
  }

  /** Closes the side when no brokers can join it. */
  static async on(side: KafkaSide, brokerIds: readonly number[] = BROKER_IDS): Promise<Cluster> {
    const cluster = new Cluster(side);
    try {
      for (const id of brokerIds) await cluster.addBroker(id);
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  active(): Promise<Member> {
    return activeMember(this.side);
  }

  connect(): Promise<KafkaClient> {
    return connectActive(this.side);
  }

  async addBroker(id: number, options?: BrokerOptions): Promise<SimulatedBroker> {
    const home = { clusterId: this.side.clusterId, connect: () => this.#connectBroker() };
    const broker = await SimulatedBroker.start(home, id, options);
    this.#brokers.set(id, broker);
    return broker;
  }

  /**
   * The brokers share one search for the leader. It polls all controllers, and 100 searches would
   * take the CPU time that the election needs.
   */
  async #connectBroker(): Promise<KafkaClient> {
    this.#search ??= this.active().finally(() => {
      this.#search = null;
    });
    return KafkaClient.open((await this.#search).port);
  }

  broker(id: number): SimulatedBroker {
    const broker = this.#brokers.get(id);
    if (broker === undefined) throw new Error(`There is no broker ${id}`);
    return broker;
  }

  get brokerIds(): readonly number[] {
    return [...this.#brokers.keys()];
  }

  /** A prefix that no topic of this cluster has yet. */
  newPrefix(what: string): string {
    this.#names += 1;
    return `${what}-${this.#names}`;
  }

  /** Creates topics with three replicas, one after the other, until there are `partitions`. */
  async fill(partitions: number, perTopic = MAX_PARTITIONS_PER_TOPIC): Promise<void> {
    const prefix = this.newPrefix("fill");
    for (let i = 0; this.partitions < partitions; i++) {
      const numPartitions = Math.min(perTopic, partitions - this.partitions);
      const topic = {
        name: `${prefix}-${i}`,
        numPartitions,
        replicationFactor: REPLICATION_FACTOR,
      };
      await this.#create(topic);
      this.partitions += numPartitions;
    }
    this.#disconnect();
  }

  /**
   * Creates topics of one partition with three replicas, many with each request. Without
   * `brokerIds` the controllers place the replicas. Returns the prefix of the names, which end with
   * `-0` and so on.
   */
  async createTopics(count: number, brokerIds: readonly number[] = []): Promise<string> {
    const prefix = this.newPrefix("single");
    const placement = (i: number) => {
      if (brokerIds.length === 0)
        return { numPartitions: 1, replicationFactor: REPLICATION_FACTOR };
      const first = i % brokerIds.length;
      const rotated = [...brokerIds.slice(first), ...brokerIds.slice(0, first)];
      const assignments = [{ partitionIndex: 0, brokerIds: rotated }];
      return { numPartitions: -1, replicationFactor: -1, assignments };
    };
    for (let first = 0; first < count; first += MAX_CREATED_TOGETHER) {
      const together = Math.min(MAX_CREATED_TOGETHER, count - first);
      await this.#create(
        ...Array.from({ length: together }, (_, i) => ({
          name: `${prefix}-${first + i}`,
          ...placement(first + i),
        })),
      );
    }
    this.partitions += count;
    this.#disconnect();
    return prefix;
  }

  /** Creates partitions whose only replica is on one broker. */
  async createOn(brokerId: number, partitions: number): Promise<void> {
    const prefix = this.newPrefix(`on-${brokerId}`);
    for (let left = partitions, i = 0; left > 0; i++) {
      const count = Math.min(left, MAX_PARTITIONS_PER_TOPIC);
      const assignments = Array.from({ length: count }, (_, partitionIndex) => ({
        partitionIndex,
        brokerIds: [brokerId],
      }));
      const name = `${prefix}-${i}`;
      await this.#create({ name, numPartitions: -1, replicationFactor: -1, assignments });
      left -= count;
    }
    this.partitions += partitions;
    this.#disconnect();
  }

  async deleteTopics(names: readonly string[]): Promise<void> {
    for (let start = 0; start < names.length; start += MAX_DELETED_TOGETHER) {
      const topics = names.slice(start, start + MAX_DELETED_TOGETHER).map((name) => ({ name }));
      await this.#change(`delete ${topics.length} topics`, DELETED, async (client) => {
        const request = { topics, timeoutMs: TIMEOUT_MS };
        return (await client.call("deleteTopics", request)).responses;
      });
    }
    this.#disconnect();
  }

  async #create(...topics: readonly NewTopic[]): Promise<void> {
    await this.#change(`create ${topics[0]?.name}`, CREATED, async (client) => {
      const request = { topics, timeoutMs: TIMEOUT_MS };
      return (await client.call("createTopics", request)).topics;
    });
  }

  /**
   * Retries after a failover, as Kafka's clients do; `done` lists the error codes that count as
   * success.
   */
  async #change(
    what: string,
    done: readonly number[],
    ask: (client: KafkaClient) => Promise<readonly TopicAnswer[]>,
  ): Promise<void> {
    for (const endMs = performance.now() + TIMEOUT_MS; ; await sleep(RETRY_MS)) {
      this.#client ??= await this.connect();
      const refused = (await ask(this.#client)).find(({ errorCode }) => !done.includes(errorCode));
      if (refused === undefined) return;
      this.#disconnect();
      if (refused.errorCode === ErrorCode.NOT_CONTROLLER && performance.now() < endMs) continue;
      throw new Error(`Cannot ${what}: ${errorName(refused.errorCode)} ${refused.errorMessage}`);
    }
  }

  #disconnect(): void {
    this.#client?.close();
    this.#client = null;
  }

  /** Controllers are closed first: a broker that waits for a response would never stop. */
  async close(): Promise<void> {
    const stopped = [...this.#brokers.values()].map((broker) => broker.stop());
    await this.side.close();
    await Promise.all(stopped);
  }
}

interface NewTopic {
  readonly name: string;
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly assignments?: { partitionIndex: number; brokerIds: number[] }[];
}

interface TopicAnswer {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}
