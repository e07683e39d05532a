// Updates the Workers of the controllers one at a time, so that a majority always runs.

import { setTimeout as wait } from "node:timers/promises";
import { QuorateError } from "../../client/http/quorate-error.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { bootstrapEndpointsOf } from "../../host/bridge/endpoints.ts";
import { homeOf } from "../../workers/bindings/placement.ts";
import { metricByController } from "../command/controllers.ts";

interface RollingUpdate {
  /** The first voters, as in the configuration. Each has a Worker, which later voters share (`homeOf`). */
  readonly ids: readonly number[];
  /** What updated controllers report as `quorate_controller_deployment_id`. */
  readonly deploymentId: number;
  /** Deploys one Worker, whose controllers restart now or later. */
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
  const firstIds = bootstrapEndpointsOf(quorum)
    .map(({ id }) => id)
    .sort((a, b) => a - b);
  if (firstIds.join() !== ids.join()) {
    throw new Error(
      `The deployment has the controllers ${ids.join(", ")}, but the cluster was created with ${firstIds.join(", ")}. Correct CONTROLLER_COUNT or CONTROLLER_IDS: they stay the same when the voters change.`,
    );
  }
  const workerOf = (id: number): number => homeOf({ CONTROLLER_IDS: ids.join() }, id);
  const votersIn = (workerId: number) => voterIds.filter((id) => workerOf(id) === workerId);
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
  const majority = Math.floor(voterIds.length / 2) + 1;
  const canRestart = (workerId: number, healthy: Map<number, number>): boolean => {
    const others = voterIds.filter((id) => workerOf(id) !== workerId);
    return others.filter((id) => healthy.has(id)).length >= Math.min(majority, others.length);
  };
  const last = workerOf(quorum.leader_id);
  const left = new Set([...ids.filter((id) => id !== last), last]);
  while (left.size > 0) {
    const workerId = await waitFor("Too few controllers are caught up", (healthy) =>
      [...left].find((one) => canRestart(one, healthy)),
    );
    const updated = votersIn(workerId);
    const names = updated.map((id) => `controller ${id}`).join(" and ");
    print(`Updating ${names || `the Worker of controller ${workerId}, which has no voter`}.`);
    if (updated.length > 1 && voterIds.length - updated.length < majority)
      print("Warning: these voters share a Worker, so changes pause while it restarts.");
    await update(workerId);
    for (const id of updated) {
      await waitFor(`Controller ${id} has not restarted and caught up`, (healthy) =>
        healthy.get(id) === deploymentId ? id : undefined,
      );
      print(`Controller ${id} has restarted and caught up.`);
    }
    left.delete(workerId);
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
