/**
 * A cluster whose brokers send their heartbeats and their fetches on separate connections, as stock
 * brokers do.
 */

import type { ConnectionSource } from "../../../../src/controller/requests/kafka/kafka-connection.ts";
import type { RequestInit } from "../../../../src/protocol/apis.ts";
import type { ListenerCheck } from "../../../../src/state/brokers/listener-checks.ts";
import {
  type ConnectOutcome,
  ListenerHistory,
  type ListenerState,
} from "../../../../src/state/brokers/listener-history.ts";
import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { ClusterOptions } from "../../../harness/controller/cluster-options.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { fetchFrom, heartbeat, registration } from "../kafka/requests.ts";

export const BROKER_IDS = [101, 102, 103];
/** With these properties, a snapshot soon replaces each change in the log. */
export const TRIMMED_LOG = {
  "metadata.log.max.record.bytes.between.snapshots": "1",
  "metadata.max.retention.bytes": "1",
  "quorate.cleaning.interval.ms": "100",
};
const CONTROLLER_ID = 1;
const FETCH_MS = 500;

export class MonitoredBrokers {
  readonly cluster: Cluster;
  admin: Stream;
  /** The brokers that send requests while time passes. */
  readonly running = new Set<number>();
  /** By broker id, the outcome of a connection to its listener; by default it is accepted. */
  readonly listeners = new Map<number, ConnectOutcome>();
  /** The checks that the controller has requested. */
  readonly checks: ListenerCheck[] = [];
  /** By broker id, the advertised host of its next registration. */
  readonly hosts = new Map<number, string>();
  /** By broker id, the number of listeners in its next registration; by default one. */
  readonly listenerCounts = new Map<number, number>();
  readonly #histories = new Map<string, ListenerHistory>();
  readonly #source: ConnectionSource;
  readonly #epochs = new Map<number, bigint>();
  readonly #streams = new Map<number, { heartbeats: Stream; fetches: Stream }>();

  /** Each broker is the preferred leader of one partition of `orders`. */
  constructor(options: Partial<ClusterOptions> = {}, source: ConnectionSource = {}) {
    this.cluster = new Cluster({
      seed: 7,
      controllers: 1,
      checksListeners: !source.isBridged,
      ...options,
    });
    this.cluster.onCheck = (_, check) => this.#check(check);
    Object.assign(this.cluster.document.features, { [ELR_FEATURE]: 1 });
    this.cluster.format();
    this.#source = source;
    this.admin = this.cluster.connect(CONTROLLER_ID);
    for (const id of BROKER_IDS) {
      this.register(id, "first");
      this.connect(id);
    }
    this.pass(FETCH_MS);
    this.createTopic("orders", [
      [101, 102, 103],
      [102, 103, 101],
      [103, 101, 102],
    ]);
    this.pass(2500);
  }

  get parts() {
    return this.cluster.parts(CONTROLLER_ID);
  }

  /**
   * The fencings, and the reasons for which disconnected brokers have kept their sessions, as
   * "<broker id> <cause>".
   */
  get verdicts(): string[] {
    return this.cluster.logged
      .filter(({ event }) => event === "broker-fenced" || event === "broker-disconnected")
      .map(({ fields }) => `${fields.brokerId} ${fields.cause ?? fields.reason}`);
  }

  /** The controller restarts, and no broker has reached it yet. */
  restartController(): void {
    this.running.clear();
    this.cluster.start(CONTROLLER_ID);
    this.cluster.runUntil(() => this.parts.leadership.isActive, "a controller is active");
    this.admin = this.cluster.connect(CONTROLLER_ID);
  }

