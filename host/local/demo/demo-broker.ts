// A broker without data. It registers, sends heartbeats and fetches the metadata log over the Kafka
// protocol.

import { setTimeout as sleep } from "node:timers/promises";
import type { KafkaPartition } from "../../../client/quorate-client.ts";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { readBatches } from "../../../src/protocol/record-batch.ts";
import { LOOPBACK } from "../../ports.ts";
import { BROKER_FEATURES } from "./broker-features.ts";
import { KafkaClient } from "./kafka-client.ts";

export interface DemoBrokerOptions {
  readonly brokerId: number;
  readonly rack: string | null;
  readonly clusterId: string;
  readonly controllerPorts: readonly number[];
  /** While this is true the broker sends nothing. */
  readonly isSilent: () => boolean;
  /**
   * The time limit for one heartbeat and fetch, including any connecting and registering. Default:
   * 2 s.
   */
  readonly timeoutMs?: number;
}

const FETCH_WAIT_MS = 250;
const PAUSE_MS = 50;
const RETRY_MS = 200;
const TIMEOUT_MS = 2000;
/** The newest version that lists an ISR without broker epochs. */
const ALTER_PARTITION_VERSION = 2;

export class DemoBroker {
  readonly #options: DemoBrokerOptions;
  #connection: KafkaClient | null = null;
  #connectionCount = 0;
  #brokerEpoch: bigint | null = null;
  #isFenced = true;
  #leaderEpoch = 0;
  #position = { endOffset: 0n, epoch: 0 };

  constructor(options: DemoBrokerOptions) {
    this.#options = options;
  }

  get isActive(): boolean {
    return !this.#isFenced && !this.#options.isSilent();
  }

  /** The number of connection attempts so far. Each failure leads to another attempt. */
  get connectionCount(): number {
    return this.#connectionCount;
  }

  /** Whether the broker has joined, and is not active now. */
  get isMissing(): boolean {
    return this.#brokerEpoch !== null && !this.isActive;
  }

  /** The end of the metadata log, as far as this broker has fetched it. */
  get endOffset(): number {
    return Number(this.#position.endOffset);
  }

  /** Runs until the signal aborts. After any failure it tries the next controller. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const timeout = setTimeout(
        () => this.#connection?.close(),
        this.#options.timeoutMs ?? TIMEOUT_MS,
      );
      try {
        if (this.#options.isSilent()) this.#isFenced = true;
        else await this.#contactController();
      } catch {
        this.#connection?.close();
        this.#connection = null;
        await sleep(RETRY_MS);
      }
      clearTimeout(timeout);
      await sleep(PAUSE_MS);
    }
    this.#connection?.close();
  }

  /**
   * Sends the `isr` of partitions that this broker leads, by topic id. The controller ignores
   * outdated ones.
   */
  async alterIsrs(byTopicId: ReadonlyMap<string, readonly KafkaPartition[]>): Promise<void> {
    if (this.#connection === null)
      throw new Error(`Broker ${this.#options.brokerId} is not connected.`);
    const topics = [...byTopicId].map(([topicId, partitions]) => ({
      topicId,
      partitions: partitions.map((one) => ({
        partitionIndex: one.partition_id,
        leaderEpoch: one.leader_epoch,
        partitionEpoch: one.partition_epoch,
        newIsr: one.isr,
        leaderRecoveryState: 0,
      })),
    }));
    const request = {
      brokerId: this.#options.brokerId,
      brokerEpoch: this.#brokerEpoch ?? -1n,
      topics,
    };
    requireSuccess(await this.#connection.call("alterPartition", request, ALTER_PARTITION_VERSION));
  }

  async #contactController(): Promise<void> {
    const { brokerId, controllerPorts: ports } = this.#options;
    this.#connection ??= await KafkaClient.open(ports[this.#connectionCount++ % ports.length] ?? 0);
    const connection = this.#connection;
    this.#brokerEpoch ??= await this.#register(connection);
    const heartbeat = await connection.call("brokerHeartbeat", {
      brokerId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset: this.#position.endOffset - 1n,
      wantFence: false,
      wantShutDown: false,
    });
    if (heartbeat.errorCode === ErrorCode.STALE_BROKER_EPOCH) this.#brokerEpoch = null;
    this.#isFenced = requireSuccess(heartbeat).isFenced;
    await this.#fetch(connection);
  }

  async #register(connection: KafkaClient): Promise<bigint> {
    const { brokerId, clusterId, rack } = this.#options;
    // Use the same IDs after a restart of the demo, or the controller would assume that data was
    // lost.
    const id = Buffer.from(`demo-${brokerId}`.padEnd(16)).toString("base64url");
    const listeners = [
      {
        name: "PLAINTEXT",
        host: LOOPBACK,
        port: 19_000 + (brokerId % 10_000),
        securityProtocol: 0,
      },
    ];
    const request = {
      brokerId,
      clusterId,
      rack,
      listeners,
      incarnationId: id,
      logDirs: [id],
      features: BROKER_FEATURES,
    };
    return requireSuccess(await connection.call("brokerRegistration", request)).brokerEpoch;
  }

  async #fetch(connection: KafkaClient): Promise<void> {
    const { endOffset: fetchOffset, epoch: lastFetchedEpoch } = this.#position;
    const partition = {
      partition: 0,
      currentLeaderEpoch: this.#leaderEpoch,
      fetchOffset,
      lastFetchedEpoch,
      partitionMaxBytes: 1 << 20,
    };
    const request = {
      replicaState: { replicaId: this.#options.brokerId },
      maxWaitMs: FETCH_WAIT_MS,
      minBytes: 1,
      topics: [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }],
    };
    const response = requireSuccess(await connection.call("fetch", request));
    for (const { currentLeader, snapshotId, divergingEpoch, records } of response.responses[0]
      ?.partitions ?? []) {
      this.#leaderEpoch = Math.max(this.#leaderEpoch, currentLeader.leaderEpoch);
      this.#position =
        [snapshotId, divergingEpoch].find(({ endOffset }) => endOffset >= 0n) ?? this.#position;
      const last = [...readBatches(records ?? new Uint8Array())].at(-1);
      if (last !== undefined)
        this.#position = { endOffset: BigInt(last.lastOffset + 1), epoch: last.leaderEpoch };
    }
  }
}

function requireSuccess<R extends { readonly errorCode: number }>(response: R): R {
  if (response.errorCode !== ErrorCode.NONE) throw new Error(errorName(response.errorCode));
  return response;
}
