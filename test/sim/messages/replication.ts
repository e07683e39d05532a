/**
 * Kafka's replication of messages between simulated brokers (KIP-497, KIP-903, KIP-966). Each
 * broker acts on its own image of the metadata, which can be outdated. A follower fetches within
 * the event of its leader, so messages cost no events.
 */

import type { MetadataRecord } from "../../../src/protocol/metadata-record.ts";
import type {
  MetadataView,
  PartitionAt,
  PartitionState,
} from "../../../src/state/model/metadata-view.ts";
import type { Broker } from "../clients/broker.ts";
import { pick } from "../pick.ts";
import type { World } from "../world/world.ts";
import { partitionKey, UNKNOWN_DIRS } from "./broker-disks.ts";
import { Leadership } from "./leadership.ts";
import type { ReplicaLog } from "./replica-log.ts";

const ALL = Number.MAX_SAFE_INTEGER;
/** How many messages a follower copies with one fetch, until the clients have ended. */
const COPIED = [0, 1, ALL];
/** The same for a follower that lags. */
const COPIED_SLOWLY = [...Array<number>(9).fill(0), 1, 1, ALL];

export class Replication {
  readonly #world: World;
  readonly #broker: Broker;
  readonly #leaderships = new Map<string, Leadership>();

  constructor(world: World, broker: Broker) {
    this.#world = world;
    this.#broker = broker;
  }

  /**
   * The metadata, if the broker runs and has read its own registration. A broker touches no replica
   * before that.
   */
  currentView(): MetadataView | null {
    const { id, epoch, image, isPaused } = this.#broker;
    if (epoch < 0n || isPaused) return null;
    const view = image.view();
    const registered = view.broker(id);
    return registered !== null && BigInt(registered.epoch) === epoch ? view : null;
  }

  /** Deletes the replicas that a reassignment has removed, and those of deleted topics. */
  deleteOthers(own: readonly PartitionAt[]): void {
    const { logs } = this.#broker.disks;
    const keys = new Set(own.map((at) => partitionKey(at.topicId, at.partitionIndex)));
    for (const key of logs.keys()) if (!keys.has(key)) logs.delete(key);
  }

  /**
   * As the leader of a partition: may append a message, lets the followers fetch, and acknowledges
   * messages as for `acks=all`. Returns the broker epochs of the followers that may join the ISR.
   */
  lead(view: MetadataView, at: PartitionAt, mustAppend = false): Map<number, bigint> {
    const { id, prng, disks } = this.#broker;
    const { replicas, directories } = at.partition;
    const assigned = directories[replicas.indexOf(id)]!;
    if (!UNKNOWN_DIRS.includes(assigned) && !disks.directories.includes(assigned)) return new Map();
    const key = partitionKey(at.topicId, at.partitionIndex);
    const leadership = this.#leadershipOf(key, at, disks.open(key, assigned));
    if (mustAppend || (!this.#world.areBrokersIdle && prng.below(2) === 0)) leadership.append();
    for (const follower of this.#world.brokers) {
      if (follower.id === id || !replicas.includes(follower.id)) continue;
      const endOffset = follower.replication.#fetch(at, leadership.log);
      if (endOffset !== null)
        leadership.onFetch(follower.id, { endOffset, brokerEpoch: follower.epoch });
    }
    this.#acknowledge(view, key, leadership);
    return leadership.caughtUp();
  }

  /** Appends one message to each of the wanted partitions that it leads. */
  produce(isWanted: (at: PartitionAt) => boolean): void {
    const { id } = this.#broker;
    const view = this.currentView();
    if (view === null) return;
    for (const at of view.partitionsOfBroker(id))
      if (at.partition.leader === id && isWanted(at)) this.lead(view, at, true);
  }

  /** The leader is about to send this ISR to the controller. */
  propose({ topicId, partitionIndex }: PartitionAt, isr: readonly number[]): void {
    this.#leaderships.get(partitionKey(topicId, partitionIndex))?.propose(isr);
  }

  /** The broker has applied a batch or a snapshot. Checks that it leaves no producer blocked. */
  onMetadata(records: readonly MetadataRecord[]): void {
    const { id, image } = this.#broker;
    for (const [key, known] of this.#leaderships) {
      const view = image.view();
      const partition = view.partition(known.at.topicId, known.at.partitionIndex);
      if (partition?.leader !== id) {
        this.#leaderships.delete(key);
        continue;
      }
      const leadership = this.#leadershipOf(key, { ...known.at, partition }, known.log);
      this.#acknowledge(view, key, leadership);
      leadership.excuseFailedDirectories(records);
      const followerId = leadership.takeAwaitedInVain(view);
      if (followerId === undefined) continue;
      const fact = `leader ${id} of partition ${key} still waits for broker ${followerId}, whose removal is complete at offset ${image.appliedOffset}`;
      this.#world.stop("producers-continue", fact);
    }
  }

  /** The process has ended. */
  forget(): void {
    this.#leaderships.clear();
  }

  #leadershipOf(key: string, at: PartitionAt, log: ReplicaLog): Leadership {
    const known = this.#leaderships.get(key);
    const isSame =
      known?.at.partition.leaderEpoch === at.partition.leaderEpoch && known.log === log;
    const leadership = isSame ? known : new Leadership(at, log, known);
    leadership.update(at);
    this.#leaderships.set(key, leadership);
    return leadership;
  }

  /** As a follower. Returns the end of its log; null if it does not follow in this leader epoch. */
  #fetch({ topicId, partitionIndex, partition }: PartitionAt, leader: ReplicaLog): number | null {
    const { id, prng, disks, failedDirs } = this.#broker;
    const own = this.currentView()?.partition(topicId, partitionIndex);
    if (own?.leaderEpoch !== partition.leaderEpoch) return null;
    const assigned = own.directories[own.replicas.indexOf(id)];
    if (assigned === undefined || failedDirs.includes(assigned)) return null;
    const key = partitionKey(topicId, partitionIndex);
    const log = disks.open(key, assigned);
    const messages = log.truncateTo(leader);
    if (messages.length > 0) this.#world.checker.messagesTruncated(key, id, messages);
    log.copyFrom(
      leader,
      this.#world.areBrokersIdle ? ALL : pick(prng, this.#lags(own) ? COPIED_SLOWLY : COPIED),
    );
    return log.endOffset;
  }

  /**
   * Changes of disks matter most while followers are outside the ISR. A broker with new disks
   * catches up quickly, so that it overtakes the others.
   */
  #lags({ isr }: PartitionState): boolean {
    const { id, disks } = this.#broker;
    return this.#world.plan.replacesDisks === true && !isr.includes(id) && !disks.isReplaced;
  }

  #acknowledge(view: MetadataView, key: string, leadership: Leadership): void {
    const messages = leadership.acknowledge(view);
    if (messages.length > 0) this.#world.checker.messagesAcknowledged(key, messages);
  }
}
