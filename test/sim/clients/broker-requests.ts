/**
 * Requests of a broker besides registration and heartbeats, at random times: AlterPartition, AllocateProducerIds,
 * AssignReplicasToDirs.
 */

import type { PartitionAt } from "../../../src/state/model/metadata-view.ts";
import type { World } from "../world/world.ts";
import type { Broker } from "./broker.ts";

const PAUSE_MS = 400;
/** Maximum number of partitions in an AlterPartition request. */
const MAX_PARTITIONS = 4;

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

  #next(incarnation: number): void {
    const { prng } = this.#broker;
    this.#broker.later(incarnation, 50 + prng.below(2 * PAUSE_MS), () => {
      const isAsked = !this.#world.isOver || this.#world.expandsIsrs;
      if (isAsked && this.#broker.epoch >= 0n) this.#act();
      this.#next(incarnation);
    });
  }

  #act(): void {
    const { prng } = this.#broker;
    const drawn = prng.below(20);
    if (drawn < 12 || this.#world.isOver) this.#alterPartitions();
    else if (drawn < 15) this.#allocateProducerIds();
    else if (drawn < 19) this.#assignDirs();
    else if (!this.#world.isHealed && prng.below(4) === 0) {
      const [, second] = this.#broker.logDirs;
      if (second !== undefined) this.failedDirs = [second];
    }
  }

  /** Some of the partitions that it leads according to its image. */
  #led(): PartitionAt[] {
    const { image, id, prng } = this.#broker;
    const led: PartitionAt[] = [];
    for (const at of image.view().partitionsOfBroker(id)) {
      const { leader, isr, replicas } = at.partition;
      if (leader === id && (!this.#world.isOver || isr.length < replicas.length)) led.push(at);
    }
    prng.shuffle(led);
    return this.#world.plan.replacesDisks ? led : led.slice(0, MAX_PARTITIONS);
  }

  #alterPartitions(): void {
    const { id, epoch, prng, image } = this.#broker;
    const led = this.#led();
    if (led.length === 0) return;
    const view = image.view();
    // Some requests are invalid.
    const invalidKind = prng.below(30);
    // The loss of a disk matters most when the leader is alone in the ISR.
    const shrinks = this.#world.plan.replacesDisks ? 1 : 0;
    const topics = led.map(({ topicId, partitionIndex, partition }) => {
      const isr = partition.replicas.filter(
        (replica) =>
          (replica === id && invalidKind !== 0) ||
          (this.#world.isHealed ? view.broker(replica)?.fenced === false : prng.below(3) > shrinks),
      );
      return {
        topicId,
        partitions: [
          {
            partitionIndex: invalidKind === 1 ? partitionIndex + 1000 : partitionIndex,
            leaderEpoch: partition.leaderEpoch,
            partitionEpoch: partition.partitionEpoch,
            leaderRecoveryState: 0,
            newIsrWithEpochs: isr.map((brokerId) => ({
              brokerId,
              brokerEpoch: BigInt(view.broker(brokerId)?.epoch ?? -1),
            })),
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

  /** Like a stock broker, creates the replicas that are in none of its directories. False if there are none. */
  #assignHomeless(own: readonly PartitionAt[]): boolean {
    const { id, epoch, logDirs } = this.#broker;
    const topics = own.flatMap(({ topicId, partitionIndex, partition }) => {
      const directory = partition.directories[partition.replicas.indexOf(id)];
      const isHomeless = directory !== undefined && !logDirs.includes(directory);
      return isHomeless ? { topicId, partitions: [{ partitionIndex }] } : [];
    });
    if (topics.length === 0) return false;
    const directories = [{ id: logDirs[0] ?? "", topics }];
    const request = { brokerId: id, brokerEpoch: epoch, directories };
    this.#broker.call("assignReplicasToDirs", request, () => {});
    return true;
  }

  #assignDirs(): void {
    const { id, epoch, prng, image, logDirs } = this.#broker;
    const view = image.view();
    const own: PartitionAt[] = [];
    for (const at of view.partitionsOfBroker(id)) own.push(at);
    if (this.#world.plan.replacesDisks && this.#assignHomeless(own)) return;
    const [at] = own.splice(prng.below(Math.max(1, own.length)), 1);
    if (at === undefined) return;
    const dir = logDirs[prng.below(logDirs.length)] ?? "";
    const [{ topicId: anyTopic } = at] = view.topics("", 1);
    const topicId = prng.below(8) === 0 ? anyTopic : at.topicId;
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
