/**
 * The metadata image of a simulated broker: it fetches the log from the leader as an observer and
 * applies it with the controllers' own code.
 */

import { METADATA_TOPIC, METADATA_TOPIC_ID } from "../../../src/base/uuid.ts";
import { ApplyingLog, type LogView } from "../../../src/controller/engine/metadata/applying-log.ts";
import type { SourceSnapshot } from "../../../src/controller/migration/restore/renumbering.ts";
import type { RequestInit, ResponseOf } from "../../../src/protocol/apis.ts";
import type { MetadataRecord } from "../../../src/protocol/metadata-record.ts";
import { readBatches } from "../../../src/protocol/record-batch.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import type { MetadataView } from "../../../src/state/model/metadata-view.ts";
import { MemoryLog } from "../../support/memory-log.ts";
import { MemorySnapshotStore } from "../../support/memory-snapshot-store.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";
import { snapshotOf } from "../restore/source-snapshot.ts";
import { entryOf } from "../storage/indexed-log.ts";
import type { World } from "../world/world.ts";
import { KafkaLink } from "./kafka-link.ts";
import type { LeaderHint } from "./leader-hint.ts";

type Fetched = ResponseOf<"fetch">["responses"][number]["partitions"][number];

const MAX_WAIT_MS = 500;
/** After this the fetch and its connection are given up. */
const REQUEST_TIMEOUT_MS = 4000;
const RETRY_MS = 50;
const SNAPSHOT_PART_BYTES = 3000;
/** The types of the records that matter to the leader of a partition. */
const LEADERS_READ = /broker|partitionChange|clearElr/i;

export class BrokerImage {
  readonly #world: World;
  readonly #brokerId: number;
  readonly #version: number;
  readonly #directory: LeaderHint;
  readonly #onApplied: (records: readonly MetadataRecord[]) => void;
  #snapshots = new Snapshots(new MemorySnapshotStore());
  #store = new MemoryVersionedStore();
  #log = this.#emptyLog();
  #view: LogView | null = null;
  #highWatermark = -1;
  #epoch = 0;
  #link: KafkaLink | null = null;
  /** Grows when responses to older fetches must be ignored. */
  #generation = 0;
  /** No fetch is sent before this time. */
  silentUntilMs = 0;

  /** `onApplied` is called after each snapshot, and each batch about brokers or partitions. */
  constructor(
    world: World,
    brokerId: number,
    version: number,
    directory: LeaderHint,
    onApplied: (records: readonly MetadataRecord[]) => void,
  ) {
    this.#onApplied = onApplied;
    this.#world = world;
    this.#brokerId = brokerId;
    this.#version = version;
    this.#directory = directory;
  }

  /** Exclusive. */
  get endOffset(): number {
    return this.#log.endOffset;
  }

