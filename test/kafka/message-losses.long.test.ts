/**
 * The simulator's invariant `messages-kept` has exceptions. Each case here plays one of them
 * against an Apache controller, which leaves the partition to a replica without the messages, as
 * Quorate does.
 */

import { afterAll, beforeAll, expect, test } from "vitest";
import { BROKER_FEATURES } from "../../host/local/demo/broker-features.ts";
import type { ApiName, RequestInit, ResponseOf } from "../../src/protocol/apis.ts";
import { type ApacheQuorum, createApacheQuorum } from "../harness/kafka/apache-quorum.ts";
import { randomKafkaId } from "../harness/kafka/kafka-id.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { Quorate } from "../harness/quorate.ts";
import { LOSS_EXCEPTIONS, type LossException } from "../sim/messages/loss-exceptions.ts";
import { LoggedPartitions } from "../sim/world/logged-partitions.ts";
import { Connection } from "./differential/connection.ts";
import { LogTail } from "./differential/log-tail.ts";

/** The broker that loses its disk, and the one that keeps the messages. */
const [EMPTY, FULL] = [101, 102];
const PROPERTIES = { "broker.session.timeout.ms": "600000" };
const timeoutMs = 60_000;

/** One partition of a new topic on brokers without processes. */
class Play {
  readonly #clusterId: string;
  readonly #connection: Connection;
  readonly #topic = `t${randomKafkaId()}`;
  readonly #epochs = new Map<number, bigint>();
  #topicId = "";

  constructor(clusterId: string, connection: Connection) {
    this.#clusterId = clusterId;
    this.#connection = connection;
  }

