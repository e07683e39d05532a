/**
 * The min.insync.replicas that a partition's leader may apply. Unless the metadata has a value,
 * each broker uses its own properties file, which we cannot read. A stop check must not count on
 * Kafka's default of 1 then, because most production brokers have 2.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import type { Uuid } from "../../base/uuid.ts";
import { heldMinIsr, ownTopicConfigs } from "../configs/held-value.ts";
import { clusterMinIsr, MIN_INSYNC_REPLICAS, SAFE_MIN_ISR } from "../features/cluster-min-isr.ts";
import { ConfigResource, type MetadataView, type PartitionAt } from "../model/metadata-view.ts";
import { COMMANDS } from "../model/operator-commands.ts";
import { parseMinIsr } from "../partitions/min-isr.ts";
import { originalCount } from "../partitions/min-isr-hold.ts";

export const ASSUMED_MIN_ISR_NOTE = `Topics without ${MIN_INSYNC_REPLICAS} were checked against ${SAFE_MIN_ISR}, because the controllers cannot read the brokers' properties files. Set the real value with ${COMMANDS.setMinIsr("<n>")}.`;

/** The value for all brokers, from the metadata or the controller's properties; null if unknown. */
export function knownMinIsrDefault(view: MetadataView): string | null {
  return clusterMinIsr(view) ?? view.node.properties.get(MIN_INSYNC_REPLICAS) ?? null;
}

/** Caches the config of the last topic, for a pass over partitions topic by topic. */
export class LeaderMinIsr {
  readonly #view: MetadataView;
  readonly #default: string;
  readonly #byBroker = new SeededMap<number, number>();
  #last: {
    readonly topicId: Uuid;
    readonly own: string | undefined;
    readonly isHeld: boolean;
  } | null = null;

  constructor(view: MetadataView) {
    this.#view = view;
    this.#default = knownMinIsrDefault(view) ?? String(SAFE_MIN_ISR);
  }

  /**
   * The highest value among the replicas, any of which may lead, capped at their number. A hold
   * ends if a stop leaves a partition short of replicas, so it helps only those that it is for.
   */
  of({ topicId, partition }: PartitionAt): number {
    const { replicas } = partition;
    if (this.#last?.topicId !== topicId) {
      const name = this.#view.topicById(topicId)?.name ?? "";
      const own = ownTopicConfigs(this.#view, name).get(MIN_INSYNC_REPLICAS);
      this.#last = { topicId, own, isHeld: heldMinIsr(this.#view, name) !== null };
    }
    const { own, isHeld } = this.#last;
    const values =
      own === undefined ? replicas.map((id) => this.#ofBroker(id)) : [parseMinIsr(own)];
    return Math.min(Math.max(...values), isHeld ? originalCount(partition, true) : replicas.length);
  }

  #ofBroker(brokerId: number): number {
    let value = this.#byBroker.get(brokerId);
    if (value === undefined) {
      const configs = this.#view.configs(ConfigResource.BROKER, String(brokerId));
      value = parseMinIsr(configs.get(MIN_INSYNC_REPLICAS) ?? this.#default);
      this.#byBroker.set(brokerId, value);
    }
    return value;
  }
}
