// Updates the controllers one at a time, so that a majority always runs.

import { setTimeout as wait } from "node:timers/promises";
import { QuorateError } from "../../src/client/http/quorate-error.ts";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { metricByController } from "../command/controllers.ts";

interface RollingUpdate {
  /** The controllers in the configuration. */
  readonly ids: readonly number[];
  /** Deploys one controller, which restarts now or later. */
  readonly update: (id: number) => Promise<void>;
  readonly print: (line: string) => void;
  /** The time for each controller to restart and catch up. */
  readonly timeoutMs: number;
}

const POLL_MS = 500;

/**
 * Updates failed controllers first, because the update may repair them, and the leader last. Throws without an active
 * controller, and when an updated controller does not catch up.
 */
export async function rollingUpdate(
  client: QuorateClient,
  { ids, update, print, timeoutMs }: RollingUpdate,
): Promise<void> {
  const { value: quorum } = await client.quorum.get();
  if (quorum.voters.length !== ids.length) {
    throw new Error(
      `CONTROLLER_COUNT is ${ids.length}, but the cluster has ${quorum.voters.length} controllers.`,
    );
  }
  const waitUntil = async (
    problem: string,
    isDone: (uptimes: Map<number, number>) => boolean,
  ): Promise<void> => {
    const deadlineMs = performance.now() + timeoutMs;
    while (!isDone(await healthyUptimesMs(client))) {
      if (performance.now() > deadlineMs)
        throw new Error(
          `${problem} after ${timeoutMs / 1000} s. No further controller was updated.`,
        );
      await wait(POLL_MS);
    }
  };
  const healthy = await healthyUptimesMs(client);
  const rank = (id: number): number => (id === quorum.leader_id ? 2 : Number(healthy.has(id)));
  for (const id of ids.toSorted((a, b) => rank(a) - rank(b))) {
    const needed = Math.min(Math.floor(ids.length / 2) + 1, ids.length - 1);
    await waitUntil(
      `No majority is caught up without controller ${id}`,
      (uptimes) => uptimes.size - Number(uptimes.has(id)) >= needed,
    );
    print(`Updating controller ${id}.`);
    const startedMs = performance.now();
    await update(id);
    await waitUntil(`Controller ${id} has not restarted and caught up`, (uptimes) => {
      return (uptimes.get(id) ?? Number.POSITIVE_INFINITY) < performance.now() - startedMs;
    });
    print(`Controller ${id} has restarted and caught up.`);
  }
}

/** By id, the uptime of each controller that has learned from the leader what was committed before this call. */
async function healthyUptimesMs(client: QuorateClient): Promise<Map<number, number>> {
  try {
    const { value: quorum } = await client.quorum.get();
    const { value: metrics } = await client.gateway.metrics();
    const committed = metricByController(metrics, "kafka_server_raft_metrics_high_watermark");
    const uptimes = [...metricByController(metrics, "quorate_controller_uptime_seconds")];
    const caughtUp = uptimes.filter(([id]) => (committed.get(id) ?? -1) >= quorum.high_watermark);
    return new Map(caughtUp.map(([id, seconds]) => [id, 1000 * seconds]));
  } catch (error) {
    if (error instanceof QuorateError) return new Map();
    throw error;
  }
}
