// Simulates brokers for `--demo` and `quorate/testing`. There are no messages to replicate, so a
// loop simply adds the replicas of active brokers to their ISRs. If a throttled operation is moving
// a partition, the loop first waits as long as the copy would take.

import { setTimeout as sleep } from "node:timers/promises";
import type { KafkaPartition, QuorateClient } from "../../../client/quorate-client.ts";
import { DemoBroker } from "./demo-broker.ts";
import { createDemoMetadata } from "./demo-metadata.ts";

/** Shorter than Kafka's defaults, so that a failure and its repair are quick to watch. */
export const DEMO_PROPERTIES = {
  "broker.session.timeout.ms": "4000",
  "leader.imbalance.check.interval.seconds": "30",
  "quorate.cleaning.interval.ms": "2000",
};

const POLL_MS = 100;
const CATCH_UP_MS = 1000;
/** The simulated size of a partition. */
const PARTITION_BYTES = 2 ** 20;
const JOIN_TIMEOUT_MS = 30_000;

export class DemoCluster {
  readonly #client: QuorateClient;
  readonly #brokers = new Map<number, DemoBroker>();
  readonly #stop = new AbortController();
  readonly #loops: Promise<void>[] = [];

  constructor(client: QuorateClient) {
    this.#client = client;
  }

  /**
   * Starts a broker for each ID in `racks`, and waits until all but the silent brokers are active.
   * With `addsTopics`, a cluster without topics gets the demo's. Call `close` even if this throws.
   */
  async start(
    racks: ReadonlyMap<number, string | null>,
    isSilent: (brokerId: number) => boolean,
    addsTopics: boolean,
  ): Promise<void> {
    const { cluster_id: clusterId, endpoints } = (await this.#client.quorum.get()).value;
    const controllerPorts = endpoints.map(({ port }) => port);
    for (const [brokerId, rack] of racks) {
      const broker = new DemoBroker({
        brokerId,
        rack,
        clusterId,
        controllerPorts,
        isSilent: () => isSilent(brokerId),
      });
      this.#brokers.set(brokerId, broker);
      this.#loops.push(broker.run(this.#stop.signal));
    }
    for (
      const endMs = performance.now() + JOIN_TIMEOUT_MS;
      [...this.#brokers].some(([id, { isActive }]) => !isActive && !isSilent(id));
      await sleep(POLL_MS)
    ) {
      if (performance.now() > endMs)
        throw new Error(
          `The simulated brokers cannot join.${addsTopics ? " Use an empty folder for --data." : ""}`,
        );
    }
    if (
      addsTopics &&
      (await this.#client.topics.list({ pageSize: 1 }).first()).value.data.length === 0
    ) {
      await createDemoMetadata(this.#client, (partition) => this.#alterIsrs([partition]));
      await this.#expandIsrs();
    }
    if (racks.size > 0) this.#loops.push(this.#replicate());
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#loops);
  }

  #activeIds(): number[] {
    return [...this.#brokers].filter(([, { isActive }]) => isActive).map(([id]) => id);
  }

  async #replicate(): Promise<void> {
    const { signal } = this.#stop;
    const pause = () => sleep(CATCH_UP_MS, undefined, { signal }).catch(() => undefined);
    for (let handled = ""; !signal.aborted; await pause()) {
      const state = [...this.#brokers.values()]
        .map(({ endOffset, isActive }) => isActive && endOffset)
        .join();
      if (state === handled) continue;
      // A failure, as during an election, is retried in the next round.
      handled = await this.#expandIsrs().then(
        (isDone) => (isDone ? state : ""),
        () => "",
      );
    }
  }

  /** Returns false if a throttle delays some replicas. */
  async #expandIsrs(): Promise<boolean> {
    const active = this.#activeIds();
    const lacksBroker = [...this.#brokers.values()].some(({ isMissing }) => isMissing);
    let isDone = true;
    for (const state of ["under_replicated", "reassigning"] as const) {
      for await (const { value } of this.#client.partitions
        .listByState(state, { signal: this.#stop.signal })
        .pages()) {
        const expanded = value.data.flatMap(
          (partition) => withActiveReplicas(partition, active) ?? [],
        );
        // Assume that the remaining pages, possibly thousands, are waiting for the same silent
        // broker.
        if (expanded.length === 0 && lacksBroker) break;
        const copied = await this.#withoutThrottled(expanded);
        isDone &&= copied.length === expanded.length;
        await this.#alterIsrs(copied);
      }
    }
    return isDone;
  }

  /** Leaves out the partitions that an operation has not had the time to copy. */
  async #withoutThrottled(
    partitions: readonly KafkaPartition[],
  ): Promise<readonly KafkaPartition[]> {
    if (partitions.length === 0) return partitions;
    const { value: operation } = await this.#client.operations.current({
      signal: this.#stop.signal,
    });
    if (operation === null || operation.rate_bytes_per_second === 0) return partitions;
    const copyMs = (1000 * PARTITION_BYTES) / operation.rate_bytes_per_second;
    const copying = operation.moves.filter(({ age_ms }) => age_ms < copyMs);
    return partitions.filter(
      ({ topic_name, partition_id }) =>
        !copying.some(
          (move) => move.topic_name === topic_name && move.partition_id === partition_id,
        ),
    );
  }

  async #alterIsrs(partitions: readonly KafkaPartition[]): Promise<void> {
    for (const [leaderId, led] of Map.groupBy(partitions, (one) => one.leader_id)) {
      const byTopicId = new Map<string, readonly KafkaPartition[]>();
      for (const [name, ofTopic] of Map.groupBy(led, (one) => one.topic_name)) {
        const { value } = await this.#client.topics.get(name, { signal: this.#stop.signal });
        byTopicId.set(value.topic_id ?? "", ofTopic);
      }
      await this.#brokers.get(leaderId)?.alterIsrs(byTopicId);
    }
  }
}

/**
 * The partition with all active replicas in its ISR; null if that changes nothing, or if its leader
 * is not active.
 */
function withActiveReplicas(
  partition: KafkaPartition,
  active: readonly number[],
): KafkaPartition | null {
  const joining = partition.replica_ids.filter(
    (id) => active.includes(id) && !partition.isr.includes(id),
  );
  if (joining.length === 0 || !active.includes(partition.leader_id)) return null;
  return { ...partition, isr: [...partition.isr, ...joining] };
}
