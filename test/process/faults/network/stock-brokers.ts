/**
 * Stock brokers of the oldest and the newest release and their clients, each on a host of the test
 * network.
 */

import { type Broker, createBroker } from "../../../harness/kafka/broker.ts";
import { ClientSession } from "../../../harness/kafka/client-session.ts";
import { waitUntil } from "../../../harness/kafka/deadline.ts";
import { countOf, missingFrom } from "../../../harness/kafka/ranges.ts";
import { NEWEST_VERSION } from "../../../harness/kafka/releases.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import type { Host } from "../../../harness/network/host.ts";
import { NO_ID, type Records } from "../clients/records.ts";
import { committedOffset, retry } from "../driver/run.ts";
import type { Machines } from "./machines.ts";

const VERSIONS = new Map([
  [11, "3.9.2"],
  [12, NEWEST_VERSION],
]);
const TOPIC = "messages";
const PREFIX = "message";
/** By default a JVM uses the former address of a name for 30 s. */
const NO_ADDRESS_CACHE = "-Dsun.net.inetaddr.ttl=0";
/** By default a broker waits 30 s for a response that is lost, and 10 s for a connection. */
const SHORT_TIMEOUTS = {
  "controller.socket.timeout.ms": "3000",
  "replica.socket.timeout.ms": "3000",
  "socket.connection.setup.timeout.ms": "3000",
};
/** Clients try another broker soon, and the producer gives no message up. */
const PRODUCER = { "request.timeout.ms": "5000", "delivery.timeout.ms": "600000" };
/** Only ends a run that hangs. */
const TIMEOUT_MS = 300_000;
const POLL_MS = 250;

export class StockBrokers {
  /** By broker id. */
  readonly hosts = new Map<number, Host>();
  readonly #records: Records;
  readonly #machines: Machines;
  readonly #folder = makeTestFolder("stock-brokers");
  readonly #brokers: Broker[] = [];
  #session: ClientSession | undefined;
  #producer: ReturnType<ClientSession["produceLoad"]> | undefined;
  #topicCount = 0;

  constructor(records: Records, machines: Machines) {
    this.#records = records;
    this.#machines = machines;
  }

  /** Starts the brokers, and a producer with acks=all that runs until `checkMessages`. */
  async start(): Promise<void> {
    await Promise.all([...VERSIONS].map(([id, version]) => this.#startBroker(id, version)));
    this.#session = await ClientSession.start({
      brokers: this.#brokers.map(({ bootstrap }) => bootstrap).join(),
      host: await this.#machines.network.addHost("clients.test"),
    });
    await this.#create(TOPIC, VERSIONS.size);
    this.#producer = this.#session.produceLoad(TOPIC, {
      prefix: PREFIX,
      intervalMs: 100,
      client: PRODUCER,
    });
  }

  /**
   * Creates a topic through a broker, which forwards the request to the controller that it
   * considers active.
   */
  createTopic(): Promise<void> {
    return this.#create(`forwarded-${++this.#topicCount}`, 1);
  }

  /** Resolves when the active controller has fenced the broker. */
  async waitFenced(id: number): Promise<void> {
    const isFenced = async (): Promise<boolean> => {
      const { data } = await this.#get<{ data: { broker_id: number; is_fenced: boolean }[] }>(
        "/brokers",
      );
      return data.some((broker) => broker.broker_id === id && broker.is_fenced);
    };
    await waitUntil(`broker ${id} is fenced`, TIMEOUT_MS, isFenced, POLL_MS);
  }

  /**
   * Resolves when all voters and brokers have what is committed now, and all replicas of the
   * messages are in sync.
   */
  async waitCaughtUp(): Promise<void> {
    const { quorate } = this.#records.run;
    const committed = await committedOffset(quorate);
    const haveCaughtUp = async (): Promise<boolean> => {
      const { voters, observers } = await retry(() => this.#session!.quorum());
      const current = [...voters, ...observers].filter(
        ({ logEndOffset }) => logEndOffset >= committed,
      );
      return current.length === quorate.controllers.length + VERSIONS.size;
    };
    await waitUntil(`all nodes have the offset ${committed}`, TIMEOUT_MS, haveCaughtUp, POLL_MS);
    const areInSync = async (): Promise<boolean> => {
      const { partitions } = await retry(() => this.#session!.describeTopic(TOPIC));
      return partitions.every(({ isr }) => isr.length === VERSIONS.size);
    };
    await waitUntil("all replicas are in sync", TIMEOUT_MS, areInSync, POLL_MS);
  }

  /** Stops the producer. Each of its messages must be acknowledged, and consumed once. */
  async checkMessages(): Promise<void> {
    const { findings } = this.#records.run;
    const { sent, acknowledged, failures, lastError } = await this.#producer!.stop(TIMEOUT_MS);
    const consumer = { group: "check", count: sent, timeoutMs: TIMEOUT_MS };
    const { consumed, received, duplicates } = await this.#session!.consume(TOPIC, consumer);
    findings.count("messages acknowledged", countOf(acknowledged));
    findings.count("messages consumed", consumed);
    const lost = missingFrom(received[PREFIX] ?? [], acknowledged);
    if (lost.length > 0) findings.violations.push(`Acknowledged messages are lost: ${lost}`);
    if (duplicates > 0) findings.violations.push(`${duplicates} messages were consumed twice`);
    if (failures > 0) findings.violations.push(`${failures} messages failed: ${lastError}`);
  }

  async close(): Promise<void> {
    const { findings, evidence } = this.#records.run;
    await this.#session?.close();
    for (const broker of this.#brokers) {
      if (!broker.isAlive) findings.violations.push(`${broker.name} ended without being killed`);
      await broker.kill();
      const log = broker.logText();
      evidence.add(`${broker.name}.log`, () => [log]);
    }
    this.#folder.remove();
  }

  async #startBroker(nodeId: number, version: string): Promise<void> {
    const { network, quorate, brokerProperties } = this.#machines;
    const host = await network.addHost(`broker-${nodeId}.test`);
    this.hosts.set(nodeId, host);
    const broker = await createBroker({
      version,
      nodeId,
      host,
      controllers: "",
      clusterId: quorate.clusterId,
      folder: this.#folder.path,
      properties: {
        ...brokerProperties,
        ...SHORT_TIMEOUTS,
      },
      jvmFlags: [NO_ADDRESS_CACHE],
    });
    this.#brokers.push(broker);
    await broker.start();
    await broker.waitRunning(TIMEOUT_MS);
  }

  async #create(name: string, partitions: number): Promise<void> {
    const invokedAt = performance.now();
    const input = { kind: "create", name, partitions } as const;
    const call = { client: NO_ID, controllerId: NO_ID, transport: "kafka", input } as const;
    // Client and broker repeat the request by themselves, so the history cannot have the outcome of
    // each attempt.
    const outcome = { kind: "unknown", reason: "forwarded by a broker" } as const;
    this.#records.topics.record({ ...call, invokedAt, returnedAt: invokedAt }, outcome);
    await retry(() =>
      this.#session!.createTopic(name, { partitions, replicationFactor: VERSIONS.size }).catch(
        (error: Error) => {
          if (!error.message.startsWith("TopicExistsException")) throw error;
        },
      ),
    );
  }

  #get<T>(path: string): Promise<T> {
    return retry(() => this.#records.run.quorate.get<T>(path));
  }
}
