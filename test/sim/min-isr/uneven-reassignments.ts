/** Reassigns the partitions of the uneven topics, as Kafka's tool does. */

import type { PartitionState } from "../../../src/state/model/metadata-view.ts";
import type { AdminClient } from "../administration/admin-client.ts";
import type { Area } from "../administration/area.ts";
import { partitionsNamed, UNEVEN_TOPICS } from "./uneven-topics.ts";

export const REASSIGNMENT_KINDS = ["move", "raise", "lower", "replace", "cancel"] as const;
type Kind = (typeof REASSIGNMENT_KINDS)[number];

const MAX_REPLICAS = 3;

export class UnevenReassignments implements Area {
  readonly #admin: AdminClient;

  constructor(admin: AdminClient) {
    this.#admin = admin;
  }

  act(): void {
    const admin = this.#admin;
    const name = admin.pick(UNEVEN_TOPICS);
    const all = partitionsNamed(admin.pick(admin.world.brokers).image.view(), name);
    if (all.length === 0) return;
    // One request can start some copies of a topic, and end others.
    const chosen = admin.once(5) ? all : [admin.pick(all)];
    const kinds = chosen.map(({ partition }) => this.#drawKind(partition));
    const partitions = chosen.map(({ partitionIndex, partition }, i) => ({
      partitionIndex,
      replicas: this.#drawTarget(kinds[i]!, partition),
    }));
    const request = { topics: [{ name, partitions }], timeoutMs: 5000 };
    admin.ask("alterPartitionReassignments", request, {}, ({ responses }) => {
      for (const [i, { errorCode }] of (responses[0]?.partitions ?? []).entries())
        if (errorCode === 0) admin.world.coverage.count(`uneven topics: ${kinds[i]}`);
    });
  }

  #drawKind({ replicas, addingReplicas, removingReplicas }: PartitionState): Kind {
    const admin = this.#admin;
    if (addingReplicas.length + removingReplicas.length > 0)
      return admin.pick(["replace", "cancel"]);
    if (replicas.length === 1) return admin.pick(["move", "move", "raise"]);
    return admin.pick(["move", "lower", replicas.length < MAX_REPLICAS ? "raise" : "lower"]);
  }

  #drawTarget(kind: Kind, { replicas }: PartitionState): number[] | null {
    const { prng, world } = this.#admin;
    const all = world.brokers.map(({ id }) => id);
    prng.shuffle(all);
    const own = all.filter((id) => replicas.includes(id));
    const others = all.filter((id) => !replicas.includes(id));
    switch (kind) {
      case "move":
        return others.length === 0 ? own : [others[0]!, ...own.slice(1)];
      case "raise":
        return [...replicas, ...others].slice(0, replicas.length + 1 + prng.below(2));
      case "lower":
        return own.slice(0, 1 + prng.below(own.length - 1));
      case "replace":
        return all.slice(0, 1 + prng.below(2));
      case "cancel":
        return null;
    }
  }
}
