/**
 * After the faults of the controllers, brokers fail in ways whose outcome is known. Each episode
 * checks rules of the failure detector.
 */

import { ROUTINE_MS } from "../../../src/state/brokers/listener-history.ts";
import type { PartitionAt } from "../../../src/state/model/metadata-view.ts";
import { type Broker, PORTS } from "../clients/broker.ts";
import { awaitPreferredLeader } from "../preference/preference-phase.ts";
import type { World } from "../world/world.ts";
import {
  EARLY_MS,
  epochOfLeader,
  FAILOVER_MS,
  partitionsOf,
  pass,
  SESSION_END_MS,
  viewOf,
} from "./episode-steps.ts";
import { HOLD_MS } from "./fencing-plan.ts";
import {
  crashLastInSync,
  crashLastInSyncAndController,
  createTopics,
  failDirectory,
  freezeOne,
  losePowerBeforeLink,
  produceOnce,
  unregisterFrozen,
} from "./message-episodes.ts";

const PROXY_DOWN_MS = 1500;
const OWN_PORTS = [PORTS.clients, PORTS.replication];

const EPISODES_PER_RUN = 3;
export const EPISODES = [
  restartProxy,
  crashOne,
  crashOne,
  cutAllLinks,
  losePower,
  losePower,
  rejectFromStart,
  rejectLater,
  rejectBriefly,
  refuseOneListener,
  refuseOneAndDropOne,
  restartSidecarTwice,
  crashBesideSilent,
  crashBesideRestarted,
  crashTwo,
  crashWithController,
  crashLastInSync,
  crashLastInSyncAndController,
  losePowerBeforeLink,
  freezeOne,
  unregisterFrozen,
  failDirectory,
];

export function runFencing(world: World): void {
  if (world.plan.checksListeners !== true) return;
  const { fencingEpisode: only } = world.plan;
  const anyOf = <T>(items: readonly T[]): T => items[world.network.below(items.length)]!;
  const episodes = EPISODES.filter(({ name }) => only === undefined || name === only);
  createTopics(world);
  for (let i = 0; i < (only === undefined ? EPISODES_PER_RUN : 1); i++) {
    // A handover in the middle of an episode would renew the sessions.
    awaitPreferredLeader(world);
    // An episode shows the removal of a broker only in the ISRs that have it.
    world.expandsIsrs = true;
    pass(world, SESSION_END_MS);
    world.expandsIsrs = false;
    world.undisturbedSinceMs = world.scheduler.nowMs;
    pass(world, PROXY_DOWN_MS);
    const episode = anyOf(episodes);
    world.coverage.count(`fencing: episode ${episode.name}`);
    episode(world, anyOf(world.brokers));
  }
  pass(world, SESSION_END_MS);
}

/**
 * Returns a function that tells whether the controller has removed the broker since now: the broker
 * counts as gone, or has left an ISR. The first is the controller's own judgement, and the second
 * does not show for a broker that is in no ISR.
 */
function monitorRemoval(world: World, broker: Broker): () => boolean {
  const { id } = broker;
  const inSync = partitionsOf(world, broker).filter(({ partition }) => partition.isr.includes(id));
  if (inSync.length > 0) world.coverage.count("fencing: ISRs watched");
  const hasLeft = ({ topicId, partitionIndex }: PartitionAt): boolean =>
    viewOf(world).partition(topicId, partitionIndex)?.isr.includes(id) === false;
  return () => isGone(world, broker) || inSync.some(hasLeft);
}

/**
 * The connections of a live broker end, and it cannot open new ones for a while. Returns whether it
 * was removed.
 */
function disconnect(world: World, broker: Broker): boolean {
  const isRemoved = monitorRemoval(world, broker);
  broker.silence(PROXY_DOWN_MS);
  broker.closeConnections();
  pass(world, PROXY_DOWN_MS);
  const wasRemoved = isRemoved();
  pass(world, EARLY_MS);
  return wasRemoved || isRemoved();
}

