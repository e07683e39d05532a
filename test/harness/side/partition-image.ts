/**
 * The partitions of a cluster, from the committed metadata log of its controllers, which is read as
 * by a broker.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { METADATA_TOPIC, METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { decodeRecord, type MetadataRecord } from "../../../src/protocol/metadata-record.ts";
import { type Batch, readBatches, readRecords } from "../../../src/protocol/record-batch.ts";
import { NO_LEADER, type PartitionAt } from "../../../src/state/model/metadata-view.ts";
import { partitionAfter } from "../../../src/state/partitions/partition-after.ts";
import { type KafkaSide, leaderOf } from "./kafka-side.ts";

const FETCH_VERSION = 17;
const MAX_BYTES = 16 * 1024 * 1024;
const RETRY_MS = 20;
/**
 * An overloaded Apache controller can answer a fetch with UNKNOWN_SERVER_ERROR, which a broker
 * simply repeats. From Quorate, that error would be a defect.
 */
const APACHE_RETRIES = { count: 30, pauseMs: 1000 };
const FENCE = 1;
const UNFENCE = -1;
/** After these errors, another fetch finds the current leader or its newest snapshot. */
const OUTDATED: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.SNAPSHOT_NOT_FOUND,
]);

interface History {
  readonly fencings: number[];
  readonly registrations: number[];
  leaderChanges: number;
}

interface SnapshotId {
  readonly endOffset: bigint;
  readonly epoch: number;
}

export class PartitionImage {
  readonly #history: History = { fencings: [], registrations: [], leaderChanges: 0 };
  #hasSkippedRecords = false;
  readonly #side: KafkaSide;
  readonly #partitions = new Map<string, PartitionAt>();
  readonly #unfencedIds = new Set<number>();
  #nextOffset = 0;
  #lastEpoch = 0;
  #leaderless = 0;

  constructor(side: KafkaSide) {
    this.#side = side;
  }

  /**
   * The id of the broker of each fencing so far, including those that end a controlled shutdown.
   */
  get fencings(): readonly number[] {
    return this.#wholeHistory().fencings;
  }

  /** The id of the broker of each registration so far. */
  get registrations(): readonly number[] {
    return this.#wholeHistory().registrations;
  }

  /** How often a partition has got another leader, or none. */
  get leaderChanges(): number {
    return this.#wholeHistory().leaderChanges;
  }

  /** The end (exclusive) of the records that it has read. */
  get endOffset(): number {
    return this.#nextOffset;
  }

  partitions(): Iterable<PartitionAt> {
    return this.#partitions.values();
  }

  /** The number of partitions with a replica on the broker that is not in the ISR. */
  outOfSync(brokerId: number): number {
    let count = 0;
    for (const { partition } of this.#partitions.values()) {
      if (partition.replicas.includes(brokerId) && !partition.isr.includes(brokerId)) count += 1;
    }
    return count;
  }

