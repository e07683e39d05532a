/** After the faults of the controllers, brokers fail in ways whose outcome is known. Each episode checks rules of the failure detector. */

import type { MetadataView, PartitionState } from "../../../src/state/model/metadata-view.ts";
import type { Broker } from "../clients/broker.ts";
import type { World } from "../world/world.ts";
import { HOLD_MS } from "./fencing-plan.ts";

/** A session, the interval of its checks, and a margin. */
const SESSION_END_MS = 11_000;
/** Eight round trips of the slowest network, and the removal in the smallest steps. */
const EARLY_MS = 3000;

export function runFencing(world: World): void {
  if (world.plan.reportsCrashes !== true) return;
  for (const episode of [closeConnections, crashOne, cutAllLinks, losePower]) {
    pass(world, SESSION_END_MS);
    const broker = world.brokers[world.network.below(world.brokers.length)];
    if (broker !== undefined) episode(world, broker);
  }
  pass(world, SESSION_END_MS);
}

function closeConnections(world: World, broker: Broker): void {
  const isrCount = () =>
    partitionsOf(world, broker).filter(({ isr }) => isr.includes(broker.id)).length;
  const before = isrCount();
  const suspendedMs = world.network.below(2) * 3000;
  broker.silence(suspendedMs);
  pass(world, suspendedMs);
  broker.closeConnections();
  // A broker that has been suspended may need longer than the grace period.
  if (suspendedMs > 0) broker.silence(1500);
  pass(world, EARLY_MS);
  if (isrCount() < before)
    world.stop("live-broker-stays", `broker ${broker.id} has left an ISR although it runs`);
}

function crashOne(world: World, broker: Broker): void {
  const { id } = broker;
  const offlineCount = () => partitionsOf(world, broker).filter(({ leader }) => leader < 0).length;
  const offlineBefore = offlineCount();
  broker.crash(false);
  pass(world, EARLY_MS);
  if (offlineCount() > offlineBefore)
    world.stop("no-partition-offline-early", `a partition of broker ${id} has lost its leader`);
  const kept = partitionsOf(world, broker).filter(({ isr }) => isr.includes(id));
  const isFenced = viewOf(world).broker(id)?.fenced === true;
  if (kept.some(({ isr }) => isr.length > 1) || (kept.length === 0 && !isFenced))
    world.stop("crash-is-detected", `broker ${id} is in service ${EARLY_MS} ms after its crash`);
  world.coverage.count(`fencing: ${isFenced ? "early" : "deferred"}`);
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
  pass(world, SESSION_END_MS + (isAbandoned ? HOLD_MS : 0));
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

function partitionsOf(world: World, { id }: Broker): PartitionState[] {
  return [...viewOf(world).partitionsOfBroker(id)].map((at) => at.partition);
}

function viewOf(world: World): MetadataView {
  return (
    world.leader?.instance?.node.parts?.metadata.view() ??
    world.stop("idle-is-stable", "there is no leader")
  );
}

function pass({ scheduler }: World, forMs: number): void {
  let isOver = false;
  scheduler.after(forMs, () => {
    isOver = true;
  });
  while (!isOver) scheduler.step();
}
