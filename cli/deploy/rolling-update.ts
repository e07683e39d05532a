// Updates the controllers one at a time, so that a majority always runs.

import { setTimeout as wait } from "node:timers/promises";
import { QuorateError } from "../../src/client/http/quorate-error.ts";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { metricByController } from "../command/controllers.ts";

interface RollingUpdate {
  /** The controllers in the configuration. */
  readonly ids: readonly number[];
  /** What updated controllers report as `quorate_controller_deployment_id`. */
  readonly deploymentId: number;
  /** Deploys one controller, which restarts now or later. */
  readonly update: (id: number) => Promise<void>;
  readonly print: (line: string) => void;
  /** The time for each controller to restart and catch up. */
  readonly timeoutMs: number;
}

const POLL_MS = 500;

/**
 * Updates a controller only while a majority of others is caught up, and the leader last. Throws without an active
 * controller, and when an updated controller does not catch up.
 */
export async function rollingUpdate(
  client: QuorateClient,
  { ids, deploymentId, update, print, timeoutMs }: RollingUpdate,
): Promise<void> {
  const { value: quorum } = await client.quorum.get();
  const voterIds = quorum.voters.map(({ replica_id: id }) => id).sort((a, b) => a - b);
  if (voterIds.join() !== ids.join()) {
    throw new Error(
      `The deployment has the controllers ${ids.join(", ")}, but the cluster has ${voterIds.join(", ")}. Correct CONTROLLER_COUNT or CONTROLLER_IDS.`,
    );
  }
  const waitFor = async (
    problem: string,
    find: (healthy: Map<number, number>) => number | undefined,
  ): Promise<number> => {
    for (const deadlineMs = performance.now() + timeoutMs; ; await wait(POLL_MS)) {
      const found = find(await healthyControllers(client));
      if (found !== undefined) return found;
      if (performance.now() > deadlineMs)
        throw new Error(
          `${problem} after ${timeoutMs / 1000} s. No further controller was updated.`,
        );
    }
  };
  const needed = Math.min(Math.floor(ids.length / 2) + 1, ids.length - 1);
  const left = new Set([...ids.filter((id) => id !== quorum.leader_id), quorum.leader_id]);
  while (left.size > 0) {
    const id = await waitFor("Too few controllers are caught up", (healthy) =>
      [...left].find((one) => healthy.size - Number(healthy.has(one)) >= needed),
    );
    print(`Updating controller ${id}.`);
    await update(id);
    await waitFor(`Controller ${id} has not restarted and caught up`, (healthy) =>
      healthy.get(id) === deploymentId ? id : undefined,
    );
    print(`Controller ${id} has restarted and caught up.`);
    left.delete(id);
  }
}

/** By id, the deployment of each controller that has its state and knows what was committed before this call. */
async function healthyControllers(client: QuorateClient): Promise<Map<number, number>> {
  try {
    const { value: quorum } = await client.quorum.get();
    const { value: metrics } = await client.gateway.metrics();
    const committed = metricByController(metrics, "kafka_server_raft_metrics_high_watermark");
    const rebuilding = metricByController(metrics, "quorate_state_rebuilding");
    const deployments = [...metricByController(metrics, "quorate_controller_deployment_id")];
    return new Map(
      deployments.filter(
        ([id]) => (committed.get(id) ?? -1) >= quorum.high_watermark && rebuilding.get(id) !== 1,
      ),
    );
  } catch (error) {
    if (error instanceof QuorateError) return new Map();
    throw error;
  }
}
