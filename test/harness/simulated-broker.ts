/**
 * A broker without data: registers over the Kafka protocol and sends heartbeats, so that topics can
 * have replicas.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { BROKER_FEATURES } from "../../host/local/demo/broker-features.ts";
import type { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { ErrorCode, errorName } from "../../src/base/error-code.ts";
import type { RequestInit } from "../../src/protocol/apis.ts";

const HEARTBEAT_INTERVAL_MS = 500;
/** The newest one that the controllers of all releases serve. */
const HEARTBEAT_VERSION = 1;
/** The default of initial.broker.registration.timeout.ms. */
const REGISTRATION_TIMEOUT_MS = 60_000;
const RETRY_MS = 50;
const RETRIABLE: readonly number[] = [
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.DUPLICATE_BROKER_REGISTRATION,
];

/** The cluster that a broker joins, with any kind of controllers. */
interface BrokerCluster {
  readonly clusterId: string;
  /** A connection to the active controller. */
  connect(): Promise<KafkaClient>;
}

export interface BrokerOptions {
  readonly staysFenced?: boolean;
  readonly intervalMs?: number;
  /** How long it repeats its registration, and a call of `sendHeartbeat`. */
  readonly timeoutMs?: number;
  /** The pause between those attempts. */
  readonly retryMs?: number;
  readonly rack?: string;
  /** The port that it registers, and does not open. */
  readonly port?: number;
}

export class SimulatedBroker {
  readonly brokerId: number;
  readonly #home: BrokerCluster;
  readonly #intervalMs: number;
  readonly #timeoutMs: number;
  readonly #retryMs: number;
  /** When the first heartbeat without a successful response was sent; null after a success. */
  #waitingSinceMs: number | null = null;
  #longestWaitMs = 0;
  #epoch = -1n;
  #running = true;
  #wantFence = false;
  #client: KafkaClient | null = null;
  #done: Promise<void> = Promise.resolve();

  private constructor(home: BrokerCluster, brokerId: number, options: BrokerOptions) {
    this.#intervalMs = options.intervalMs ?? HEARTBEAT_INTERVAL_MS;
    this.#timeoutMs = options.timeoutMs ?? REGISTRATION_TIMEOUT_MS;
    this.#retryMs = options.retryMs ?? RETRY_MS;
    this.#home = home;
    this.brokerId = brokerId;
  }

  /** Registers, gets unfenced and keeps sending heartbeats, also after a failover. */
  static async start(
    home: BrokerCluster,
    brokerId: number,
    options: BrokerOptions = {},
  ): Promise<SimulatedBroker> {
    const { staysFenced = false, rack, port = 9092 } = options;
    const broker = new SimulatedBroker(home, brokerId, options);
    broker.#wantFence = staysFenced;
    const request: RequestInit<"brokerRegistration"> = {
      brokerId,
      clusterId: home.clusterId,
      incarnationId: uuidOf(crypto.getRandomValues(new Uint8Array(16))),
      listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port, securityProtocol: 0 }],
      features: BROKER_FEATURES,
      rack: rack ?? null,
      // The same for each incarnation: with another directory its replicas would be offline.
      logDirs: [uuidOf(Buffer.from(`dir-${brokerId}`.padEnd(16)))],
      previousBrokerEpoch: -1n,
    };
    broker.#epoch = await broker.#register(request);
    await broker.sendHeartbeat();
    broker.#done = broker.#keepAlive();
    return broker;
  }

  /**
   * Returns the broker epoch. Retries after a lost connection, while no leader is active, and while
   * the session of the broker's previous incarnation has not expired.
   */
  async #register(request: RequestInit<"brokerRegistration">): Promise<bigint> {
    const { errorCode, brokerEpoch } = await this.#withRetries(async () => {
      this.#client = await this.#home.connect();
      const response = await this.#client.call("brokerRegistration", request);
      if (RETRIABLE.includes(response.errorCode)) throw this.#refusal(response.errorCode);
      return response;
    });
    if (errorCode !== 0) throw this.#refusal(errorCode);
    return brokerEpoch;
  }

  async #withRetries<T>(attempt: () => Promise<T>): Promise<T> {
    for (const endMs = Date.now() + this.#timeoutMs; ; await sleep(this.#retryMs)) {
      try {
        return await attempt();
      } catch (error) {
        this.#client?.close();
        this.#client = null;
        if (Date.now() > endMs) throw error;
      }
    }
  }

  #refusal(errorCode: number): Error {
    return new Error(`broker ${this.brokerId}: ${errorName(errorCode)}`);
  }

  get epoch(): bigint {
    return this.#epoch;
  }

  /**
   * Sends a heartbeat to the current active controller; by default the broker stays fenced or
   * unfenced as it was.
   */
  sendHeartbeat(fenced = this.#wantFence): Promise<void> {
    return this.#withRetries(async () => {
      if ((await this.requestFenced(fenced)) !== fenced)
        throw new Error(`broker ${this.brokerId} is ${fenced ? "not" : "still"} fenced`);
    });
  }

  /** Requests to be fenced or unfenced, and returns whether the broker is fenced. */
  async requestFenced(fenced: boolean): Promise<boolean> {
    this.#wantFence = fenced;
    this.#client ??= await this.#home.connect();
    const { errorCode, isFenced } = await this.#heartbeat(this.#client);
    if (errorCode !== 0) throw this.#refusal(errorCode);
    return isFenced;
  }

  /** Ends the heartbeats, as when the broker is cut off from the controllers. */
  async stop(): Promise<void> {
    this.#running = false;
    await this.#done;
  }

  /** Continues the heartbeats of the same incarnation. */
  resume(): void {
    this.#client = null;
    this.#running = true;
    this.#done = this.#keepAlive();
  }

  /**
   * The longest time from a periodic heartbeat to the next successful response, including retries
   * and a wait that goes on.
   */
  get longestWaitMs(): number {
    const nowMs = performance.now();
    return Math.max(this.#longestWaitMs, nowMs - (this.#waitingSinceMs ?? nowMs));
  }

  #heartbeat(client: KafkaClient) {
    const request = {
      brokerId: this.brokerId,
      brokerEpoch: this.#epoch,
      currentMetadataOffset: BigInt(Number.MAX_SAFE_INTEGER),
      wantFence: this.#wantFence,
      wantShutDown: false,
    };
    return client.call("brokerHeartbeat", request, HEARTBEAT_VERSION);
  }

  async #keepAlive(): Promise<void> {
    while (this.#running) {
      this.#waitingSinceMs ??= performance.now();
      try {
        this.#client ??= await this.#home.connect();
        const { errorCode } = await this.#heartbeat(this.#client);
        if (errorCode !== 0) throw new Error(`heartbeat: ${errorCode}`);
        this.#longestWaitMs = this.longestWaitMs;
        this.#waitingSinceMs = null;
      } catch {
        this.#client?.close();
        this.#client = null;
      }
      await sleep(this.#intervalMs);
    }
    this.#client?.close();
  }
}

function uuidOf(bytes: Uint8Array): string {
  const copy = new Uint8Array(bytes);
  copy[0] = (copy[0] ?? 0) & 0x3f;
  return Buffer.from(copy).toString("base64url");
}
