/** Stock brokers whose controllers are replaced, always at the same three addresses. */

import { execFile } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { type RunningQuorum, start } from "../../../host/local/start.ts";
import { STANDARD_AUTHORIZER } from "../../../src/controller/config/controller-config.ts";
import { ApacheQuorum } from "../../harness/kafka/apache-quorum.ts";
import { type Broker, createBroker, internalTopics } from "../../harness/kafka/broker.ts";
import { ClientSession } from "../../harness/kafka/client-session.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import type { KafkaNode } from "../../harness/kafka/kafka-node.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { MAIN } from "../../support/command.ts";
import { freeTriple } from "../../support/free-triple.ts";

export const SOON = { timeout: 120_000, interval: 250 };
const AUTHORIZER = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS",
};
/** Frequent snapshots, so that an import reads a checkpoint and the log after it. */
const KAFKA = { ...AUTHORIZER, "metadata.log.max.record.bytes.between.snapshots": "4096" };

/** Runs the `quorate` command and returns its plan; rejects with its output if it fails. */
export async function runQuorate(...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, ["--no-warnings", MAIN, ...args])).stderr;
}

export class MovingCluster {
  readonly #folder = makeTestFolder("migration");
  readonly #ports: readonly number[];
  readonly brokers: Broker[] = [];
  readonly events: string[] = [];
  #apache: readonly KafkaNode[] = [];
  #quorate: RunningQuorum | null = null;
  #session: ClientSession | null = null;

  constructor(firstPort: number) {
    this.#ports = [firstPort, firstPort + 1, firstPort + 2];
  }

  get addresses(): string[] {
    return this.#ports.map((port) => `127.0.0.1:${port}`);
  }

  path(name: string): string {
    return join(this.#folder.path, name);
  }

  /** Formats and starts three Apache 4.3.1 controllers. */
  async createApache(): Promise<ApacheQuorum> {
    const options = { folder: this.path("apache"), releaseVersion: "3.9-IV0", properties: KAFKA };
    const quorum = new ApacheQuorum(options, this.#ports);
    this.#apache = quorum.controllers;
    await quorum.start();
    return quorum;
  }

  /** Starts Apache controllers of these releases on an export, and waits for a leader. */
  async startApache(exported: string, versions: readonly string[]): Promise<readonly KafkaNode[]> {
    this.#apache = versions.map((version, i) => {
      const options = { folder: `${exported}-nodes`, version, properties: KAFKA };
      const node = new ApacheQuorum(options, this.#ports).controller(i + 1);
      cpSync(join(exported, node.name), node.dataFolder, { recursive: true });
      return node;
    });
    await Promise.all(this.#apache.map((node) => node.start()));
    await waitUntil("a controller is active", SOON.timeout, () => this.followingIds(), 200);
    return this.#apache;
  }

  /** Starts Quorate on a data folder, and waits for an active controller. */
  async startQuorate(data: string): Promise<RunningQuorum & { client: QuorateClient }> {
    const ports = { httpPort: await freeTriple(), kafkaPort: this.#ports[0] };
    const properties = { ...AUTHORIZER, "quorate.http.authentication.required": "false" };
    const options = { data, ...ports, processes: false, release: "3.9", properties };
    // A new cluster gets the IDs of `startApache`, so that it can be exported to those nodes.
    const controllerIds = existsSync(data) ? undefined : [1, 2, 3];
    this.#quorate = await start({ ...options, controllerIds }, (line) => this.events.push(line));
    return { ...this.#quorate, client: new QuorateClient({ url: this.#quorate.baseUrl }) };
  }

  /** Starts brokers 11, 12 ... of these releases, and the clients. */
  async startBrokers(
    clusterId: string,
    versions: readonly string[],
    more: Record<string, string> = {},
  ): Promise<ClientSession> {
    const properties = { ...KAFKA, ...internalTopics(versions.length), ...more };
    const shared = {
      clusterId,
      controllers: this.addresses.join(),
      folder: this.#folder.path,
      properties,
    };
    for (const [i, version] of versions.entries()) {
      const broker = await createBroker({ ...shared, version, nodeId: 11 + i });
      this.brokers.push(broker);
      await broker.start();
      await broker.waitRunning();
    }
    this.#session = await ClientSession.start({
      brokers: this.brokers.map((one) => one.bootstrap).join(),
    });
    return this.#session;
  }

  /** The brokers that have all committed records; null without a leader. */
  async followingIds(): Promise<number[] | null> {
    for (const port of this.#ports) {
      const partition = await describeQuorum(port).catch(() => undefined);
      if (partition?.errorCode !== 0 || partition.highWatermark < 0n) continue;
      const following = partition.observers.filter(
        (one) => one.logEndOffset >= partition.highWatermark,
      );
      return following.map(({ replicaId }) => replicaId).sort();
    }
    return null;
  }

  async stopControllers(): Promise<void> {
    await Promise.all([this.#quorate?.close(), ...this.#apache.map((node) => node.kill())]);
    this.#quorate = null;
  }

  async close(): Promise<void> {
    await Promise.all([this.#session?.close(), ...this.brokers.map((broker) => broker.kill())]);
    await this.stopControllers();
    this.#folder.remove();
  }
}

async function describeQuorum(port: number) {
  const client = await KafkaClient.open(port);
  try {
    const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
    return (await client.call("describeQuorum", { topics })).topics[0]?.partitions[0];
  } finally {
    client.close();
  }
}
