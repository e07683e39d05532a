/**
 * The faults that wait for a request or a state, because chance alone would rarely hit the moments
 * at which they matter. Other faults continue meanwhile, so each wait has a limit.
 */

import { pick } from "../pick.ts";
import { cut, cutFromQuorum, leaderOf, type Target } from "./faults.ts";
import { sleep } from "./platform/clock.ts";
import { type Fate, MAX_LATE_MS, type Message } from "./platform/network.ts";
import type { HttpWorld } from "./world.ts";

const WAIT_MS = 12_000;
const CREATE_TOKEN = "POST /access-tokens";

/** The fate of a message that never arrives. */
function lost(): Fate {
  return { heldUntil: new Promise(() => {}) };
}

/** Gives the next matching message a fate. Resolves when that has happened; false without one. */
async function trap(world: HttpWorld, matches: (message: Message) => boolean, fate: Fate) {
  const { traps } = world.network;
  const spring = (message: Message) => {
    if (!matches(message)) return null;
    world.log(`${fate === "reply-lost" ? "loses the reply to" : "is late with"} ${message.name}`);
    traps.delete(spring);
    return fate;
  };
  traps.add(spring);
  await world.clock.until(() => !traps.has(spring), WAIT_MS);
  return !traps.delete(spring);
}

/** Holds the next matching message until `meanwhile` has ended. */
async function hold(
  world: HttpWorld,
  matches: (message: Message) => boolean,
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  const { promise: heldUntil, resolve: release } = Promise.withResolvers<void>();
  if (await trap(world, matches, { heldUntil })) await meanwhile();
  release();
}

function registrationOf({ world, broker }: Target) {
  return world.committed.view.broker(broker.id)!;
}

async function shutDown({ world, broker }: Target): Promise<void> {
  broker.stop();
  await world.clock.until(() => broker.state === "down", WAIT_MS);
}

/** In half of the cases, the next leader gets the late request, and knows only the log. */
async function maybeFailOver(world: HttpWorld): Promise<void> {
  if (world.prng.below(2) === 0) return;
  leaderOf(world).exit();
  await sleep(1000);
}

export const AIMED_FAULTS = {
  /**
   * The leader misses the restart of a broker or the creation of a token, and all other changes
   * from then on. It returns to the gateways when one of them has to repeat a call.
   */
  async "replaced-leader"(target: Target) {
    const { world, fleet } = target;
    const { controllers, gateways } = world.deployment;
    await shutDown(target);
    const api = pick(world.prng, ["alterPartition", "brokerHeartbeat", "authenticate"]);
    // The old leader can wrongly refuse only a token that is created after the cut. When a creation
    // is lost, the administrator's next request is another one.
    if (api === "authenticate") await trap(world, ({ name }) => name === CREATE_TOKEN, lost());
    const leader = leaderOf(world);
    const healVoters = cut(world, leader, controllers, false);
    const healClients = cut(world, leader, [...gateways, ...fleet.brokers], false);
    await trap(world, ({ name, to }) => name === api && to === leaderOf(world), "reply-lost");
    healClients();
    await sleep(3000);
    healVoters();
  },
  /** A heartbeat arrives after the shutdown of its broker. */
  async "late-heartbeat"(target: Target) {
    const { world, broker } = target;
    await hold(
      world,
      ({ name }) => name === `POST /brokers/${broker.id}/heartbeats`,
      async () => {
        await shutDown(target);
        await maybeFailOver(world);
      },
    );
  },
  /** A process crashes, and its registration arrives after that of the next one. */
  async "late-registration"(target: Target) {
    const { world, fleet, broker } = target;
    await shutDown(target);
    await hold(
      world,
      ({ name, from }) => name === "POST /brokers" && from === broker,
      async () => {
        const { epoch } = registrationOf(target);
        fleet.crash(broker, { losesPower: false });
        await world.clock.until(() => registrationOf(target).epoch > epoch, WAIT_MS);
        if (world.prng.below(2) === 0) return;
        // The successor also loses its session.
        await sleep(1000);
        const heal = cutFromQuorum(target);
        await sleep(WAIT_MS);
        heal();
      },
    );
  },
  /**
   * A proposal is repeated while its follower is fenced, and arrives when that is unfenced again.
   */
  async "late-expansion"(target: Target) {
    const { world } = target;
    const { clock, network } = world;
    const isProposal = ({ name }: Message) => name.endsWith("isr-changes");
    await shutDown(target);
    await hold(world, isProposal, async () => {
      const drop = (one: Message) => (isProposal(one) ? lost() : null);
      const heal = cutFromQuorum(target);
      network.traps.add(drop);
      await clock.until(() => registrationOf(target).fenced, WAIT_MS);
      network.traps.delete(drop);
      await sleep(2500);
      heal();
      await clock.until(() => !registrationOf(target).fenced, WAIT_MS);
    });
  },
  /** The last member of the ISRs loses its unflushed messages, and returns first (KIP-966). */
  async "last-replica-power-loss"({ world, fleet, broker }: Target) {
    const others = fleet.brokers
      .filter((one) => one !== broker)
      .map((one) => ({ world, fleet, broker: one }));
    const heals = others.map(cutFromQuorum);
    await world.clock.until(() => others.every((one) => registrationOf(one).fenced), WAIT_MS);
    fleet.crash(broker, { losesPower: true });
    await world.clock.until(() => broker.state === "serving", WAIT_MS);
    for (const heal of heals) heal();
  },
  /** A running broker is reported, in half of the cases while it cannot object. */
  async "wrong-report"(target: Target) {
    const { world, fleet, broker } = target;
    const heal = world.prng.below(2) === 0 ? cutFromQuorum(target) : null;
    await world.clock.until(broker.report(), WAIT_MS);
    const other = pick(world.prng, fleet.brokers);
    if (other !== broker && world.prng.below(2) === 0) fleet.crash(other, { losesPower: true });
    await sleep(world.prng.below(4000));
    heal?.();
  },
  /** A crash report arrives when the next process is serving, but cannot object. */
  async "late-report"(target: Target) {
    const { world, fleet, broker } = target;
    let heal = () => {};
    const held = hold(
      world,
      ({ name }) => name === `POST /brokers/${broker.id}/crash-reports`,
      async () => {
        await world.clock.until(() => broker.state === "serving", WAIT_MS);
        heal = cutFromQuorum(target);
      },
    );
    fleet.crash(broker, { losesPower: false });
    await held;
    await sleep(1000);
    heal();
  },
  /** The change of an administrator arrives after its repetition and the next changes. */
  async "late-change"({ world }: Target) {
    const names = pick(world.prng, [
      /^(create|delete)Topics|^(POST|DELETE) \/topics/,
      /^change-policy|^(PUT|DELETE) \/policies/,
      /^change-token/,
      /^brokerRegistration/,
    ]);
    const matches = ({ name }: Message) => names.test(name) && world.prng.below(2) === 0;
    await hold(world, matches, () => sleep(world.prng.below(MAX_LATE_MS)));
  },
};
