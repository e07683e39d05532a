/**
 * Three brokers in virtual time whose heartbeats and ISRs a test controls, and the commands that
 * use them.
 */

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { serve } from "@hono/node-server";
import { onTestFinished, vi } from "vitest";
import { createProgram } from "../../../cli/program.ts";
import type { QuorateClient } from "../../../client/quorate-client.ts";
import { ELR_FEATURE } from "../../../src/state/features/features.ts";
import { LiveGateway, type LiveOptions, WITH_AUTHORIZER } from "../gateway/live-gateway.ts";
import { liveClient } from "./live-client.ts";

const RACKS: Readonly<Record<number, string>> = { 11: "a", 12: "a", 13: "b" };
/** In one request. */
const MAX_ASSIGNMENTS = 250;

/** A cluster with or without eligible leader replicas. Without, it has no cluster-wide min ISR. */
export function withElr(isOn: boolean): LiveOptions {
  return { features: { [ELR_FEATURE]: Number(isOn) } };
}

export class RestartCluster {
  /** What the last command has printed to standard error. */
  readonly notes: string[] = [];
  readonly gateway: LiveGateway;
  readonly client: QuorateClient;
  /** The epochs of the brokers that send heartbeats. */
  readonly running = new Map<number, number>();
  /** The offsets that brokers report instead of the newest one. */
  readonly offsets = new Map<number, number>();
  readonly #racks: typeof RACKS;

  constructor(gateway: LiveGateway, racks = RACKS) {
    this.#racks = racks;
    this.gateway = gateway;
    this.client = liveClient(gateway).client;
  }

  /**
   * Creates the topic orders with min ISR 2. Broker 11 leads its first partition, and broker 12 the
   * second.
   */
  static async start(options: LiveOptions = {}, racks = RACKS): Promise<RestartCluster> {
    const properties = {
      ...WITH_AUTHORIZER,
      "super.users": "User:admin;User:ANONYMOUS",
      "auto.leader.rebalance.enable": "false",
      ...options.properties,
    };
    const cluster = new RestartCluster(
      await LiveGateway.secured(5, { ...options, properties }),
      racks,
    );
    for (const id of [11, 12, 13]) await cluster.register(id);
    await cluster.createTopic("orders", 2, [11, 12, 13], [12, 11, 13]);
    await cluster.runSeconds(0);
    return cluster;
  }

  async register(id: number, logDirs = [`Directory${id}AAAAAAAAAAA`], port = 9092): Promise<void> {
    const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port }];
    const { value } = await this.client.brokers.register({
      broker_id: id,
      listeners,
      rack: this.#racks[id],
      log_dirs: logDirs,
    });
    this.running.set(id, value.broker_epoch);
    await this.runSeconds(0);
  }

  /** Shuts the brokers down, one after the other. */
  async stop(...ids: number[]): Promise<void> {
    for (const id of ids) {
      const request = { current_metadata_offset: 0, want_fence: true, want_shut_down: true };
      await this.client.brokers.heartbeat(id, { broker_epoch: this.running.get(id)!, ...request });
      this.running.delete(id);
    }
  }

  /** Reports that the broker has all partitions of the topic in that directory. */
  async assignAll(id: number, topic: string, directory_id: string): Promise<void> {
    const { topicId: topic_id, partitionCount: length } = this.#view().topicByName(topic)!;
    const all = Array.from({ length }, (_, i) => ({ topic_id, partition_id: i, directory_id }));
    while (all.length > 0)
      await this.client.brokers.assignDirectories(id, {
        broker_epoch: this.running.get(id)!,
        partitions: all.splice(0, MAX_ASSIGNMENTS),
      });
  }

  async createTopic(name: string, minIsr: number, ...replicas: number[][]): Promise<void> {
    await this.client.topics.create({
      topic_name: name,
      replicas_assignments: Object.fromEntries(replicas.entries()),
      configs: [{ name: "min.insync.replicas", value: String(minIsr) }],
    });
  }

  /** Advances the time, with heartbeats at the start and after every two seconds. */
  async runSeconds(seconds: number): Promise<void> {
    for (let elapsed = 0; elapsed <= seconds; elapsed += 2) {
      const { offset } = this.#view();
      for (const [id, broker_epoch] of this.running) {
        const current_metadata_offset = this.offsets.get(id) ?? offset;
        await this.client.brokers.heartbeat(id, { broker_epoch, current_metadata_offset });
      }
      this.gateway.cluster.run(elapsed < seconds ? 2000 : 300);
    }
  }

  /** Sends an ISR as the leader of the partition. Returns the error code. */
  setIsr(topic: string, partitionIndex: number, isr: readonly number[]): number | undefined {
    const { cluster } = this.gateway;
    const { topicId } = this.#view().topicByName(topic)!;
    const { leader, leaderEpoch, partitionEpoch } = this.#view().partition(
      topicId,
      partitionIndex,
    )!;
    const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: -1n }));
    const { topics } = cluster.connect(cluster.leader()).call("alterPartition", {
      brokerId: leader,
      brokerEpoch: BigInt(this.running.get(leader)!),
      topics: [
        {
          topicId,
          partitions: [{ partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs }],
        },
      ],
    });
    return topics[0]?.partitions[0]?.errorCode;
  }

  /** The names and details of the faults of the active controller. */
  faults(): string[] {
    const { cluster } = this.gateway;
    return cluster.status(cluster.leader()).faults.map(({ name, detail }) => `${name}: ${detail}`);
  }

  async leaders(topic = "orders"): Promise<number[]> {
    return (await this.client.partitions.list(topic).all()).map(({ leader_id }) => leader_id);
  }

  async stateOf(id: number): Promise<string | undefined> {
    return (await this.client.brokers.get(id)).value.maintenance?.state;
  }

  /**
   * Runs a command in this process. Returns its exit status, followed by the lines of its standard
   * output.
   */
  async command(line: string): Promise<(string | number)[]> {
    const lines: string[] = [];
    this.notes.length = 0;
    const spies = [
      vi.spyOn(console, "log").mockImplementation((text) => lines.push(text)),
      vi.spyOn(console, "error").mockImplementation((text) => this.notes.push(text)),
    ];
    const fetch = async (request: Request) => {
      const { url, method, headers } = request;
      return this.gateway.raw(url, { method, headers, body: (await request.text()) || null });
    };
    const server = serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false });
    await once(server, "listening");
    vi.stubEnv("QUORATE_URL", `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    onTestFinished(() => {
      for (const spy of spies) spy.mockRestore();
      vi.unstubAllEnvs();
      server.close();
    });
    await (await createProgram()).parseAsync(line.split(" "), { from: "user" });
    const status = process.exitCode ?? 0;
    process.exitCode = undefined;
    return [status, ...lines];
  }

  #view() {
    const { cluster } = this.gateway;
    return cluster.parts(cluster.leader()).metadata.view();
  }
}
