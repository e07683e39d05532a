/**
 * Stock brokers with default properties, a default producer and a default consumer, with
 * controllers of Quorate or Apache.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { type Broker, createBroker } from "../kafka/broker.ts";
import { ClientSession, type Traffic } from "../kafka/client-session.ts";
import { waitUntil } from "../kafka/deadline.ts";
import { randomKafkaId } from "../kafka/kafka-id.ts";
import { makeTestFolder } from "../kafka/test-folder.ts";
import { activeMember, type Member } from "../side/kafka-side.ts";
import { PartitionImage } from "../side/partition-image.ts";
import { startUnderMiniflare } from "./deployed-quorum.ts";
import {
  CONTROLLER_HOST,
  type Properties,
  type Quorum,
  type QuorumOptions,
  type Route,
} from "./quorum.ts";
import { startApache, startOnMachines } from "./tls-quorums.ts";

const QUORUMS = { machines: startOnMachines, miniflare: startUnderMiniflare, apache: startApache };
const FIRST_BROKER_ID = 11;
const TIMEOUT_MS = 300_000;
const POLL_MS = 250;
const MONITORED = /^quorate_brokers_monitored\S* (\d+)$/gm;

/**
 * The topic of the producer and the consumer. It has three replicas and `min.insync.replicas=2`.
 */
export const TRAFFIC_TOPIC = "traffic";

export interface StockClusterOptions {
  /** A host with three controllers, or a function that starts them. */
  readonly controllers: keyof typeof QUORUMS | ((options: QuorumOptions) => Promise<Quorum>);
  /** At least three. Their ids begin at 11. */
  readonly brokers: readonly StockBrokerOptions[];
  /** The partitions of the topic. The group of the consumer adds the 50 of `__consumer_offsets`. */
  readonly partitions: number;
  /** The time between two messages; 50 by default. */
  readonly intervalMs?: number;
  /** How many producers take turns; one by default. */
  readonly producers?: number;
  /** Of the producer; `all` by default. */
  readonly acks?: "1" | "all";
  readonly controllerProperties?: Properties;
  readonly brokerProperties?: Properties;
}

export interface StockBrokerOptions {
  readonly version: string;
  readonly rack?: string;
  /** Its client port; by default a free one. */
  readonly port?: number;
  readonly properties?: Properties;
  /** By default the next unused one. */
  readonly nodeId?: number;
}

export type StockBroker = Broker & Route;

/**
 * The loopback address to which a broker resolves `CONTROLLER_HOST`. `number` is its id, unless the
 * options name another one.
 */
export function addressOf(number: number): string {
  return `127.0.0.${number}`;
}

/** Call `close` also if `start` has failed. */
export class StockCluster {
  readonly brokers: StockBroker[] = [];
  quorum!: Quorum;
  /** The committed metadata log as of the last `catchUp`. */
  image!: PartitionImage;
  session!: ClientSession;
  traffic!: Traffic;
  readonly #options: StockClusterOptions;
  readonly #folder = makeTestFolder("stock");
  #createdBrokers = 0;

  constructor(options: StockClusterOptions) {
    this.#options = options;
  }

  /** Resolves when messages arrive at the consumer and all replicas are in sync. */
  async start(): Promise<void> {
    const { controllers, controllerProperties = {}, brokers, partitions } = this.#options;
    // The oldest broker must support the metadata.version.
    const [oldest = ""] = brokers.map(({ version }) => version).sort();
    const release = oldest.replace(/\.\d+$/, "");
    const folder = this.#folder.path;
    const startQuorum = typeof controllers === "string" ? QUORUMS[controllers] : controllers;
    this.quorum = await startQuorum({ folder, release, properties: controllerProperties });
    this.image = new PartitionImage(this.quorum);
    await this.activeController();
    await Promise.all(brokers.map((broker) => this.addBroker(broker)));
    this.session = await ClientSession.start({
      brokers: this.brokers.map(({ bootstrap }) => bootstrap).join(),
      // The clients resolve names as the first broker does.
      jvmFlags: [`-Djdk.net.hosts.file=${join(folder, addressOf(FIRST_BROKER_ID), "hosts")}`],
    });
    const configs = { "min.insync.replicas": "2" };
    await this.session.createTopic(TRAFFIC_TOPIC, { partitions, replicationFactor: 3, configs });
    const { intervalMs = 50, acks = "all", producers = 1 } = this.#options;
    const load = { partitions, intervalMs, acks, producers };
    this.traffic = await this.session.startTraffic(TRAFFIC_TOPIC, load);
    await this.traffic.takeWaits();
    await this.untilInSync();
    await this.traffic.takeWaits();
  }

