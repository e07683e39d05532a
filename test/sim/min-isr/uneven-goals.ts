/** The goals of operations that copy the partitions of the uneven topics. */

import type { Prng } from "../../../src/base/prng.ts";
import type { RequestedGoal } from "../../../src/controller/call-data/operations.ts";
import type { MetadataView } from "../../../src/state/model/metadata-view.ts";
import { pick } from "../pick.ts";
import { partitionsNamed, UNEVEN_TOPICS } from "./uneven-topics.ts";

/** Moves or replicates a whole topic, preferably one that has unreplicated partitions. */
export function drawUnevenGoal(prng: Prng, view: MetadataView): RequestedGoal {
  const unreplicated = UNEVEN_TOPICS.filter((name) =>
    partitionsNamed(view, name).some(({ partition }) => partition.replicas.length === 1),
  );
  const topic = pick(prng, unreplicated.length > 0 ? unreplicated : UNEVEN_TOPICS);
  const replicationFactor = pick(prng, [2, 3, 3]);
  if (prng.below(3) === 0) return { kind: "replication-factor", topic, replicationFactor };
  const keepsFactors = prng.below(3) === 0;
  const ids = view.brokers().map(({ brokerId }) => brokerId);
  const partitions = partitionsNamed(view, topic).map(({ partitionIndex, partition }) => {
    prng.shuffle(ids);
    const count = keepsFactors ? partition.replicas.length : replicationFactor;
    return { topic, partitionIndex, replicas: ids.slice(0, count) };
  });
  return { kind: "assignments", partitions };
}
