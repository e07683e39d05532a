/**
 * A quorum of Quorate or Apache: with stock brokers while it loses leaders, and with simulated ones
 * under load.
 */

import { type Broker, createBroker } from "../../harness/kafka/broker.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { Cluster, REPLICATION_FACTOR } from "../../harness/side/cluster.ts";
import { connectActive, duringOneLeadership } from "../../harness/side/kafka-side.ts";
import { msUntilFirstWrite } from "../first-write.ts";
import { loadedTopics } from "../load/create-topics-wire.ts";
import type { LoadResult } from "../load/job.ts";
import type { Load } from "../load/load.ts";
import { localPort, type Machines, tlsServer } from "./machines.ts";
import { listenerPort, type Quorum, settle, tlsProperties } from "./quorums.ts";
import type { LossMetric } from "./results.ts";
import type { System } from "./system.ts";

/** The timeouts after which a broker gives up a controller that does not respond. */
const TIMEOUTS = [
  "controller.socket.timeout.ms",
  "controller.quorum.fetch.timeout.ms",
  "controller.quorum.request.timeout.ms",
  "socket.connection.setup.timeout.ms",
  "socket.connection.setup.timeout.max.ms",
];

const STOCK_BROKERS = [
  { metric: "default broker", nodeId: 11, properties: {} },
  {
    metric: "impatient broker",
    nodeId: 12,
    properties: Object.fromEntries(TIMEOUTS.map((name) => [name, "1000"])),
  },
] as const;

export class KafkaSystem implements System {
  readonly name: Quorum["name"];
  readonly machines: Machines;
  readonly #quorum: Quorum;
  readonly #brokers = new Map<LossMetric, { readonly broker: Broker; readonly port: number }>();
  #cluster: Cluster | null = null;
  #topics = 0;

  constructor(machines: Machines, quorum: Quorum) {
    this.name = quorum.name;
    this.machines = machines;
    this.#quorum = quorum;
  }

  async settledLeader(): Promise<number> {
    return (await settle(this.#quorum)).leader;
  }

  pidOf(member: number): number {
    return this.#quorum.members[member]!.pid!;
  }

  async prepareLoss(): Promise<void> {
    if (this.#brokers.size === 0) await this.#startBrokers();
    for (const one of this.#brokers.values()) await this.#create([one], performance.now());
  }

  firstWrite(lost: number, metric: LossMetric, startMs: number): Promise<number> {
    const broker = this.#brokers.get(metric);
    const others = this.#quorum.members.filter((_, index) => index !== lost);
    return this.#create(broker === undefined ? others : [broker], startMs);
  }

  /**
   * Quorate's controller restarts, as after the loss of a machine: its process would remember that
   * it has had no majority, and be more patient at the next loss. Apache's controller has no such
   * state, and keeps its compiled code.
   */
  async rejoin(member: number): Promise<void> {
    if (this.name === "apache") return;
    await this.#quorum.members[member]?.kill();
    await this.#quorum.members[member]?.start();
  }

  async prepareLoad(): Promise<void> {
    for (const { broker } of this.#brokers.values()) await broker.kill();
    this.#cluster = await Cluster.on(this.#quorum);
    const client = await connectActive(this.#quorum);
    for (const { nodeId } of STOCK_BROKERS)
      await client.call("unregisterBroker", { brokerId: nodeId });
    client.close();
  }

  /** Deletes the topics afterwards, because Apache becomes slower with their number. */
  async load(load: Load, clients: number, durationMs: number): Promise<LoadResult> {
    const { machines } = this;
    const cluster = this.#cluster;
    if (cluster === null) throw new Error(`${this.name} has no simulated brokers`);
    let prefix = "";
    const result = await duringOneLeadership(this.#quorum, (active) => {
      const member = this.#quorum.members.indexOf(active);
      prefix = cluster.newPrefix("load");
      return load.run({
        wire: "create-topics",
        replicationFactor: REPLICATION_FACTOR,
        keepsConnections: true,
        clients,
        durationMs,
        prefix,
        port: listenerPort(this.#quorum, member),
        tls: tlsServer(machines, machines.servers[member]!),
      });
    });
    await cluster.deleteTopics(loadedTopics(prefix, result.requests));
    return result;
  }

  async close(): Promise<void> {
    await this.#quorum.close();
    await this.#cluster?.close();
  }

  #create(servers: readonly { readonly port: number }[], startMs: number): Promise<number> {
    this.#topics += 1;
    return msUntilFirstWrite(servers, `loss-${this.#topics}`, startMs, 1);
  }

  async #startBrokers(): Promise<void> {
    const { machines } = this;
    const { clusterId, bootstrap: controllers } = this.#quorum;
    const starts = STOCK_BROKERS.map(async ({ metric, nodeId, properties }) => {
      const broker = await createBroker({
        version: NEWEST_VERSION,
        nodeId,
        clusterId,
        controllers,
        folder: machines.folder,
        host: machines.client,
        properties: { ...tlsProperties(machines), ...properties },
      });
      const port = await localPort(machines, machines.client, broker.port);
      this.#brokers.set(metric, { broker, port });
      await broker.start();
      await broker.waitRunning();
    });
    await Promise.all(starts);
  }
}