  createTopic(name: string, replicas: number[][], settings: Record<string, string> = {}): void {
    const assignments = replicas.map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    }));
    const values = Object.entries({ "min.insync.replicas": "2", ...settings });
    const configs = values.map(([key, value]) => ({ name: key, value }));
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs };
    this.admin.call("createTopics", { topics: [topic], timeoutMs: 5000 });
  }

  topic(name = "orders") {
    const reply = this.cluster.api(CONTROLLER_ID, {
      kind: "read",
      sender: null,
      read: { what: "topic", name },
    });
    if (reply.kind !== "result" || reply.result.what !== "topic") throw new Error(reply.kind);
    return reply.result;
  }

  leaders(name?: string): number[] {
    return this.topic(name).partitions.map(({ leader }) => leader);
  }

  /** Each leader of a topic reports this ISR. */
  reportIsr(newIsr: number[], name?: string): void {
    const { topic, partitions } = this.topic(name);
    for (const [partitionIndex, { leader, leaderEpoch, partitionEpoch }] of partitions.entries()) {
      const partition = { partitionIndex, leaderEpoch, partitionEpoch, newIsr };
      const topics = [{ topicId: topic!.topicId, partitions: [partition] }];
      this.admin.call(
        "alterPartition",
        { brokerId: leader, brokerEpoch: this.#epochs.get(leader)!, topics },
        2,
      );
    }
  }

  registrationOf(id: number, process = "second"): RequestInit<"brokerRegistration"> {
    const request = registration(this.cluster, id, `${process}-${id}`.padEnd(22, "A"));
    return {
      ...request,
      listeners: Array.from({ length: this.listenerCounts.get(id) ?? 1 }, (_, index) => ({
        name: index === 0 ? "PLAINTEXT" : `LISTENER_${index}`,
        host: this.hosts.get(id) ?? `broker-${id}`,
        port: 9092 + index,
      })),
    };
  }

  /** Registers a process of the broker, and returns the error code. */
  register(id: number, process = "second"): number {
    const request = this.registrationOf(id, process);
    const { errorCode, brokerEpoch } = this.admin.call("brokerRegistration", request);
    if (errorCode === 0) this.#epochs.set(id, brokerEpoch);
    return errorCode;
  }

  open(id: number, source = this.#source): Stream {
    return this.cluster.open(CONTROLLER_ID, { host: `10.0.0.${id}`, ...source });
  }

  /** Opens new connections. Earlier ones stay open. */
  connect(id: number, source = this.#source): void {
    this.#streams.set(id, { heartbeats: this.open(id, source), fetches: this.open(id, source) });
    this.running.add(id);
  }

  /** The connections end, and the process keeps running. */
  disconnect(
    id: number,
    ended: readonly ("heartbeats" | "fetches")[] = ["heartbeats", "fetches"],
  ): void {
    this.running.delete(id);
    for (const kind of ended) {
      const { connectionId } = this.#streams.get(id)![kind];
      this.cluster.deliver(CONTROLLER_ID, { kind: "disconnected", connectionId });
    }
  }

  crash(id: number): void {
    this.listeners.set(id, "refused");
    this.disconnect(id);
  }

  /** The word of a bridge, on a connection of its own. */
  report(
    id: number,
    state: ListenerState,
    source = this.#source,
    epoch = Number(this.#epochs.get(id)),
  ): void {
    const { connectionId } = this.open(id, source);
    const report = { brokerId: id, epoch, state };
    this.cluster.deliver(CONTROLLER_ID, { kind: "listeners-checked", connectionId, report });
  }

  #check({ request, bridgeId }: ListenerCheck): void {
    this.checks.push({ request, bridgeId });
    const { brokerId, epoch, addresses, isSuspected } = request;
    const history = this.#histories.get(`${brokerId}/${epoch}`) ?? new ListenerHistory();
    this.#histories.set(`${brokerId}/${epoch}`, history);
    const outcomes = addresses.map(() => this.listeners.get(brokerId) ?? "accepted");
    const report = {
      brokerId,
      epoch,
      state: history.add(outcomes, isSuspected, this.cluster.nowMs),
    };
    const via = bridgeId === null ? {} : { connectionId: bridgeId };
    this.cluster.deliver(CONTROLLER_ID, { kind: "listeners-checked", report, ...via });
  }

  sendHeartbeat(id: number, wantShutDown = false): void {
    const request = {
      ...heartbeat(id, this.#epochs.get(id)!),
      currentMetadataOffset: 10_000n,
      wantShutDown,
    };
    this.#streams.get(id)!.heartbeats.post("brokerHeartbeat", request);
  }

  /** Returns the responses that the connection has received. */
  fetch(id: number, maxWaitMs = 0): Uint8Array[] {
    const request = fetchFrom(
      this.cluster,
      this.parts.log.endOffset,
      this.parts.replica.epoch,
      maxWaitMs,
    );
    const { fetches } = this.#streams.get(id)!;
    fetches.post("fetch", { ...request, replicaState: { replicaId: id } });
    return fetches.frames;
  }

  pass(ms: number): void {
    for (let leftMs = ms; leftMs > 0; leftMs -= FETCH_MS) {
      for (const id of this.running) {
        this.sendHeartbeat(id);
        this.fetch(id);
      }
      this.cluster.run(Math.min(leftMs, FETCH_MS));
    }
  }
}
