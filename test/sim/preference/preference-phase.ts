/**
 * After the faults, the leadership must return to the best healthy voter. If that voter then fails
 * whenever it leads, the handovers must become rare.
 */

import type { ControllerHost } from "../world/controller-host.ts";
import type { World } from "../world/world.ts";
import { preferredIdsOf } from "./preference-plan.ts";

const RETURN_WITHIN_MS = 30_000;
/** After three handovers, the voter must be healthy for this long, and then twice as long. */
const FIRST_LONGER_WAIT_MS = 20_000;
const FAILING_MS = 85_000;
/** After 10, 20, 30 and 50 s. The next would follow after 90 s. */
const MAX_HANDOVERS = 4;
const DOWN_MS = 1000;

/** Runs until no healthy voter is better than the leader. */
export function awaitPreferredLeader(world: World): void {
  if (preferredIdsOf(world.plan).length === 0) return;
  const { scheduler } = world;
  const startMs = scheduler.nowMs;
  for (;;) {
    const { leader } = world;
    const better = world.hosts.find(
      (host) => isHealthyVoter(host) && rankOf(world, host) < rankOf(world, leader),
    );
    if (leader !== null && world.isWorkingLeader(leader.id) && better === undefined) break;
    const handovers = Math.max(...world.hosts.map(({ id }) => handoversTo(world, id)));
    const waitMs = handovers < 3 ? 0 : FIRST_LONGER_WAIT_MS * 2 ** (handovers - 3);
    if (scheduler.nowMs - startMs > RETURN_WITHIN_MS + waitMs || !scheduler.step()) {
      const fact = `${leader?.id} leads instead of ${better?.id}, after ${handovers} handovers`;
      world.stop("preferred-voter-leads", fact);
    }
  }
  if (scheduler.nowMs > startMs) world.coverage.count("preference: returns after the faults");
}

/** In some runs, crashes the most preferred voter each time that it has become the leader. */
export function runFailingVoter(world: World): void {
  const [id] = preferredIdsOf(world.plan);
  if (id === undefined || world.network.below(4) > 0) return;
  const { scheduler, hosts } = world;
  // The others must be able to elect a leader, and to keep it.
  if (hosts.length < 3 || !hosts.every(isHealthyVoter)) return;
  const before = handoversTo(world, id);
  const endMs = scheduler.nowMs + FAILING_MS;
  while (scheduler.nowMs < endMs && scheduler.step())
    if (world.isWorkingLeader(id))
      world.faults.inject({ kind: "crash", target: id, downMs: DOWN_MS });
  const handovers = handoversTo(world, id) - before;
  if (handovers > MAX_HANDOVERS)
    world.stop("handovers-are-rare", `${handovers} handovers while ${id} keeps failing`);
  world.coverage.count("preference: a voter keeps failing");
  awaitPreferredLeader(world);
}

function handoversTo({ coverage }: World, id: number): number {
  return coverage.counts[`preference: handover to ${id}`] ?? 0;
}

function rankOf({ plan }: World, host: ControllerHost | null): number {
  const ids = preferredIdsOf(plan);
  return host !== null && ids.includes(host.id) ? ids.indexOf(host.id) : ids.length;
}

function isHealthyVoter({ instance }: ControllerHost): boolean {
  const parts = instance?.node.parts;
  return parts?.replica.isVoter === true && parts.faults.current.length === 0;
}