function restartProxy(world: World, broker: Broker): void {
  if (disconnect(world, broker))
    world.stop("live-broker-stays", `broker ${broker.id} is removed although it runs`);
}

/** Only the address `localhost` has ever accepted, for another program, which ends. */
function rejectFromStart(world: World, broker: Broker): void {
  broker.crash(false);
  pass(world, EARLY_MS);
  for (const port of OWN_PORTS) broker.intercepted.set(port, "refused");
  broker.start();
  pass(world, SESSION_END_MS);
  broker.intercepted.set(PORTS.local, "refused");
  restartProxy(world, broker);
  endInterception(world, broker);
}

function rejectLater(world: World, broker: Broker): void {
  for (const port of Object.values(PORTS)) broker.intercepted.set(port, "refused");
  pass(world, ROUTINE_MS + EARLY_MS);
  restartProxy(world, broker);
  endInterception(world, broker);
}

/** The listeners refuse for a moment while another broker is silent. That one returns first. */
function rejectBriefly(world: World, broker: Broker): void {
  const isRemoved = monitorRemoval(world, broker);
  otherThan(world, broker).silence(2 * PROXY_DOWN_MS);
  pass(world, PROXY_DOWN_MS);
  for (const port of Object.values(PORTS)) broker.intercepted.set(port, "refused");
  broker.silence(PROXY_DOWN_MS + EARLY_MS);
  broker.closeConnections();
  pass(world, PROXY_DOWN_MS / 2);
  broker.intercepted.clear();
  pass(world, EARLY_MS);
  if (isRemoved())
    world.stop("live-broker-stays", `broker ${broker.id} is removed although it listens again`);
  endInterception(world, broker);
}

/** The proxy also carries one listener. */
function refuseOneListener(world: World, broker: Broker): void {
  broker.intercepted.set(PORTS.clients, "refused");
  restartProxy(world, broker);
  endInterception(world, broker);
}

function refuseOneAndDropOne(world: World, broker: Broker): void {
  broker.intercepted.set(PORTS.replication, "failed");
  refuseOneListener(world, broker);
}

/**
 * A proxy that carries all listeners looks like a crash, but only the first time for each active
 * controller.
 */
function restartSidecarTwice(world: World, broker: Broker): void {
  const refuse = (): void => {
    for (const port of OWN_PORTS) broker.intercepted.set(port, "refused");
  };
  const epoch = epochOfLeader(world);
  world.checker.brokerEnded(broker.id, broker.epoch);
  refuse();
  const wasRemoved = disconnect(world, broker);
  endInterception(world, broker);
  if (wasRemoved) {
    refuse();
    if (disconnect(world, broker) && epochOfLeader(world) === epoch)
      world.stop("live-broker-stays", `broker ${broker.id} is mistaken for crashed twice`);
    endInterception(world, broker);
  }
  broker.crash(false);
  broker.start();
  pass(world, SESSION_END_MS);
}

function endInterception(world: World, broker: Broker): void {
  broker.intercepted.clear();
  pass(world, ROUTINE_MS);
}

function crashBesideSilent(world: World, broker: Broker): void {
  otherThan(world, broker).silence(2 * EARLY_MS);
  pass(world, PROXY_DOWN_MS);
  crashWithoutFencing(world, broker, "while another one is silent");
}

/**
 * The other broker has crashed without a proof. Its next process fetches, and cannot register yet.
 */
function crashBesideRestarted(world: World, broker: Broker): void {
  const other = otherThan(world, broker);
  other.intercepted.set(PORTS.clients, "failed");
  other.crash(false);
  other.start();
  pass(world, PROXY_DOWN_MS);
  crashWithoutFencing(world, broker, "while only the next process of another one is heard");
  endInterception(world, other);
}

function crashTwo(world: World, first: Broker): void {
  first.crash(false);
  pass(world, EARLY_MS);
  crashWithoutFencing(world, otherThan(world, first), "right after another one");
  first.start();
  pass(world, SESSION_END_MS);
}

