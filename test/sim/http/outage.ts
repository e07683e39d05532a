/**
 * The last phase of a run: the quorum has no leader for a while. Only the sessions still run, so
 * they cause all calls of the gateways, and nothing else can explain a fencing.
 */

import { pick } from "../pick.ts";
import { cut, leaderOf } from "./faults.ts";
import { sleep } from "./platform/clock.ts";
import type { Fleet } from "./users/fleet.ts";
import type { HttpWorld } from "./world.ts";

/** An ordinary failover is shorter, and may cause more calls. */
const GRACE_MS = 2000;
const CALLS_PER_SECOND = 4;
/** Longer than the session that a new leader grants. */
const AFTERMATH_MS = 10_000;

export async function runOutage(world: HttpWorld, fleet: Fleet): Promise<void> {
  const { deployment, prng, clock, committed } = world;
  for (const program of world.users) program.exit();
  // Their last requests continue in the gateways.
  await sleep(4000 + prng.below(2000));
  const heal = removeMajority(world);
  const other = pick(prng, fleet.brokers);
  pick(prng, [() => {}, () => other.stop(), () => fleet.crash(other, { losesPower: false })])();
  await sleep(GRACE_MS);
  const before = deployment.gatewayCalls;
  const durationMs = 15_000 + prng.below(5000);
  await sleep(durationMs);
  const rate = (1000 * (deployment.gatewayCalls - before)) / durationMs / fleet.brokers.length;
  const fact = `without a leader, each session causes ${rate.toFixed(1)} calls a second`;
  world.log(fact);
  if (rate > CALLS_PER_SECOND) world.fail("waiting-lowers-rate", fact);

  const { offset } = committed.view;
  heal();
  committed.listeners.push(() => {
    for (const { id, name } of fleet.brokers)
      if (id !== other.id && committed.view.broker(id)?.fenced)
        world.fail("session-survives-outage", `the new leader fences ${name}`);
  });
  if (!(await clock.until(() => committed.view.offset > offset, 60_000)))
    world.fail("recovers", "no leader is elected after the outage");
  await sleep(AFTERMATH_MS);
}

/** Returns the function that gives the quorum a majority again. */
function removeMajority(world: HttpWorld): () => void {
  const { controllers, gateways } = world.deployment;
  const leader = leaderOf(world);
  const follower = pick(
    world.prng,
    controllers.filter((one) => one !== leader),
  );
  const others = pick(world.prng, [controllers, [...controllers, ...gateways]]);
  leader.exit();
  // The former leader does not return.
  cut(world, leader, others);
  return cut(world, follower, others);
}
