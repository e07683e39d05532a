/** A cluster with broker 101 for the tests of snapshots and cleaning. */

import { expect } from "vitest";
import { METADATA_TOPIC } from "../../../../src/base/uuid.ts";
import type {
  SnapshotAction,
  StorageFacts,
} from "../../../../src/controller/call-data/snapshots.ts";
import type { Snapshot, SnapshotId } from "../../../../src/raft/storage/snapshot-store.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { creation, fetchFrom, joinBroker } from "../kafka/requests.ts";

/** Everything before the latest snapshot is deleted within 300 ms. */
export const NO_RETENTION = {
  "metadata.max.retention.bytes": "0",
  "quorate.cleaning.interval.ms": "100",
};

export class SnapshotCluster extends Cluster {
  readonly active: number;
  readonly follower: number;
  readonly stream: Stream;
  #topics = 0;

  constructor(
    properties: Readonly<Record<string, string>> = {},
    workBudget = 2000,
    firstEpoch?: number,
  ) {
    super({
      seed: 7,
      workBudget,
      properties: { "broker.session.timeout.ms": "600000", ...properties },
    });
    if (firstEpoch !== undefined) Object.assign(this.document, { firstEpoch });
    this.format();
    this.active = this.leader();
    this.follower = (this.active % 3) + 1;
    this.stream = this.connect(this.active);
    joinBroker(this, this.stream);
  }

  get endOffset(): number {
    return this.parts(this.active).log.endOffset;
  }

  /** Creates the next topics of t0, t1 and so on, each in its own batch. */
  createTopics(count: number): void {
    for (let i = 0; i < count; i++) {
      expect(
        this.stream.call("createTopics", creation(`t${this.#topics++}`)).topics[0]?.errorCode,
      ).toBe(0);
    }
  }

  storage(id = this.active): StorageFacts {
    const reply = this.api(id, { kind: "metrics", sender: null });
    if (reply.kind !== "metrics" || reply.facts.storage === null)
      throw new Error(`metrics: ${reply.kind}`);
    return reply.facts.storage;
  }

  request(action: SnapshotAction) {
    return this.api(this.active, { kind: "snapshot", sender: null, action });
  }

  /** Has the active controller create a snapshot of all records. */
  snapshot(): Snapshot {
    const { endOffset } = this;
    const latest = () => this.storage().snapshots.at(-1);
    this.request({ what: "create", endOffset });
    this.runUntil(() => latest()?.endOffset === endOffset, "the snapshot is complete");
    return latest() as Snapshot;
  }

  /** A fetch of the broker at the active controller. */
  fetch(offset: number, fields: { lastFetchedEpoch?: number; highWatermark?: bigint } = {}) {
    const request = fetchFrom(this, offset, this.parts(this.active).replica.epoch, 500);
    Object.assign(request.topics?.[0]?.partitions?.[0] ?? {}, fields);
    return this.stream.call("fetch", request).responses[0]?.partitions[0];
  }

  fetchSnapshot({ endOffset, epoch }: SnapshotId, position: number, maxBytes = 1_000_000) {
    const currentLeaderEpoch = this.parts(this.active).replica.epoch;
    const partitions = [
      {
        currentLeaderEpoch,
        snapshotId: { endOffset: BigInt(endOffset), epoch },
        position: BigInt(position),
      },
    ];
    const request = { replicaId: 101, maxBytes, topics: [{ name: METADATA_TOPIC, partitions }] };
    return this.stream.call("fetchSnapshot", request).topics[0]?.partitions[0];
  }

  /** The metadata image at a controller. */
  image(id: number, offset = this.endOffset - 1) {
    const read = { what: "image", page: { after: null, limit: 10_000 } } as const;
    return this.api(id, {
      kind: "read",
      sender: null,
      read,
      consistency: { kind: "at-offset", offset, anywhere: true },
    });
  }

  /**
   * Runs until a controller has applied all records, and checks that its metadata is that of the
   * active one.
   */
  expectCaughtUp(id: number): void {
    this.runUntil(
      () => this.parts(id).metadata.committedEndOffset === this.endOffset,
      `${id} has caught up`,
    );
    expect(this.image(id)).toEqual({ ...this.image(this.active), kind: "result" });
  }

  rowCount(table: string, id = this.active): number {
    return Number(this.database(id).all(`SELECT count(*) AS n FROM ${table}`)[0]?.n);
  }
}
