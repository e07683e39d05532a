/** The durations and the steps that the episodes share. */

import type { MetadataView, PartitionAt } from "../../../src/state/model/metadata-view.ts";
import type { Broker } from "../clients/broker.ts";
import type { World } from "../world/world.ts";

/** A session, the interval of its checks, and a margin. */
export const SESSION_END_MS = 11_000;
/** Some round trips of the slowest network, and the removal in the smallest steps. */
export const EARLY_MS = 3000;
/**
 * An election, a heartbeat of each other broker, and the removal. Below the session that the next
 * controller grants.
 */
export const FAILOVER_MS = 8000;

export function partitionsOf(world: World, { id }: Broker): PartitionAt[] {
  return [...viewOf(world).partitionsOfBroker(id)];
}

export function viewOf(world: World): MetadataView {
  return (
    world.leader?.instance?.node.parts?.metadata.view() ??
    world.stop("idle-is-stable", "there is no leader")
  );
}

/** A leader with a skewed clock hands over once a minute, also after the faults. */
export function epochOfLeader({ leader }: World): number | undefined {
  return leader?.disk.election?.leaderEpoch;
}

/** If the time ends while a leader with a skewed clock hands over, waits for its successor. */
export function pass(world: World, forMs: number): void {
  const { scheduler } = world;
  let isOver = false;
  let handoverEndMs = 0;
  scheduler.after(forMs, () => {
    isOver = true;
  });
  while (!isOver || (world.leader === null && scheduler.nowMs < handoverEndMs)) {
    const isSkewed = world.leader?.instance?.node.parts?.faults.has("clock-skewed") === true;
    scheduler.step();
    if (isSkewed && world.leader === null) handoverEndMs = scheduler.nowMs + EARLY_MS;
  }
}