  /**
   * Starts a broker with new disks, and returns the first. The controller assigns replicas to an
   * only disk by itself.
   */
  async start(brokerId: number, diskCount = 1): Promise<string> {
    const logDirs = Array.from({ length: diskCount }, randomKafkaId);
    const { brokerEpoch } = await this.#call("brokerRegistration", 4, {
      brokerId,
      clusterId: this.#clusterId,
      incarnationId: randomKafkaId(),
      listeners: [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092, securityProtocol: 0 }],
      features: BROKER_FEATURES,
      rack: null,
      logDirs,
      previousBrokerEpoch: -1n,
    });
    this.#epochs.set(brokerId, brokerEpoch);
    await this.#heartbeat(brokerId, false);
    return logDirs[0]!;
  }

  /** Unlike a fencing, this lets the next process register at once on both kinds of controllers. */
  async remove(brokerId: number): Promise<void> {
    await this.#call("unregisterBroker", 0, { brokerId });
  }

  async fence(brokerId: number): Promise<void> {
    await this.#heartbeat(brokerId, true);
  }

  /** The broker returns with a new disk, reports its replica on it, and is unfenced. */
  async replaceDisk(brokerId: number): Promise<void> {
    await this.remove(brokerId);
    const id = await this.start(brokerId);
    await this.fence(brokerId);
    const topics = [{ topicId: this.#topicId, partitions: [{ partitionIndex: 0 }] }];
    const brokerEpoch = this.#epochs.get(brokerId)!;
    await this.#call("assignReplicasToDirs", 0, {
      brokerId,
      brokerEpoch,
      directories: [{ id, topics }],
    });
    await this.#heartbeat(brokerId, false);
  }

  async create(...brokerIds: number[]): Promise<void> {
    const assignments = [{ partitionIndex: 0, brokerIds }];
    const topic = { name: this.#topic, numPartitions: -1, replicationFactor: -1, assignments };
    const { topics } = await this.#call("createTopics", 7, { topics: [topic], timeoutMs });
    this.#topicId = topics[0]!.topicId;
  }

  async reassign(replicas: number[] | null): Promise<void> {
    const topics = [{ name: this.#topic, partitions: [{ partitionIndex: 0, replicas }] }];
    await this.#call("alterPartitionReassignments", 0, { topics, timeoutMs });
  }

  async partition() {
    const log = new LoggedPartitions();
    for (const { record } of await new LogTail(this.#connection).read()) log.apply(record);
    return log.partitions.get(`${this.#topicId}-0`);
  }

  async removeBrokers(): Promise<void> {
    await this.#call("deleteTopics", 5, { topicNames: [this.#topic], timeoutMs });
    for (const brokerId of [EMPTY, FULL])
      await this.#connection.call("unregisterBroker", 0, { brokerId });
  }

  async #heartbeat(brokerId: number, wantFence: boolean): Promise<void> {
    const brokerEpoch = this.#epochs.get(brokerId)!;
    const request = { brokerId, brokerEpoch, currentMetadataOffset: 2n ** 40n, wantFence };
    await this.#call("brokerHeartbeat", 1, request);
  }

  async #call<N extends ApiName>(
    api: N,
    version: number,
    body: RequestInit<N>,
  ): Promise<ResponseOf<N>> {
    const reply = await this.#connection.call(api, version, body);
    if (reply.kind !== "body" || reply.body.errorCode)
      throw new Error(`${api} has failed`, { cause: reply });
    return reply.body as ResponseOf<N>;
  }
}

/** Both replicas have acknowledged messages, and `EMPTY` is the last one in the ISR. */
async function shrinkToLeader(play: Play, diskCount = 1): Promise<void> {
  for (const id of [EMPTY, FULL]) await play.start(id, diskCount);
  await play.create(EMPTY, FULL);
  await play.fence(FULL);
}

const CASES: Record<LossException, (play: Play) => Promise<object>> = {
  async "unreported-directory"(play) {
    await shrinkToLeader(play, 2);
    await play.replaceDisk(EMPTY);
    return { leader: EMPTY, replicas: [EMPTY, FULL] };
  },
  async "removal-before-report"(play) {
    await shrinkToLeader(play);
    await play.remove(EMPTY);
    await play.start(EMPTY);
    await play.reassign([EMPTY]);
    return { replicas: [EMPTY] };
  },
  async "cancelled-copy"(play) {
    for (const id of [EMPTY, FULL]) await play.start(id);
    await play.create(EMPTY);
    await play.reassign([FULL]);
    await play.replaceDisk(EMPTY);
    await play.reassign(null);
    return { leader: EMPTY, replicas: [EMPTY] };
  },
  async "all-disks-changed"(play) {
    await shrinkToLeader(play);
    // This broker moves its messages to the new disk.
    await play.replaceDisk(FULL);
    await play.replaceDisk(EMPTY);
    return { leader: EMPTY, replicas: [EMPTY, FULL] };
  },
  async "unregistered-survivor"(play) {
    await shrinkToLeader(play);
    await play.remove(FULL);
    await play.replaceDisk(EMPTY);
    return { leader: EMPTY, replicas: [EMPTY, FULL] };
  },
};

const folder = makeTestFolder("message-losses");
let apache: ApacheQuorum;
let quorate: Quorate;

beforeAll(async () => {
  const options = { folder: folder.path, size: 1, version: "4.3.1", releaseVersion: "4.0-IV3" };
  apache = await createApacheQuorum({ ...options, properties: PROPERTIES });
  await apache.start();
  quorate = await Quorate.startInOneProcess({
    release: "4.0",
    // As in Apache's 4.0.
    features: { "eligible.leader.replicas.version": 0 },
    properties: PROPERTIES,
  });
});

afterAll(async () => {
  await Promise.all([apache?.kill(), quorate?.close()]);
  folder.remove();
});

test.for(LOSS_EXCEPTIONS)("Apache's controller loses the same messages: %s", async (exception) => {
  const sides = [
    [apache.clusterId, Number(apache.bootstrap.split(":")[1])],
    [quorate.clusterId, (await quorate.active()).kafkaPort],
  ] as const;
  for (const [clusterId, port] of sides) {
    const connection = new Connection(async () => port);
    const play = new Play(clusterId, connection);
    const expected = await CASES[exception](play);
    const partition = await play.partition();
    await play.removeBrokers();
    await connection.close();
    expect(partition).toMatchObject(expected);
  }
});
