/**
 * Keeps a few topics that are unreplicated, or whose partitions have different numbers of replicas.
 * They have no min.insync.replicas of their own at first.
 */

import type { MetadataView, PartitionAt } from "../../../src/state/model/metadata-view.ts";
import type { AdminClient } from "../administration/admin-client.ts";
import type { Area } from "../administration/area.ts";
import { newestView } from "../clients/broker-views.ts";
import { SERIAL_CONFIG } from "../invariant/clients/topics-as-requested.ts";

export const UNEVEN_TOPICS = ["uneven-a", "uneven-b", "uneven-c", "uneven-d"];
/** Only its partition 0 is reassigned, to one replica. It thus stays uneven without a hold. */
const STEADY_TOPIC = "uneven-steady";
const MAX_FIRST_PARTITIONS = 6;
const MAX_PARTITIONS = 8;
const timeoutMs = 5000;

/** Empty if the topic does not exist. */
export function partitionsNamed(view: MetadataView, name: string): PartitionAt[] {
  const topic = view.topicByName(name);
  return topic === null ? [] : [...view.partitions(topic.topicId)];
}

export class UnevenTopics implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    const admin = this.#admin;
    const view = newestView(admin.world);
    const missing = [...UNEVEN_TOPICS, STEADY_TOPIC].filter(
      (name) => view.topicByName(name) === null,
    );
    const name = admin.pick(UNEVEN_TOPICS);
    const count = partitionsNamed(view, name).length + 1;
    const [first] = partitionsNamed(view, STEADY_TOPIC);
    if (missing.length > 0) this.#create(missing);
    else if (first !== undefined && first.partition.isr.length > 1) this.#lower(first);
    // Most moves add replicas, so a topic must start again to be unreplicated.
    else if (admin.once(6)) admin.ask("deleteTopics", { topics: [{ name }], timeoutMs });
    else if (admin.once(3) && count <= MAX_PARTITIONS)
      admin.ask("createPartitions", { topics: [{ name, count, assignments: null }], timeoutMs });
  }

  #lower({ partitionIndex, partition }: PartitionAt): void {
    const partitions = [{ partitionIndex, replicas: partition.isr.slice(0, 1) }];
    const topics = [{ name: STEADY_TOPIC, partitions }];
    this.#admin.ask("alterPartitionReassignments", { topics, timeoutMs });
  }

  /** Kafka creates only even topics. Reassignments and added partitions make them uneven. */
  #create(names: readonly string[]): void {
    const admin = this.#admin;
    const topics = names.map((name) => {
      const serial = admin.world.nextSerial();
      const isSteady = name === STEADY_TOPIC;
      const numPartitions = isSteady ? MAX_PARTITIONS : 1 + admin.prng.below(MAX_FIRST_PARTITIONS);
      const replicationFactor = admin.pick(isSteady ? [2, 2, 3] : [1, 1, 1, 2, 3]);
      admin.world.checker.attempt(serial, numPartitions);
      const configs = [{ name: SERIAL_CONFIG, value: String(serial) }];
      return { name, numPartitions, replicationFactor, configs };
    });
    admin.ask("createTopics", { topics, timeoutMs });
  }
}
