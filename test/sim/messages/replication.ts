/**
 * Kafka's replication of messages between simulated brokers (KIP-497, KIP-903, KIP-966). Each
 * broker acts on its own image of the metadata, which can be outdated. A follower fetches within
 * the event of its leader, so messages cost no events.
 */

import type {
  MetadataView,
  PartitionAt,
  PartitionState,
} from "../../../src/state/model/metadata-view.ts";
import type { Broker } from "../clients/broker.ts";
import { pick } from "../pick.ts";
import type { World } from "../world/world.ts";
import { partitionKey, UNKNOWN_DIRS } from "./broker-disks.ts";
import type { ReplicaLog } from "./replica-log.ts";

const TOPIC = 2;
const BROKER = 4;
const MIN_ISR = "min.insync.replicas";
const ALL = Number.MAX_SAFE_INTEGER;
/** How many messages a follower copies with one fetch, until the clients have ended. */
const COPIED = [0, 1, ALL];
/** The same for a follower that lags. */
const COPIED_SLOWLY = [...Array<number>(9).fill(0), 1, 1, ALL];

/** What a leader keeps in memory for one leader epoch. */
interface Leadership {
  readonly leaderEpoch: number;
  readonly log: ReplicaLog;
  /** The end of the log at the election. */
  readonly startOffset: number;
  /** The messages from `startOffset` up to this offset are acknowledged. */
  highWatermark: number;
  /** By follower: the end of its log, and its broker epoch, at its last fetch. */
  readonly fetches: Map<number, { readonly endOffset: number; readonly brokerEpoch: bigint }>;
}

export class Replication {
  readonly #world: World;
  readonly #broker: Broker;
  readonly #leaderships = new Map<string, Leadership>();
  /**
   * The controller may accept a proposed ISR until the partition epoch changes, so its members
   * count as in sync.
   */
  readonly #proposals = new Map<string, { partitionEpoch: number; members: readonly number[] }>();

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
   * As the leader of a partition: appends messages, lets the followers fetch, and acknowledges what
   * the whole ISR has, as for `acks=all`. Returns the broker epochs of the followers that may join
   * the ISR.
   */
  lead(view: MetadataView, at: PartitionAt): Map<number, bigint> {
    const { id, prng, disks } = this.#broker;
    const { replicas, directories, leaderEpoch } = at.partition;
    const caughtUp = new Map<number, bigint>();
    const assigned = directories[replicas.indexOf(id)]!;
    if (!UNKNOWN_DIRS.includes(assigned) && !disks.directories.includes(assigned)) return caughtUp;
    const key = partitionKey(at.topicId, at.partitionIndex);
    const leadership = this.#leadershipOf(key, leaderEpoch, disks.open(key, assigned));
    const { log, fetches } = leadership;
    if (!this.#world.areBrokersIdle && prng.below(2) === 0) log.append(leaderEpoch);
    for (const follower of this.#world.brokers) {
      if (follower.id === id || !replicas.includes(follower.id)) continue;
      const endOffset = follower.replication.#fetch(at, log);
      if (endOffset !== null) fetches.set(follower.id, { endOffset, brokerEpoch: follower.epoch });
    }
    this.#acknowledge(view, at, leadership);
    for (const [followerId, { endOffset, brokerEpoch }] of fetches)
      if (endOffset >= leadership.highWatermark) caughtUp.set(followerId, brokerEpoch);
    return caughtUp;
  }

  /** The leader is about to send this ISR to the controller. */
  propose({ topicId, partitionIndex, partition }: PartitionAt, isr: readonly number[]): void {
    const key = partitionKey(topicId, partitionIndex);
    const { partitionEpoch } = partition;
    const members = [...new Set([...this.#proposed(key, partitionEpoch), ...isr])];
    this.#proposals.set(key, { partitionEpoch, members });
  }

  #proposed(key: string, partitionEpoch: number): readonly number[] {
    const proposal = this.#proposals.get(key);
    return proposal?.partitionEpoch === partitionEpoch ? proposal.members : [];
  }

  #leadershipOf(key: string, leaderEpoch: number, log: ReplicaLog): Leadership {
    const known = this.#leaderships.get(key);
    if (known?.leaderEpoch === leaderEpoch && known.log === log) return known;
    const { endOffset } = log;
    const offsets = { startOffset: endOffset, highWatermark: endOffset };
    const leadership = { leaderEpoch, log, ...offsets, fetches: new Map() };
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

  #acknowledge(view: MetadataView, at: PartitionAt, leadership: Leadership): void {
    const { isr, replicas, partitionEpoch } = at.partition;
    const { log, fetches, highWatermark } = leadership;
    if (highWatermark === log.endOffset) return;
    if (isr.length < Math.min(minIsrOf(view, at.topicId), replicas.length)) return;
    const key = partitionKey(at.topicId, at.partitionIndex);
    const followers = [...isr, ...this.#proposed(key, partitionEpoch)].filter(
      (id) => id !== this.#broker.id,
    );
    const endOffset = Math.min(
      log.endOffset,
      ...followers.map((id) => fetches.get(id)?.endOffset ?? 0),
    );
    if (endOffset <= highWatermark) return;
    leadership.highWatermark = endOffset;
    this.#world.checker.messagesAcknowledged(key, log.messages.slice(highWatermark, endOffset));
  }
}

function minIsrOf(view: MetadataView, topicId: string): number {
  const ofTopic = view.configs(TOPIC, view.topicById(topicId)?.name ?? "").get(MIN_ISR);
  return Number(ofTopic ?? view.configs(BROKER, "").get(MIN_ISR) ?? 1);
}