  /** Reads the log to its end until the number of partitions without a leader has the property. */
  async untilLeaderless(isReached: (count: number) => boolean, timeoutMs: number): Promise<void> {
    for (const endMs = performance.now() + timeoutMs; ; await sleep(RETRY_MS)) {
      await this.catchUp();
      if (isReached(this.#leaderless)) return;
      if (performance.now() > endMs) {
        throw new Error(`${this.#leaderless} partitions have no leader after ${timeoutMs} ms`);
      }
    }
  }

  /** Reads all committed records. */
  async catchUp(): Promise<void> {
    let retries = this.#side.name.startsWith("apache") ? APACHE_RETRIES.count : 0;
    for (;;) {
      const { member, epoch } = await leaderOf(this.#side);
      const client = await KafkaClient.open(member.port);
      try {
        while (await this.#fetch(client, epoch));
        return;
      } catch (error) {
        if (error instanceof OutdatedRequest) continue;
        if ((error as Error).cause !== ErrorCode.UNKNOWN_SERVER_ERROR || retries-- === 0)
          throw error;
        await sleep(APACHE_RETRIES.pauseMs);
      } finally {
        client.close();
      }
    }
  }

  /** A test that expects no fencing must not pass because a snapshot has hidden one. */
  #wholeHistory(): History {
    if (this.#hasSkippedRecords) throw new Error("A snapshot has replaced a part of the history");
    return this.#history;
  }

  /** Returns false at the high watermark. */
  async #fetch(client: KafkaClient, currentLeaderEpoch: number): Promise<boolean> {
    const position = { fetchOffset: BigInt(this.#nextOffset), lastFetchedEpoch: this.#lastEpoch };
    const partitions = [{ ...position, currentLeaderEpoch, partitionMaxBytes: MAX_BYTES }];
    const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
    const answer = await client.call("fetch", { maxWaitMs: 0, topics }, FETCH_VERSION);
    const partition = requirePartition(answer.responses[0]?.partitions[0], answer.errorCode);
    if (partition.snapshotId.epoch >= 0) {
      await this.#loadSnapshot(client, currentLeaderEpoch, partition.snapshotId);
      return true;
    }
    const highWatermark = Number(partition.highWatermark);
    for (const batch of readBatches(partition.records ?? new Uint8Array(0))) {
      if (batch.lastOffset < this.#nextOffset || batch.lastOffset >= highWatermark) continue;
      this.#applyBatch(batch);
      this.#nextOffset = batch.lastOffset + 1;
      this.#lastEpoch = batch.leaderEpoch;
    }
    return this.#nextOffset < highWatermark;
  }

  /** The controllers clean their logs on a timer, which can overtake even a prompt reader. */
  async #loadSnapshot(
    client: KafkaClient,
    currentLeaderEpoch: number,
    snapshotId: SnapshotId,
  ): Promise<void> {
    const parts: Uint8Array[] = [];
    for (let position = 0n, size = 1n; position < size;) {
      const partitions = [{ currentLeaderEpoch, snapshotId, position }];
      const topics = [{ name: METADATA_TOPIC, partitions }];
      const answer = await client.call("fetchSnapshot", { maxBytes: MAX_BYTES, topics });
      const part = requirePartition(answer.topics[0]?.partitions[0], answer.errorCode);
      parts.push(part.unalignedRecords);
      position += BigInt(part.unalignedRecords.length);
      size = part.size;
    }
    this.#hasSkippedRecords = true;
    this.#partitions.clear();
    this.#leaderless = 0;
    for (const batch of readBatches(Buffer.concat(parts))) this.#applyBatch(batch);
    this.#nextOffset = Number(snapshotId.endOffset);
    this.#lastEpoch = snapshotId.epoch;
  }

  #applyBatch(batch: Batch): void {
    if (batch.control) return;
    for (const { value } of readRecords(batch)) this.#apply(decodeRecord(value));
  }

  #apply(record: MetadataRecord): void {
    if (record.type === "registerBroker") this.#history.registrations.push(record.data.brokerId);
    if (record.type === "brokerRegistrationChange")
      this.#changeFencing(record.data.brokerId, record.data.fenced);
    if (record.type === "removeTopic") this.#removeTopic(record.data.topicId);
    if (record.type !== "partition" && record.type !== "partitionChange") return;
    const { topicId, partitionId: partitionIndex } = record.data;
    const key = `${topicId}-${partitionIndex}`;
    const before = this.#partitions.get(key)?.partition;
    if (before?.leader === NO_LEADER) this.#leaderless -= 1;
    const partition =
      record.type === "partition"
        ? {
            ...record.data,
            elr: record.data.eligibleLeaderReplicas ?? [],
            lastKnownElr: record.data.lastKnownElr ?? [],
          }
        : before && partitionAfter(before, record.data);
    if (partition === undefined) throw new Error(`There is no partition ${key}`);
    if (partition.leader === NO_LEADER) this.#leaderless += 1;
    if (before !== undefined && before.leader !== partition.leader)
      this.#history.leaderChanges += 1;
    this.#partitions.set(key, { topicId, partitionIndex, partition });
  }

  /** A record that fences a fenced broker does not count. */
  #changeFencing(brokerId: number, change: number): void {
    if (change === UNFENCE) this.#unfencedIds.add(brokerId);
    if (change === FENCE && this.#unfencedIds.delete(brokerId))
      this.#history.fencings.push(brokerId);
  }

  #removeTopic(removedId: string): void {
    for (const [key, { topicId, partition }] of this.#partitions) {
      if (topicId !== removedId) continue;
      if (partition.leader === NO_LEADER) this.#leaderless -= 1;
      this.#partitions.delete(key);
    }
  }
}

function requirePartition<Partition extends { readonly errorCode: number }>(
  partition: Partition | undefined,
  topLevelErrorCode: number,
): Partition {
  const errorCode = partition?.errorCode ?? topLevelErrorCode;
  if (OUTDATED.has(errorCode)) throw new OutdatedRequest();
  if (partition === undefined || errorCode !== 0) {
    throw new Error(`Cannot read the metadata log: ${errorName(errorCode)}`, { cause: errorCode });
  }
  return partition;
}

class OutdatedRequest extends Error {
  override readonly name = "OutdatedRequest";
}
