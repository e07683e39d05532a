/**
 * A phase between the faults and the outages, in which brokers crash in a healthy cluster. Nothing
 * else can delay a fencing here, or change the order of the fencings.
 */

import { pick } from "../pick.ts";
import { sleep } from "./platform/clock.ts";
import type { Broker } from "./users/broker.ts";
import type { Fleet } from "./users/fleet.ts";
import type { HttpWorld } from "./world.ts";

/** A few round trips: the report, the roll call and the commit. */
const REPORT_MS = 1500;
const RECOVERY_MS = 60_000;

interface Cast {
  readonly world: HttpWorld;
  readonly fleet: Fleet;
  readonly crashed: Broker;
  readonly other: Broker;
  readonly third: Broker;
}

const EPISODES = {
  /** Only a report can beat the session. The hold must not prolong it. */
  async "lone crash"({ world, fleet, crashed }: Cast) {
    const { sessionMs, supervisedIds } = world.plan;
    const isEarly =
      supervisedIds.includes(crashed.id) && fleet.responses.mustBelieveReport(crashed.id);
    const limitMs = REPORT_MS + (isEarly ? 0 : (sessionMs * 9) / 8);
    crashed.exit();
    if (!(await world.clock.until(() => isFenced(world, crashed), limitMs)))
      world.fail("crash-is-fenced", `${crashed.name} is unfenced ${limitMs} ms after its crash`);
  },
  /** The third broker has every message. */
  async "crash with power loss"({ world, crashed, other }: Cast) {
    other.losePower();
    crashed.exit();
    await world.clock.until(() => isFenced(world, other), RECOVERY_MS);
  },
  /**
   * Only the crashed broker has every message. It must be fenced last, so that it is the last known
   * leader when both return from their unclean shutdowns (KIP-966).
   */
  async "crash after power loss"({ world, crashed, other, third }: Cast) {
    third.stop();
    await world.clock.until(() => third.state === "down", RECOVERY_MS);
    await sleep(1500);
    other.losePower();
    await sleep(world.plan.sessionMs / 2);
    crashed.exit();
    await world.clock.until(() => isFenced(world, crashed), RECOVERY_MS);
  },
};

export const EPISODE_NAMES = Object.keys(EPISODES) as (keyof typeof EPISODES)[];

export async function runCrashes(world: HttpWorld, fleet: Fleet): Promise<void> {
  const { prng, clock } = world;
  const first = prng.below(fleet.brokers.length);
  const [crashed, other, third] = [...fleet.brokers.slice(first), ...fleet.brokers];
  const name = pick(prng, EPISODE_NAMES);
  world.log(`${name}, ${crashed!.name}`);
  world.coverage.count(name);
  for (const broker of fleet.brokers) broker.staysDown = true;
  await EPISODES[name]({ world, fleet, crashed: crashed!, other: other!, third: third! });
  for (const broker of fleet.brokers) broker.staysDown = false;
  if (!(await clock.until(() => fleet.brokers.every((one) => fleet.isInSync(one)), RECOVERY_MS)))
    world.fail("recovers", `the brokers are not in sync after a ${name}`);
}

function isFenced({ committed }: HttpWorld, { id }: Broker): boolean {
  return committed.view.broker(id)!.fenced;
}
