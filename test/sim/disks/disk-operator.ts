/** Keeps a topic whose partitions live long enough to lose disks, and reassigns and elects among its offline partitions. */

import type { Prng } from "../../../src/base/prng.ts";
import type { ApiRequest } from "../../../src/controller/call-table.ts";
import { SERIAL_CONFIG } from "../invariant/clients/topics-as-requested.ts";
import { pick } from "../pick.ts";
import type { World } from "../world/world.ts";

const CLIENT_ID = 6500;
const PAUSE_MS = 500;
const TOPIC = "disks";
const PARTITIONS = 48;
const UNCLEAN = 1;
const timeoutMs = 3000;

export class DiskOperator {
  readonly #world: World;
  readonly #prng: Prng;

  constructor(world: World, prng: Prng) {
    this.#world = world;
    this.#prng = prng;
  }

  start(): void {
    if (this.#world.plan.replacesDisks !== true) return;
    this.#world.lulls.after(this.#prng.below(2 * PAUSE_MS), () => {
      if (this.#world.isHealed) return;
      this.#act();
      this.start();
    });
  }

  #act(): void {
    const prng = this.#prng;
    const { brokers, checker } = this.#world;
    const view = pick(prng, brokers).image.view();
    const topic = view.topicByName(TOPIC);
    if (topic === null) {
      this.#create();
      return;
    }
    // The other partitions show whether the controller ends an outage by itself.
    const offline = [...view.partitions(topic.topicId)].filter(
      (at) => at.partition.leader < 0 && at.partitionIndex < PARTITIONS / 2,
    );
    if (offline.length === 0) return;
    const { partitionIndex, partition } = pick(prng, offline);
    const partitions = [{ topic: TOPIC, partitionIndex }];
    const { id } = pick(prng, brokers);
    const drawn = prng.below(4);
    if (drawn < 2) {
      const replicas = drawn === 0 ? [id, ...partition.replicas] : partition.isr;
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex, replicas }] }];
      this.#write("alterPartitionReassignments", { topics, timeoutMs });
    } else if (drawn === 2) {
      checker.uncleanElectionRequested({ id: this.#world.nextSerial(), partitions });
      const topicPartitions = [{ topic: TOPIC, partitions: [partitionIndex] }];
      this.#write("electLeaders", { electionType: UNCLEAN, topicPartitions, timeoutMs });
    } else {
      checker.uncleanElectionRequested({ id: this.#world.nextSerial(), partitions, leader: id });
      const choice = { leaderId: id, acceptsDataLoss: false, partitions };
      this.#send({ kind: "choose-leader", sender: null, choice });
    }
  }

  #create(): void {
    const serial = this.#world.nextSerial();
    this.#world.checker.attempt(serial, PARTITIONS);
    const configs = [{ name: SERIAL_CONFIG, value: String(serial) }];
    const topic = { name: TOPIC, numPartitions: PARTITIONS, replicationFactor: 3, configs };
    this.#write("createTopics", { topics: [topic], timeoutMs });
  }

  #write(api: string, body: object): void {
    this.#send({ kind: "write", sender: null, api, body } as ApiRequest);
  }

  #send(request: ApiRequest): void {
    const { gateway, leader } = this.#world;
    gateway.call(CLIENT_ID, leader?.id ?? 1, request, () => {});
  }
}
