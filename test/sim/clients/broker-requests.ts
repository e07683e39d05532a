/**
 * Requests of a broker besides registration and heartbeats, at random times: AlterPartition,
 * AllocateProducerIds, AssignReplicasToDirs.
 */

import type { MetadataView, PartitionAt } from "../../../src/state/model/metadata-view.ts";
import { partitionKey } from "../messages/broker-disks.ts";
import { pick } from "../pick.ts";
import type { World } from "../world/world.ts";
import type { Broker } from "./broker.ts";

const PAUSE_MS = 400;
/** Maximum number of partitions in an AlterPartition request. */
const MAX_PARTITIONS = 4;

interface Member {
  readonly brokerId: number;
  readonly brokerEpoch: bigint;
}

interface Proposal {
  readonly at: PartitionAt;
  readonly members: readonly Member[];
}

export class BrokerRequests {
  readonly #world: World;
  readonly #broker: Broker;
  /** Log directories that the broker reports as offline; never all of them. */
  failedDirs: readonly string[] = [];

  constructor(world: World, broker: Broker) {
    this.#world = world;
    this.#broker = broker;
  }

  start(incarnation: number): void {
    this.failedDirs = [];
    this.#next(incarnation);
  }

  reportDirectories(): void {
    this.#reportDirectories(this.#own(this.#broker.image.view()));
  }

  /** Asks to be the only member of the ISRs of all partitions that it leads. */
  shrinkIsrs(): void {
    const { id, epoch, image } = this.#broker;
    const led = this.#own(image.view()).filter(({ partition }) => partition.leader === id);
    this.#propose(led.map((at) => ({ at, members: [{ brokerId: id, brokerEpoch: epoch }] })));
  }

