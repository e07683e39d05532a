/**
 * Many clients create topics on the active controller. The topics can be deleted again where the
 * size of the cluster matters.
 */

import { type Cluster, REPLICATION_FACTOR } from "../harness/side/cluster.ts";
import { duringOneLeadership } from "../harness/side/kafka-side.ts";
import { loadedTopics } from "./load/create-topics-wire.ts";
import type { LoadJob, LoadResult } from "./load/job.ts";
import type { Load } from "./load/load.ts";
import type { Plan } from "./plan.ts";

const WARM_UP_CLIENTS = 32;

interface TopicLoadResult extends LoadResult {
  /** The names of the created topics. */
  readonly topics: readonly string[];
}

export function createTopics(
  load: Load,
  cluster: Cluster,
  job: Pick<LoadJob, "clients" | "durationMs" | "prefix">,
): Promise<TopicLoadResult> {
  return duringOneLeadership(cluster.side, async ({ port }) => {
    const prefix = cluster.newPrefix(job.prefix);
    const rest = { wire: "create-topics", port, replicationFactor: REPLICATION_FACTOR } as const;
    const result = await load.run({ ...job, ...rest, prefix });
    return { ...result, topics: loadedTopics(prefix, result.requests) };
  });
}

/** New processes run uncompiled code on both sides; a long-running quorum does not. */
export function warmUp(
  cluster: Cluster,
  { load, plan }: { readonly load: Load; readonly plan: Plan },
): Promise<TopicLoadResult> {
  const job = { clients: WARM_UP_CLIENTS, durationMs: plan.warmUpMs, prefix: "warm" };
  return createTopics(load, cluster, job);
}

/** The same for measurements that depend on the number of partitions: it stays the same. */
export async function warmUpAndDelete(
  cluster: Cluster,
  measuring: { readonly load: Load; readonly plan: Plan },
): Promise<void> {
  const { topics } = await warmUp(cluster, measuring);
  await cluster.deleteTopics(topics);
}