function crashWithoutFencing(world: World, broker: Broker, when: string): void {
  const isRemoved = monitorRemoval(world, broker);
  broker.crash(false);
  pass(world, EARLY_MS);
  if (isRemoved())
    world.stop("one-failure-at-a-time", `broker ${broker.id} is removed early ${when}`);
  broker.start();
  pass(world, SESSION_END_MS);
}

function crashWithController(world: World, broker: Broker): void {
  const { leader } = world;
  // A controller that has lost its disk no longer votes.
  const voters = world.hosts.filter((host) => host.instance?.node.parts?.replica.isVoter === true);
  if (leader == null || voters.length - 1 <= world.voterAdministrator.voters.length / 2) return;
  crashOne(world, broker, () => {
    leader.crash("crashes with a broker");
    leader.restartAfter(FAILOVER_MS);
  });
}

function otherThan({ brokers }: World, broker: Broker): Broker {
  return brokers[(brokers.indexOf(broker) + 1) % brokers.length]!;
}

function isGone(world: World, { id }: Broker): boolean {
  const sessions = world.leader?.instance?.node.parts?.leadership.active?.scope.sessions;
  const registered = viewOf(world).broker(id);
  return registered !== null && sessions?.isGone(registered) === true;
}

function crashOne(world: World, broker: Broker, crashController?: () => void): void {
  const { id } = broker;
  const withinMs = crashController === undefined ? EARLY_MS : FAILOVER_MS;
  crashController?.();
  broker.crash(false);
  produceOnce(world);
  pass(world, withinMs);
  // No proof is possible then, so the session decides.
  const lacksProof = world.listenerHosts.hasFailedRoutinely(world.leader?.id ?? -1, id);
  if (lacksProof) pass(world, SESSION_END_MS);
  if (viewOf(world).broker(id)?.fenced !== true)
    world.stop("crash-is-detected", `broker ${id} is in service ${withinMs} ms after its crash`);
  if (!lacksProof) world.coverage.count("fencing: early");
  broker.start();
}

function cutAllLinks(world: World): void {
  const offset = world.committedEndOffset;
  const downMs = 5000 + world.network.below(HOLD_MS / 2);
  for (const broker of world.brokers)
    broker.silence(downMs + 2000 + world.network.below(SESSION_END_MS));
  pass(world, downMs + 2000 + SESSION_END_MS);
  const fenced = fencedSince(world, offset);
  if (fenced.length > 0)
    world.stop("silence-is-held", `brokers ${fenced} are fenced after a loss of all links`);
}

function losePower(world: World, first: Broker): void {
  const offset = world.committedEndOffset;
  const isAbandoned = world.network.below(2) === 0;
  for (const broker of world.brokers) broker.crash(false);
  const { leader } = world;
  const silentMs = SESSION_END_MS + (isAbandoned ? HOLD_MS : 0);
  pass(world, silentMs);
  // A leader can hand over by itself. Its successor begins the sessions and the hold again.
  if (world.leader !== leader) pass(world, silentMs);
  if (!isAbandoned) first.start();
  pass(world, 2 * EARLY_MS);
  const fenced = fencedSince(world, offset);
  if (fenced.length < world.brokers.length)
    world.stop("hold-ends", `only [${fenced}] are fenced after a power loss`);
  world.coverage.count(
    `fencing: hold ends ${isAbandoned ? "at its limit" : "with a registration"}`,
  );
  for (const broker of world.brokers) broker.start();
}

/** The brokers that were fenced from `offset` on, and before the next registration. */
function fencedSince(world: World, offset: number): number[] {
  const fenced: number[] = [];
  for (let at = offset; at < world.committedEndOffset; at++) {
    for (const { type, data } of world.checker.committedHistory.entryAt(at)?.records ?? []) {
      if (type === "registerBroker") return fenced;
      if (type === "brokerRegistrationChange" && data.fenced === 1) fenced.push(data.brokerId);
    }
  }
  return fenced;
}