  #next(incarnation: number): void {
    const { prng } = this.#broker;
    this.#broker.later(incarnation, 50 + prng.below(2 * PAUSE_MS), () => {
      const isAsked = !this.#world.areBrokersIdle || this.#world.expandsIsrs;
      if (isAsked && this.#broker.epoch >= 0n) this.#act();
      else if (isAsked && this.#broker.disks.hasLostOne) this.#reportBeforeRegistration();
      this.#next(incarnation);
    });
  }

  #act(): void {
    const { prng } = this.#broker;
    const drawn = prng.below(20);
    // The loss of a disk is noticed only if its replicas were reported, which a stock broker does
    // within a second.
    if (this.#world.plan.replacesDisks && !this.#world.areBrokersIdle && prng.below(3) === 0)
      this.#assignDirs();
    else if (drawn < 12 || this.#world.areBrokersIdle) this.#alterPartitions();
    else if (drawn < 15) this.#allocateProducerIds();
    else if (drawn < 19) this.#assignDirs();
    // A failed directory lasts until the next restart, and no copy to its broker starts meanwhile.
    else if (!this.#world.isHealed && prng.below(this.#world.plan.unevenTopics ? 32 : 4) === 0) {
      const [, second] = this.#broker.disks.directories;
      if (second !== undefined) this.failedDirs = [second];
    }
  }

  /** The partitions of which it has a replica, according to its image. */
  #own(view: MetadataView): PartitionAt[] {
    const { id } = this.#broker;
    return [...view.partitionsOfBroker(id)].filter(({ partition }) =>
      partition.replicas.includes(id),
    );
  }

  /** Replicates all partitions that it leads, and returns new ISRs for some of them. */
  #lead(view: MetadataView): Proposal[] {
    const { id, prng, replication } = this.#broker;
    const { areBrokersIdle, plan } = this.#world;
    const isServing = replication.currentView() !== null;
    const proposals: Proposal[] = [];
    for (const at of this.#own(view)) {
      const { leader, isr, replicas } = at.partition;
      if (leader !== id) continue;
      const caughtUp = isServing ? replication.lead(view, at) : new Map<number, bigint>();
      if (!areBrokersIdle || isr.length < replicas.length)
        proposals.push({ at, members: this.#drawIsr(view, at, caughtUp) });
    }
    prng.shuffle(proposals);
    return plan.replacesDisks || plan.unevenTopics ? proposals : proposals.slice(0, MAX_PARTITIONS);
  }

  /** A leader may remove any follower from the ISR, and add one that has caught up. */
  #drawIsr(
    view: MetadataView,
    { partition }: PartitionAt,
    caughtUp: ReadonlyMap<number, bigint>,
  ): Member[] {
    const { id } = this.#broker;
    return partition.replicas.flatMap((brokerId) => {
      const broker = view.broker(brokerId);
      const epoch = BigInt(broker?.epoch ?? -1);
      const brokerEpoch = partition.isr.includes(brokerId) ? epoch : caughtUp.get(brokerId);
      if (brokerEpoch === undefined) return [];
      const isWanted =
        this.#world.isHealed && !this.#world.producesAgain
          ? broker?.fenced === false && brokerEpoch === epoch
          : this.#drawsIntoIsr(partition.isr.includes(brokerId));
      return brokerId === id || isWanted ? { brokerId, brokerEpoch } : [];
    });
  }

  #drawsIntoIsr(isMember: boolean): boolean {
    const { prng } = this.#broker;
    const { replacesDisks, unevenTopics } = this.#world.plan;
    // The loss of a disk matters most when the leader is alone in the ISR.
    if (replacesDisks) return prng.below(3) > 1;
    // A topic is held only while a copy lasts, and none of its partitions is short.
    if (unevenTopics) return isMember ? prng.below(12) > 0 : prng.below(2) > 0;
    return prng.below(3) > 0;
  }

  #alterPartitions(): void {
    const proposals = this.#lead(this.#broker.image.view());
    if (proposals.length > 0) this.#propose(proposals, this.#broker.prng.below(30));
  }

  /** The request is invalid if `invalidKind` is 0 or 1. */
  #propose(proposals: readonly Proposal[], invalidKind = -1): void {
    const { id, epoch, replication } = this.#broker;
    const topics = proposals.map(({ at, members }) => {
      const { topicId, partitionIndex, partition } = at;
      replication.propose(
        at,
        members.map(({ brokerId }) => brokerId),
      );
      return {
        topicId,
        partitions: [
          {
            partitionIndex: invalidKind === 1 ? partitionIndex + 1000 : partitionIndex,
            leaderEpoch: partition.leaderEpoch,
            partitionEpoch: partition.partitionEpoch,
            leaderRecoveryState: 0,
            newIsrWithEpochs: members.filter(
              ({ brokerId }) => brokerId !== id || invalidKind !== 0,
            ),
          },
        ],
      };
    });
    this.#broker.call(
      "alterPartition",
      { brokerId: id, brokerEpoch: epoch, topics },
      (response) => {
        for (const topic of response?.topics ?? []) {
          for (const { errorCode } of topic.partitions) {
            this.#world.countResponse("alterPartition", errorCode);
          }
        }
      },
    );
  }

  #allocateProducerIds(): void {
    const { id, epoch } = this.#broker;
    this.#broker.call("allocateProducerIds", { brokerId: id, brokerEpoch: epoch }, (response) => {
      if (response?.errorCode !== 0) return;
      this.#world.checker.producerIdsAllocated(
        response.producerIdStart,
        response.producerIdLen,
        id,
      );
    });
  }

  /**
   * Like a stock broker, creates its replicas and reports those that are not in their assigned
   * directories. False if there are none.
   */
  #reportDirectories(own: readonly PartitionAt[], epoch = this.#broker.epoch): boolean {
    const { id, disks } = this.#broker;
    const directories = own.flatMap(({ topicId, partitionIndex, partition }) => {
      const assigned = partition.directories[partition.replicas.indexOf(id)]!;
      const { directory } = disks.open(partitionKey(topicId, partitionIndex), assigned);
      const topics = [{ topicId, partitions: [{ partitionIndex }] }];
      return directory === assigned ? [] : { id: directory, topics };
    });
    if (directories.length === 0) return false;
    const request = { brokerId: id, brokerEpoch: epoch, directories };
    this.#broker.call("assignReplicasToDirs", request, () => {});
    return true;
  }

  /** A stock broker does not wait for its registration. It uses the epoch in its metadata. */
  #reportBeforeRegistration(): void {
    const view = this.#broker.image.view();
    const predecessor = view.broker(this.#broker.id);
    if (predecessor !== null) this.#reportDirectories(this.#own(view), BigInt(predecessor.epoch));
  }

  /** Brings its disks up to date with the metadata, or moves one replica to a random directory. */
  #assignDirs(): void {
    const { id, epoch, prng, disks, replication } = this.#broker;
    const view = replication.currentView();
    if (view === null) return;
    const own = this.#own(view);
    replication.deleteOthers(own);
    if (own.length === 0 || (this.#world.plan.replacesDisks && this.#reportDirectories(own)))
      return;
    const at = pick(prng, own);
    const dir = pick(prng, disks.directories);
    const [{ topicId: anyTopic } = at] = view.topics("", 1);
    const topicId = prng.below(8) === 0 ? anyTopic : at.topicId;
    const moved = disks.logs.get(partitionKey(topicId, at.partitionIndex));
    if (moved !== undefined) moved.directory = dir;
    const partitions = [{ partitionIndex: at.partitionIndex }];
    const directories = [{ id: dir, topics: [{ topicId, partitions }] }];
    this.#broker.call(
      "assignReplicasToDirs",
      { brokerId: id, brokerEpoch: epoch, directories },
      (response) => {
        const code = response?.directories[0]?.topics[0]?.partitions[0]?.errorCode;
        if (code !== undefined) this.#world.countResponse("assignReplicasToDirs", code);
      },
    );
  }
}
