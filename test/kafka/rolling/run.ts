/**
 * Restarts three stock brokers one after the other while clients produce and create topics. Most topics are on simulated
 * brokers, because a stock broker needs an open file, memory and a folder for each replica.
 */

import { readdirSync, readFileSync } from "node:fs";
import { type Broker, createBroker, internalTopics } from "../../../harness/kafka/broker.ts";
import { ClientSession } from "../../../harness/kafka/client-session.ts";
import { waitUntil } from "../../../harness/kafka/deadline.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { Cluster } from "../../../harness/side/cluster.ts";
import { leaderOf } from "../../../harness/side/kafka-side.ts";
import { PartitionImage } from "../../../harness/side/partition-image.ts";
import { startQuorate } from "../../../harness/side/quorate-side.ts";
import { waitMs } from "../../../harness/wait.ts";

const VERSION = "4.3.1";
const STOCK_BROKERS = [11, 12, 13];
/** Kafka's limit for a controlled shutdown (controlled.shutdown in BrokerLifecycleManager). */
const STOP_TIMEOUT_MS = 300_000;
const START_TIMEOUT_MS = 600_000;
/** Files and connections that a broker needs besides its replicas. */
const OTHER_FILES = 1000;
const CREATE_INTERVAL_MS = 200;
const DAY_MS = 86_400_000;

export interface RollingOptions {
  /** All topics, each with one partition and three replicas. */
  readonly topics: number;
  /** The topics whose replicas are on the stock brokers. */
  readonly stockTopics: number;
  /** The maximum heap of a stock broker. */
  readonly heapMb: number;
  readonly onProgress: (line: string) => void;
}

export interface RollingReport {
  readonly restarts: readonly Restart[];
  /** By how much the epoch of the quorum has increased since the first broker was stopped. */
  readonly leaderChanges: number;
  readonly produced: {
    readonly sent: number;
    readonly failures: number;
    readonly lastError: string;
  };
  readonly created: { readonly topics: number; readonly longestMs: number };
}

export interface Restart {
  readonly brokerId: number;
  /** From the first heartbeat that asks for it until the controllers let the broker stop. */
  readonly releasedMs: number;
  /** From SIGTERM to the exit of the process. */
  readonly stopMs: number;
  readonly startMs: number;
  /** From the start until the broker is in the ISRs of all its partitions. */
  readonly inSyncMs: number;
}

export async function restartBrokers(options: RollingOptions): Promise<RollingReport> {
  const { topics, stockTopics, onProgress } = options;
  requireOpenFiles(stockTopics);
  const folder = makeTestFolder("rolling");
  const cluster = await Cluster.on(await startQuorate());
  let session: ClientSession | null = null;
  const brokers: Broker[] = [];
  try {
    for (const nodeId of STOCK_BROKERS) {
      brokers.push(await startBroker(cluster, nodeId, folder.path, options));
    }
    onProgress("three stock brokers run");
    await cluster.createTopics(stockTopics, STOCK_BROKERS);
    for (const broker of brokers) await untilStored(broker, stockTopics);
    onProgress(`they store ${stockTopics} topics`);
    await cluster.createTopics(topics - stockTopics, cluster.brokerIds);
    onProgress(`${topics - stockTopics} more topics are on simulated brokers`);
    session = await ClientSession.start({ brokers: brokers.map((b) => b.bootstrap).join(",") });
    return await underLoad(cluster, session, brokers, onProgress);
  } finally {
    await session?.close();
    await Promise.all(brokers.map((broker) => broker.kill()));
    await cluster.close();
    folder.remove();
  }
}

