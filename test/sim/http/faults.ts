/** The faults that strike at a random time. Each function resolves when its fault has ended. */

import { pick } from "../pick.ts";
import { type Program, sleep } from "./platform/clock.ts";
import type { ObjectHost } from "./platform/object-host.ts";
import type { Broker } from "./users/broker.ts";
import type { Fleet } from "./users/fleet.ts";
import type { HttpWorld } from "./world.ts";

export interface Target {
  readonly world: HttpWorld;
  readonly fleet: Fleet;
  readonly broker: Broker;
}

export function leaderOf({ deployment, committed }: HttpWorld): ObjectHost {
  return deployment.controllers.find(({ id }) => id === committed.leaderId)!;
}

/** Cuts the links of a program to others. Returns the function that heals them. */
export function cut(
  world: HttpWorld,
  program: Program,
  others: readonly Program[],
  isSilent = world.prng.below(2) === 0,
): () => void {
  const links = { program, others, isSilent };
  const text = `${program.name} and ${others
    .filter((one) => one !== program)
    .map(({ name }) => name)
    .join(", ")}`;
  world.log(`cuts the links between ${text}`);
  world.network.cuts.add(links);
  return () => world.network.cuts.delete(links) && world.log(`heals the links between ${text}`);
}

/** The broker still reaches the other brokers. */
export function cutFromQuorum({ world, broker }: Target): () => void {
  const { gateways, controllers } = world.deployment;
  return cut(world, broker, [...gateways, ...controllers]);
}

export const RANDOM_FAULTS = {
  /** The leader loses the other voters, but not the gateways. */
  async "cut-leader"({ world }: Target) {
    const heal = cut(world, leaderOf(world), world.deployment.controllers);
    await sleep(1000 + world.prng.below(7000));
    heal();
  },
  async "crash-controller"({ world }: Target) {
    const host = pick(world.prng, [leaderOf(world), ...world.deployment.controllers]);
    world.log(`${host.name} crashes`);
    host.exit();
    host.isDown = true;
    await sleep(world.prng.below(5000));
    host.isDown = false;
  },
  async "crash-gateway"({ world }: Target) {
    pick(world.prng, world.deployment.gateways).exit();
  },
  "crash-broker": async ({ fleet, broker }: Target) => fleet.crash(broker, { losesPower: false }),
  "power-loss": async ({ fleet, broker }: Target) => fleet.crash(broker, { losesPower: true }),
  "stop-broker": async ({ broker }: Target) => broker.stop(),
  async "cut-broker"(target: Target) {
    const heal = cutFromQuorum(target);
    await sleep(5000 + target.world.prng.below(10_000));
    heal();
  },
  /** Long enough for its leaders to remove it from the ISR. */
  async "slow-follower"({ broker }: Target) {
    broker.isSlow = true;
    await sleep(12_000);
    broker.isSlow = false;
  },
  /** All users stop until the cluster has parked. */
  async lull({ world, fleet }: Target) {
    if (world.isLull) return;
    world.isLull = true;
    const isParked = () => world.deployment.controllers.every((host) => host.isParked);
    for (let seconds = 0; seconds < 25 && !isParked(); seconds++) {
      for (const broker of fleet.brokers) broker.stop();
      await sleep(1000);
    }
    if (isParked()) world.coverage.count("cluster parked");
    await sleep(world.prng.below(3000));
    world.isLull = false;
  },
};
