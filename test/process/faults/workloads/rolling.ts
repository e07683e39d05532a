/**
 * Restarts three stock brokers one after the other while clients produce and create topics. Most
 * topics are on simulated brokers, because a stock broker needs an open file, memory and a folder
 * for each replica.
 */

import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type Broker, createBroker, internalTopics } from "../../../harness/kafka/broker.ts";
import { ClientSession } from "../../../harness/kafka/client-session.ts";
import { waitUntil } from "../../../harness/kafka/deadline.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { leaderOf } from "../../../harness/side/kafka-side.ts";
import { PartitionImage } from "../../../harness/side/partition-image.ts";
import type { Run } from "../driver/run.ts";
import type { Workload, WorkloadPlan } from "../driver/run-workload.ts";

const VERSION = "4.3.1";
const RELEASE = "4.3";
const STOCK_BROKERS = [11, 12, 13];
/** Kafka's limit for a controlled shutdown (controlled.shutdown in BrokerLifecycleManager). */
const STOP_TIMEOUT_MS = 300_000;
const START_TIMEOUT_MS = 600_000;
/** Files and connections that a broker needs besides its replicas. */
const OTHER_FILES = 1000;
const CREATE_INTERVAL_MS = 200;
const POLL_MS = 200;
const DAY_MS = 86_400_000;

interface RollingOptions {
  /** All topics, each with one partition and three replicas. */
  readonly topics: number;
  /** The topics whose replicas are on the stock brokers. */
  readonly stockTopics: number;
  /** The maximum heap of a stock broker. */
  readonly heapMb: number;
}

export function rollingWorkload(options: RollingOptions): WorkloadPlan {
  requireOpenFiles(options.stockTopics);
  return { quorum: { release: RELEASE }, create: (run) => new RollingWorkload(run, options) };
}

class RollingWorkload implements Workload {
  readonly faults = Object.fromEntries(
    STOCK_BROKERS.map((id) => [
      `restart-broker-${id}`,
      { weight: 1, inject: () => this.#restart(this.#brokers.get(id)!) },
    ]),
  );
  readonly #run: Run;
  readonly #options: RollingOptions;
  readonly #folder = makeTestFolder("rolling");
  readonly #brokers = new Map<number, Broker>();
  readonly #image: PartitionImage;
  #session: ClientSession | undefined;
  #producer: ReturnType<ClientSession["produceLoad"]> | undefined;
  #firstEpoch = 0;

  constructor(run: Run, options: RollingOptions) {
    this.#run = run;
    this.#options = options;
    this.#image = new PartitionImage(run.cluster.side);
  }

  async start(): Promise<void> {
    const { cluster } = this.#run;
    const { topics, stockTopics } = this.#options;
    for (const nodeId of STOCK_BROKERS) await this.#startBroker(nodeId);
    const brokers = [...this.#brokers.values()];
    await cluster.createTopics(stockTopics, STOCK_BROKERS);
    // A broker creates the folder of a replica when it has read the records of the topic.
    const areStored = (): boolean =>
      brokers.every(({ dataFolder }) => readdirSync(dataFolder).length >= stockTopics);
    await waitUntil(`brokers store ${stockTopics} topics`, START_TIMEOUT_MS, areStored, POLL_MS);
    await cluster.createTopics(topics - stockTopics, cluster.brokerIds);
    const bootstrap = brokers.map((broker) => broker.bootstrap).join(",");
    this.#session = await ClientSession.start({ brokers: bootstrap });
    const topic = `${await cluster.createTopics(1, STOCK_BROKERS)}-0`;
    this.#producer = this.#session.produceLoad(topic, { prefix: "message", intervalMs: 20 });
    this.#run.startClient("topic creator", () => this.#createTopic());
    await this.#image.catchUp();
    this.#firstEpoch = (await leaderOf(cluster.side)).epoch;
  }

  async readBack(): Promise<void> {
    const { cluster, findings } = this.#run;
    const elections = (await leaderOf(cluster.side)).epoch - this.#firstEpoch;
    findings.count("elections of the quorum", elections);
    if (elections > 0) findings.delays.push(`The epoch of the quorum increased by ${elections}`);
    const { sent, failures, lastError } = await this.#producer!.stop();
    findings.count("messages sent", sent);
    if (failures > 0) findings.violations.push(`${failures} messages failed: ${lastError}`);
  }

  async finish(): Promise<void> {
    await this.#session?.close();
    for (const broker of this.#brokers.values()) {
      await broker.kill();
      const log = broker.logText();
      this.#run.evidence.add(`${broker.name}.log`, () => [log]);
    }
    this.#folder.remove();
  }

  async #startBroker(nodeId: number): Promise<void> {
    const { bootstrapControllers, clusterId } = this.#run.quorate;
    const broker = await createBroker({
      version: VERSION,
      nodeId,
      controllers: bootstrapControllers,
      clusterId,
      folder: this.#folder.path,
      properties: internalTopics(3),
      jvmFlags: [`-Xmx${this.#options.heapMb}m`],
    });
    this.#brokers.set(nodeId, broker);
    await broker.start();
    await broker.waitRunning(START_TIMEOUT_MS);
  }

  async #createTopic(): Promise<void> {
    const { cluster, writes, findings } = this.#run;
    const invokedAt = performance.now();
    await cluster.createTopics(1, STOCK_BROKERS);
    writes.add(invokedAt, performance.now());
    findings.measure("topic creation", performance.now() - invokedAt);
    await sleep(CREATE_INTERVAL_MS);
  }

  /**
   * Stops a broker with SIGTERM and starts it again. Resolves when it is in the ISRs of all its
   * partitions.
   */
  async #restart(broker: Broker): Promise<void> {
    const { findings } = this.#run;
    const stoppingMs = performance.now();
    await broker.stop(STOP_TIMEOUT_MS);
    const startingMs = performance.now();
    findings.measure("broker: SIGTERM until exit", startingMs - stoppingMs);
    findings.measure("broker: controlled shutdown", controlledShutdownMs(broker.logText()));
    await broker.start();
    await broker.waitRunning(START_TIMEOUT_MS);
    findings.measure("broker: start", performance.now() - startingMs);
    const isInSync = async (): Promise<boolean> => {
      await this.#image.catchUp();
      return this.#image.outOfSync(broker.nodeId) === 0;
    };
    await waitUntil(`${broker.name} is in sync`, START_TIMEOUT_MS, isInSync, POLL_MS);
    findings.measure("broker: start until in all ISRs", performance.now() - startingMs);
  }
}

/**
 * A broker that cannot open a file fails much later, and with a message that does not name the
 * limit.
 */
function requireOpenFiles(stockTopics: number): void {
  const limits = readFileSync("/proc/self/limits", "utf8");
  const limit = Number(/Max open files +(\d+)/.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
  if (stockTopics + OTHER_FILES <= limit) return;
  throw new Error(
    `A stock broker opens a file for each replica: with a limit of ${limit} open files it can store ${limit - OTHER_FILES} topics, not ${stockTopics}`,
  );
}

/**
 * The duration of the last controlled shutdown in the log of a broker; NaN if it was not completed.
 */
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