  /** A client of Quorate's HTTP API. On machines it uses controller 1. */
  get client(): QuorateClient {
    if (this.quorum.http === null) throw new Error("Apache controllers have no HTTP API.");
    return new QuorateClient(this.quorum.http);
  }

  broker(nodeId: number): StockBroker {
    const broker = this.brokers.find((each) => each.nodeId === nodeId);
    if (broker === undefined) throw new Error(`There is no broker ${nodeId}.`);
    return broker;
  }

  activeController(): Promise<Member> {
    return activeMember(this.quorum);
  }

  /** The log lines of Quorate's controllers with this event, oldest first. */
  events(name: string): Quorum["lines"] {
    return this.quorum.lines.filter(({ event }) => event === name);
  }

  /** Creates and starts a broker, and waits until it serves requests. */
  async addBroker(options: StockBrokerOptions): Promise<StockBroker> {
    const broker = await this.createBroker(options);
    await broker.start();
    await broker.waitRunning(TIMEOUT_MS);
    return broker;
  }

  /** Creates a broker with its own folder and route, and does not start it. */
  async createBroker(options: StockBrokerOptions): Promise<StockBroker> {
    const number = FIRST_BROKER_ID + this.#createdBrokers++;
    const { nodeId = number } = options;
    const { clusterId, ports, brokerProperties } = this.quorum;
    const address = addressOf(number);
    const folder = join(this.#folder.path, address);
    const hostsFile = join(folder, "hosts");
    const node = await createBroker({
      ...options,
      nodeId,
      clusterId,
      folder,
      controllers: ports.map((port) => `${CONTROLLER_HOST}:${port}`).join(),
      hasKafkaDefaults: true,
      properties: { ...brokerProperties, ...this.#options.brokerProperties, ...options.properties },
      // The log cleaner takes 128 MiB by default. A heap that has to grow pauses the broker for
      // full collections.
      jvmFlags: [`-Djdk.net.hosts.file=${hostsFile}`, "-Xms512m", "-Xmx512m"],
    });
    mkdirSync(node.dataFolder, { recursive: true });
    writeFileSync(hostsFile, `${address} ${CONTROLLER_HOST}\n127.0.0.1 ${hostname()}\n`);
    // A broker needs only this file from the format tool, which would cost another JVM.
    writeFileSync(
      join(node.dataFolder, "meta.properties"),
      `version=1\ncluster.id=${clusterId}\nnode.id=${nodeId}\ndirectory.id=${randomKafkaId()}\n`,
    );
    const broker = Object.assign(node, await this.quorum.openRoute(address));
    this.brokers.push(broker);
    this.brokers.sort((a, b) => a.nodeId - b.nodeId);
    return broker;
  }

  /** Reads the metadata log until the image has a property. */
  async until(what: string, isReached: (image: PartitionImage) => boolean): Promise<void> {
    const check = async (): Promise<boolean> => {
      await this.image.catchUp();
      return isReached(this.image);
    };
    await waitUntil(what, TIMEOUT_MS, check, POLL_MS);
  }

  /**
   * Waits until Quorate would fence `count` brokers early if they crashed; by default all that run.
   */
  async untilMonitored(
    count = this.brokers.filter(({ isAlive }) => isAlive).length,
  ): Promise<void> {
    const { http, metricsUrls } = this.quorum;
    const headers = http?.token === undefined ? {} : { authorization: `Bearer ${http.token}` };
    const check = async (): Promise<boolean> => {
      for (const url of metricsUrls) {
        const metrics = await (await fetch(url, { headers })).text();
        if ([...metrics.matchAll(MONITORED)].some(([, value]) => Number(value) >= count))
          return true;
      }
      return false;
    };
    await waitUntil(`${count} brokers are monitored`, TIMEOUT_MS, check, 2 * POLL_MS);
  }

  untilInSync(): Promise<void> {
    return this.until("all replicas are in sync", (image) =>
      [...image.partitions()].every(
        ({ partition: { isr, replicas } }) => isr.length === replicas.length,
      ),
    );
  }

  /**
   * Starts the controllers and brokers that do not run, and waits until all replicas are in sync
   * and the preferred ones lead.
   */
  async recover(): Promise<void> {
    for (const member of this.quorum.members) if (member.pid === null) await member.start();
    for (const broker of this.brokers) if (!broker.isAlive) await broker.start();
    for (const broker of this.brokers) await broker.waitRunning(TIMEOUT_MS);
    await this.untilInSync();
    await this.session.electPreferredLeaders();
  }

  async close(): Promise<void> {
    await this.session?.close();
    for (const broker of this.brokers) {
      await broker.kill();
      await broker.bridge?.stop("SIGKILL");
      broker.link.close();
    }
    await this.quorum?.close();
    this.#folder.remove();
  }
}
