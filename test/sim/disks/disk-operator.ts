/**
 * Keeps a topic whose partitions live long enough to lose disks, moves its replicas, and elects
 * leaders for offline partitions.
 */

import type { Prng } from "../../../src/base/prng.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { PartitionAt } from "../../../src/state/model/metadata-view.ts";
import { SERIAL_CONFIG } from "../invariant/clients/topics-as-requested.ts";
import { pick } from "../pick.ts";
import type { World } from "../world/world.ts";

const CLIENT_ID = 6500;
const PAUSE_MS = 500;
const TOPIC = "disks";
const PARTITIONS = 48;
/** The moves that one request starts. */
const MOVES = 6;
const UNCLEAN = 1;
const timeoutMs = 3000;

type OnReply = (reply: ApiReply | null) => void;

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
    const view = pick(prng, this.#world.brokers).image.view();
    const topic = view.topicByName(TOPIC);
    if (topic === null) {
      this.#create();
      return;
    }
    const all = [...view.partitions(topic.topicId)];
    const moved = all.filter(
      ({ partition }) => partition.leader >= 0 && partition.addingReplicas.length === 0,
    );
    if (moved.length > 0)
      this.#moveFromLeaders(Array.from({ length: MOVES }, () => pick(prng, moved)));
    const offline = all.filter(({ partition }) => partition.leader < 0);
    if (offline.length > 0) this.#resolve(pick(prng, offline));
  }

  /** The completion of such a move is also an election. */
  #moveFromLeaders(moved: readonly PartitionAt[]): void {
    const ids = this.#world.brokers.map(({ id }) => id);
    const partitions = [...new Set(moved)].map(({ partitionIndex, partition }) => {
      const remaining = partition.replicas.filter((id) => id !== partition.leader);
      const others = ids.filter((id) => !partition.replicas.includes(id));
      const replicas = others.length === 0 ? remaining : [pick(this.#prng, others), ...remaining];
      return { partitionIndex, replicas };
    });
    this.#write("alterPartitionReassignments", {
      topics: [{ name: TOPIC, partitions }],
      timeoutMs,
    });
  }

  #resolve({ partitionIndex, partition }: PartitionAt): void {
    const { brokers, checker } = this.#world;
    const { id } = pick(this.#prng, brokers);
    // Nobody accepts a loss in the other partitions, so they must keep their messages.
    const drawn = this.#prng.below(partitionIndex < PARTITIONS / 2 ? 6 : 3);
    if (drawn < 3) {
      const replicas = [[id, ...partition.replicas], [...partition.isr, ...partition.elr], null][
        drawn
      ];
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex, replicas }] }];
      this.#write("alterPartitionReassignments", { topics, timeoutMs });
      return;
    }
    const partitions = [{ topic: TOPIC, partitionIndex }];
    const election = { id: this.#world.nextSerial(), partitions };
    checker.uncleanElectionRequested(election);
    // After any other reply the election can still happen.
    const onReply = (reply: ApiReply | null) => {
      if (reply?.kind === "written" || reply?.kind === "leader-chosen")
        checker.uncleanElectionDone(election.id);
    };
    if (drawn < 5) {
      const topicPartitions = [{ topic: TOPIC, partitions: [partitionIndex] }];
      this.#write("electLeaders", { electionType: UNCLEAN, topicPartitions, timeoutMs }, onReply);
    } else {
      const choice = { leaderId: id, acceptsDataLoss: this.#prng.below(2) === 0, partitions };
      this.#send({ kind: "choose-leader", sender: null, choice }, onReply);
    }
  }

  #create(): void {
    const serial = this.#world.nextSerial();
    this.#world.checker.attempt(serial, PARTITIONS);
    const configs = [{ name: SERIAL_CONFIG, value: String(serial) }];
    const topic = { name: TOPIC, numPartitions: PARTITIONS, replicationFactor: 3, configs };
    this.#write("createTopics", { topics: [topic], timeoutMs });
  }

  #write(api: string, body: object, onReply?: OnReply): void {
    this.#send({ kind: "write", sender: null, api, body } as ApiRequest, onReply);
  }

  #send(request: ApiRequest, onReply: OnReply = () => {}): void {
    const { gateway, leader } = this.#world;
    gateway.call(CLIENT_ID, leader?.id ?? 1, request, onReply);
  }
}