  /** The last applied offset, -1 for none. */
  get appliedOffset(): number {
    return Math.min(this.#log.endOffset, this.#highWatermark) - 1;
  }

  /** The metadata at the last applied offset. */
  view(): MetadataView {
    this.#view = this.#log.view(this.appliedOffset, this.#view);
    return this.#view.reader;
  }

  /** What a recovery reads from the directory of the broker. */
  snapshot(nowMs: number): SourceSnapshot {
    return snapshotOf(this.#log, this.#store, nowMs);
  }

  start(): void {
    this.#generation += 1;
    this.#fetch(this.#generation);
  }

  stop(): void {
    this.#generation += 1;
    this.#link?.close();
    this.#link = null;
  }

  /** The broker lost its disk. */
  wipe(): void {
    this.#snapshots = new Snapshots(new MemorySnapshotStore());
    this.#store = new MemoryVersionedStore();
    this.#log = this.#emptyLog();
    this.#view = null;
    this.#highWatermark = -1;
    this.#epoch = 0;
  }

  #fetch(generation: number): void {
    if (generation !== this.#generation) return;
    if (this.#world.scheduler.nowMs < this.silentUntilMs) {
      this.#world.scheduler.at(this.silentUntilMs, () => this.#fetch(generation));
      return;
    }
    const target = this.#directory.current;
    if (this.#link === null || this.#link.isBroken || this.#link.controllerId !== target) {
      this.#link?.close();
      this.#link = new KafkaLink(this.#world, this.#brokerId, target);
    }
    const link = this.#link;
    const timeout = this.#world.scheduler.after(REQUEST_TIMEOUT_MS, () => link.close());
    const finish = (response: ResponseOf<"fetch"> | null): void => {
      this.#world.scheduler.cancel(timeout);
      if (generation === this.#generation) this.#take(response, link.controllerId);
    };
    link.call("fetch", this.#request(), finish, this.#version);
  }

  #emptyLog(): ApplyingLog {
    return new ApplyingLog(new MemoryLog(), this.#store, {
      snapshots: this.#snapshots,
    });
  }

  /** Fetches and loads a snapshot. Afterwards, or after any error, it fetches the log again. */
  #fetchSnapshot(
    link: KafkaLink,
    snapshotId: Fetched["snapshotId"],
    received = Buffer.alloc(0),
  ): void {
    const generation = this.#generation;
    const partitions = [
      { currentLeaderEpoch: this.#epoch, snapshotId, position: BigInt(received.length) },
    ];
    const request = {
      replicaId: this.#brokerId,
      maxBytes: SNAPSHOT_PART_BYTES,
      topics: [{ name: METADATA_TOPIC, partitions }],
    };
    const timeout = this.#world.scheduler.after(REQUEST_TIMEOUT_MS, () => link.close());
    link.call("fetchSnapshot", request, (response) => {
      this.#world.scheduler.cancel(timeout);
      if (generation !== this.#generation) return;
      const part = response?.topics[0]?.partitions[0];
      if (part !== undefined) this.#world.countResponse("fetchSnapshot", part.errorCode);
      const bytes = Buffer.concat([received, part?.unalignedRecords ?? new Uint8Array(0)]);
      if (part?.errorCode === 0 && bytes.length < part.size)
        return this.#fetchSnapshot(link, snapshotId, bytes);
      if (part?.errorCode === 0) this.#load(snapshotId, new Uint8Array(bytes));
      this.#fetch(generation);
    });
  }

  #load({ endOffset, epoch }: Fetched["snapshotId"], bytes: Uint8Array): void {
    const writer = this.#snapshots.begin({ endOffset: Number(endOffset), epoch }, "fetched", 0);
    writer.append(bytes);
    this.#log.reset(writer.finish());
    this.#log.apply();
    this.#highWatermark = this.#log.endOffset;
    this.#world.coverage.count("snapshot: loaded by a broker");
    this.#onApplied([]);
  }

  #request(): RequestInit<"fetch"> {
    const endOffset = this.#log.endOffset;
    const replicaId = this.#brokerId;
    return {
      clusterId: this.#world.document.clusterId,
      ...(this.#version >= 15 ? { replicaState: { replicaId } } : { replicaId }),
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 0,
      maxBytes: 65_536,
      topics: [
        {
          topicId: METADATA_TOPIC_ID,
          partitions: [
            {
              partition: 0,
              currentLeaderEpoch: this.#epoch,
              fetchOffset: BigInt(endOffset),
              lastFetchedEpoch: this.#log.lastEpoch,
              ...(this.#version >= 18 ? { highWatermark: BigInt(this.#highWatermark) } : {}),
            },
          ],
        },
      ],
    };
  }

  #take(response: ResponseOf<"fetch"> | null, from: number): void {
    const generation = this.#generation;
    const partition = response?.responses[0]?.partitions[0];
    let pauseMs = RETRY_MS;
    if (response === null || response.errorCode !== 0 || partition === undefined) {
      this.#directory.failed(from);
    } else {
      this.#world.countResponse("fetch", partition.errorCode);
      const { leaderId, leaderEpoch } = partition.currentLeader;
      if (leaderEpoch > this.#epoch) this.#epoch = leaderEpoch;
      if (leaderId >= 0) this.#directory.learn(leaderId);
      else if (partition.errorCode !== 0) this.#directory.failed(from);
      if (partition.snapshotId.epoch >= 0 && this.#link !== null) {
        this.#fetchSnapshot(this.#link, partition.snapshotId);
        return;
      }
      if (partition.errorCode === 0 && this.#takeIn(partition)) pauseMs = 0;
    }
    if (pauseMs === 0) this.#fetch(generation);
    else this.#world.scheduler.after(pauseMs, () => this.#fetch(generation));
  }

  #takeIn(partition: Fetched): boolean {
    const { divergingEpoch, records, highWatermark } = partition;
    if (divergingEpoch.epoch >= 0) {
      // Observers receive committed records only.
      const fact = `broker ${this.#brokerId} is told to truncate its log`;
      this.#world.stop("observers-see-committed", fact);
    }
    for (const batch of readBatches(records ?? new Uint8Array(0))) {
      if (batch.lastOffset < this.#log.endOffset) continue;
      this.#world.checker.served(entryOf(batch), this.#brokerId);
      this.#log.append(batch);
      // A stock broker can publish its metadata at the end of any batch.
      this.#commitUpTo(Number(highWatermark));
      const entry = this.#world.checker.committedHistory.entryAt(batch.baseOffset);
      if (entry?.records.some(({ type }) => LEADERS_READ.test(type)))
        this.#onApplied(entry.records);
    }
    this.#commitUpTo(Number(highWatermark));
    return true;
  }

  #commitUpTo(highWatermark: number): void {
    const committed = Math.min(this.#log.endOffset, highWatermark);
    this.#highWatermark = Math.max(this.#highWatermark, committed);
  }
}
