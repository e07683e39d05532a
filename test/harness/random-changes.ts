/** Random changes of every kind of metadata over HTTP, and streams that break at random. */

import { type QuorateClient, QuorateError, type WatchFilter } from "../../client/quorate-client.ts";
import type { Prng } from "../../src/base/prng.ts";

const BROKER_IDS = [101, 102, 103, 104];
const TOPICS = ["a", "b", "c", "d"];

export const WATCH_FILTERS: readonly WatchFilter[] = [
  {},
  { brokerId: 101 },
  { brokerId: 104 },
  { topics: ["c", "a"] },
  { brokerId: 102, topics: ["a", "b"] },
];

/** The cluster needs an authorizer, and a session timeout that outlasts the test. */
export class RandomChanges {
  readonly #client: QuorateClient;
  readonly #random: Prng;
  readonly #epochs = new Map<number, number>();

  constructor(client: QuorateClient, random: Prng) {
    this.#client = client;
    this.#random = random;
  }

  async start(): Promise<void> {
    for (const id of BROKER_IDS) await this.#heartbeat(id, false);
  }

  /** Tries one change. Many are refused, such as those of a topic that does not exist. */
  async next(): Promise<void> {
    try {
      await this.#pick([...this.#ofTopics(), ...this.#ofTopics(), ...this.#ofCluster()])();
    } catch (error) {
      if (!(error instanceof QuorateError) || (error.status ?? 500) >= 500) throw error;
    }
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#random.below(items.length)] as T;
  }

  #ofTopics(): (() => Promise<unknown>)[] {
    const { topics, topicConfigs, reassignments } = this.#client;
    const name = this.#pick(TOPICS);
    const value = String(1 + this.#random.below(3));
    const replicas = [...new Set([this.#pick(BROKER_IDS), this.#pick(BROKER_IDS)])];
    const configs = [{ name: "retention.ms", value }];
    const partitions_count = this.#pick([1, 2, 3, 130]);
    const replication_factor = replicas.length;
    return [
      () => topics.create({ topic_name: name, partitions_count, replication_factor, configs }),
      () => topics.create({ topic_name: name, replicas_assignments: { 0: replicas } }),
      () => topics.addPartitions(name, { partitions_count }),
      () => topics.delete(name),
      () => topicConfigs.set(name, this.#pick(["retention.ms", "min.insync.replicas"]), value),
      () => topicConfigs.reset(name, "retention.ms"),
      () => reassignments.start(name, this.#random.below(2), replicas),
      () => reassignments.start(name, 0, replicas.slice(0, 1)),
      () => reassignments.cancel(name, 0),
    ];
  }

  #ofCluster(): (() => Promise<unknown>)[] {
    const { brokers, brokerConfigs, clusterConfigs, acls, quotas, scramUsers } = this.#client;
    const id = this.#pick(BROKER_IDS);
    const value = 1 + this.#random.below(3);
    const user = this.#pick(TOPICS);
    const acl = {
      resource_type: "TOPIC",
      resource_name: user,
      pattern_type: "LITERAL",
      principal: "User:a",
      host: "*",
      operation: "READ",
      permission: "ALLOW",
    } as const;
    const quota = { name: "producer_byte_rate", value };
    return [
      () => this.#heartbeat(id, true),
      ...Array.from({ length: 4 }, () => () => this.#heartbeat(id, false)),
      () => brokers.unregister(id).then(() => this.#epochs.delete(id)),
      () => brokerConfigs.set(id, "log.retention.ms", String(value)),
      () => clusterConfigs.set("min.insync.replicas", String(value)),
      () => (value === 1 ? acls.delete(acl) : acls.create(acl)),
      () => quotas.alter({ entity: { user, "client-id": "c" }, quotas: [quota] }),
      () => scramUsers.set(user, "SCRAM-SHA-256", { password: "p" }),
    ];
  }

  async #heartbeat(broker_id: number, want_fence: boolean): Promise<void> {
    const { brokers } = this.#client;
    const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
    const broker_epoch =
      this.#epochs.get(broker_id) ??
      (await brokers.register({ broker_id, listeners })).value.broker_epoch;
    this.#epochs.set(broker_id, broker_epoch);
    await brokers.heartbeat(broker_id, {
      broker_epoch,
      current_metadata_offset: broker_epoch,
      want_fence,
    });
  }
}

/**
 * The same response, whose body breaks inside one of its first chunks. `beforeRead` can hold up the
 * client.
 */
export function breaking(response: Response, random: Prng): Response {
  if (!response.ok) return response;
  const reader = (response.body as ReadableStream<Uint8Array>).getReader();
  let isBroken = false;
  const source: UnderlyingSource<Uint8Array> = {
    async pull(controller) {
      if (isBroken)
        return reader.cancel().then(() => controller.error(new TypeError("terminated")));
      const { done, value } = await reader.read();
      if (done) return controller.close();
      isBroken = random.below(5) === 0;
      controller.enqueue(isBroken ? value.subarray(0, 1 + random.below(value.length)) : value);
    },
    cancel: () => reader.cancel(),
  };
  return new Response(new ReadableStream(source, { highWaterMark: 0 }), response);
}
