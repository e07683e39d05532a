/**
 * A phase after the faults, in a cluster with regions: the voter in the first region must get the
 * leadership back, also after a restart, and no user may notice that.
 */

import { leaderOf } from "./faults.ts";
import { BROKER_IDS, GUIDE_BROKER_ID } from "./plan.ts";
import { sleep } from "./platform/clock.ts";
import type { Answered, HttpWorld } from "./world.ts";

const PREFERRED_ID = 1;
const RETURN_WITHIN_MS = 30_000;
/** After three handovers, the voter must be healthy for this long, and then twice as long. */
const FIRST_LONGER_WAIT_MS = 20_000;
/** The failover is over by then, but the handover has not begun. */
const FAILOVER_MS = 8000;
/** Longer than the session that a new leader grants. */
const AFTERMATH_MS = 10_000;

export async function runHandover(world: HttpWorld): Promise<void> {
  const { plan, committed } = world;
  if (!plan.regions?.length) return;
  await awaitReturn(world, RETURN_WITHIN_MS);
  const host = leaderOf(world);
  world.log(`${host.name} restarts`);
  host.exit();
  host.isDown = true;
  await world.clock.until(() => committed.leaderId !== PREFERRED_ID, RETURN_WITHIN_MS);
  host.isDown = false;
  await sleep(FAILOVER_MS);

  const onResponse = ({ name, status }: Answered): void => {
    if (status >= 500) world.fail("handover-is-unnoticed", `${name} returns ${status}`);
  };
  world.responseListeners.push(onResponse);
  const unfencedIds = [...BROKER_IDS, GUIDE_BROKER_ID].filter((id) => !isFenced(world, id));
  await awaitReturn(world, RETURN_WITHIN_MS - FAILOVER_MS);
  world.coverage.count("handover after a restart");
  const fencedId = () => unfencedIds.find((id) => isFenced(world, id));
  // With rarer heartbeats, the session leaves no time for a retry.
  if (plan.heartbeatIntervalMs > plan.sessionMs / 3) await sleep(AFTERMATH_MS);
  else if (await world.clock.until(() => fencedId() !== undefined, AFTERMATH_MS))
    world.fail("handover-is-unnoticed", `broker ${fencedId()} is fenced`);
  world.responseListeners.splice(world.responseListeners.indexOf(onResponse), 1);
}

async function awaitReturn(world: HttpWorld, withinMs: number): Promise<void> {
  const { clock, committed, handovers } = world;
  const limitMs = withinMs + (handovers < 3 ? 0 : FIRST_LONGER_WAIT_MS * 2 ** (handovers - 3));
  if (!(await clock.until(() => committed.leaderId === PREFERRED_ID, limitMs)))
    world.fail("first-region-leads", `${committed.leaderId} still leads after ${limitMs} ms`);
}

function isFenced({ committed }: HttpWorld, id: number): boolean {
  return committed.view.broker(id)?.fenced === true;
}