/** A broker that cannot open a file fails much later, and with a message that does not name the limit. */
function requireOpenFiles(stockTopics: number): void {
  const limits = readFileSync("/proc/self/limits", "utf8");
  const limit = Number(/Max open files +(\d+)/.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
  if (stockTopics + OTHER_FILES <= limit) return;
  throw new Error(
    `A stock broker opens a file for each replica: with a limit of ${limit} open files it can store ${limit - OTHER_FILES} topics, not ${stockTopics}`,
  );
}

async function startBroker(
  { side }: Cluster,
  nodeId: number,
  folder: string,
  { heapMb }: RollingOptions,
): Promise<Broker> {
  const broker = await createBroker({
    version: VERSION,
    nodeId,
    controllers: side.members.map(({ port }) => `127.0.0.1:${port}`).join(","),
    clusterId: side.clusterId,
    folder,
    properties: internalTopics(3),
    jvmFlags: [`-Xmx${heapMb}m`],
  });
  await broker.start();
  await broker.waitRunning(START_TIMEOUT_MS);
  return broker;
}

/** Brokers create the folder of a replica when they have read the records of its topic. */
async function untilStored(broker: Broker, topics: number): Promise<void> {
  await waitUntil(
    `${broker.name} stores ${topics} topics`,
    START_TIMEOUT_MS,
    () => {
      return readdirSync(broker.dataFolder).length >= topics;
    },
    500,
  );
}

async function underLoad(
  cluster: Cluster,
  session: ClientSession,
  brokers: readonly Broker[],
  onProgress: RollingOptions["onProgress"],
): Promise<RollingReport> {
  const topic = await cluster.createTopics(1, STOCK_BROKERS);
  const producer = session.produceLoad(`${topic}-0`, { prefix: "message", intervalMs: 20 });
  const creator = new TopicCreator(cluster);
  const image = new PartitionImage(cluster.side);
  await image.catchUp();
  const { epoch } = await leaderOf(cluster.side);
  const restarts: Restart[] = [];
  for (const broker of brokers) {
    const restart = await restartBroker(broker, image);
    restarts.push(restart);
    onProgress(
      `broker ${restart.brokerId}: controlled shutdown in ${restart.releasedMs} ms, in sync ${restart.inSyncMs} ms after its start`,
    );
  }
  const leaderChanges = (await leaderOf(cluster.side)).epoch - epoch;
  const created = await creator.stop();
  return { restarts, leaderChanges, produced: await producer.stop(), created };
}

/** Creates topics on the stock brokers, one after the other, and repeats a request that meets no active controller. */
class TopicCreator {
  readonly #cluster: Cluster;
  readonly #done: Promise<void>;
  #isStopped = false;
  #topics = 0;
  #longestMs = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#done = this.#create();
    // Reported when it is stopped.
    this.#done.catch(() => undefined);
  }

  async stop(): Promise<RollingReport["created"]> {
    this.#isStopped = true;
    await this.#done;
    return { topics: this.#topics, longestMs: this.#longestMs };
  }

  async #create(): Promise<void> {
    for (; !this.#isStopped; await waitMs(CREATE_INTERVAL_MS)) {
      const startMs = performance.now();
      await this.#cluster.createTopics(1, STOCK_BROKERS);
      this.#topics += 1;
      this.#longestMs = Math.max(this.#longestMs, performance.now() - startMs);
    }
  }
}

/** The duration of the last controlled shutdown in the log of a broker; NaN if it was not completed. */
function controlledShutdownMs(log: string): number {
  const timeOf = (message: string): number => {
    const line = log.split("\n").findLast((one) => one.includes(message)) ?? "";
    const [, hours, minutes, seconds] = /^\[(\d+):(\d+):([\d.]+)\]/.exec(line) ?? [];
    return (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000;
  };
  const durationMs =
    timeOf("The controller has asked us to exit controlled shutdown") -
    timeOf("Beginning controlled shutdown");
  return Math.round(durationMs < 0 ? durationMs + DAY_MS : durationMs);
}

async function restartBroker(broker: Broker, image: PartitionImage): Promise<Restart> {
  const stoppingMs = performance.now();
  await broker.stop(STOP_TIMEOUT_MS);
  const releasedMs = controlledShutdownMs(broker.logText());
  const startingMs = performance.now();
  await broker.start();
  await broker.waitRunning(START_TIMEOUT_MS);
  const startedMs = performance.now();
  await waitUntil(
    `${broker.name} is in sync`,
    START_TIMEOUT_MS,
    async () => {
      await image.catchUp();
      return image.outOfSync(broker.nodeId) === 0;
    },
    200,
  );
  return {
    brokerId: broker.nodeId,
    releasedMs,
    stopMs: Math.round(startingMs - stoppingMs),
    startMs: Math.round(startedMs - startingMs),
    inSyncMs: Math.round(performance.now() - startingMs),
  };
}
