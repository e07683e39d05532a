/**
 * The phase after the faults: all faults end, a leader must be elected, writes must succeed, and
 * the idle quorum must be stable.
 */

import { runFencing } from "../fencing/fencing-phase.ts";
import { runParking } from "../parking/parking-phase.ts";
import { awaitPreferredLeader, runFailingVoter } from "../preference/preference-phase.ts";
import type { World } from "./world.ts";

/** Maximum time until there is a leader. */
const LEADER_WITHIN_MS = 10_000;
/**
 * With damage, both phases of the start wait can run out: one for a voter that is recovering, and
 * one for the longest log if its voter then finds damage too.
 */
const SECOND_START_WAIT_MS = 5000;
/** Maximum time after that until all brokers are back and all controllers have the whole log. */
const SETTLED_WITHIN_MS = 40_000;
/**
 * Maximum time until the scrub has found all damage, and it is repaired. Each check reads a whole
 * database.
 */
const HEALED_WITHIN_MS = 60_000;
const HEALED_POLL_MS = 2000;
const IDLE_MS = 5000;
/** Maximum number of events per second in an idle world, for each controller and broker. */
const MAX_IDLE_EVENTS_PER_SECOND = 40;
/** Writes that must succeed before the clients stop. */
const WRITES = 5;
const EFFECTS: readonly string[] = ["created", "deleted", "grown"];

/** Ends all faults, and runs until there is a leader and writes succeed. */
export function runUntilWrites(world: World): void {
  heal(world);
  const { speeds, usesSql } = world.plan;
  const extraMs = 2 * speeds.tailMs + (usesSql === true ? SECOND_START_WAIT_MS : 0);
  runUntil(
    world,
    LEADER_WITHIN_MS + extraMs,
    () => hasWorkingLeader(world),
    "leader-elected-after-faults",
  );
  const before = writesOf(world);
  const haveWritesResumed = (): boolean => writesOf(world) >= before + WRITES;
  runUntil(world, SETTLED_WITHIN_MS, haveWritesResumed, "writes-resume");
}

export function runRecovery(world: World): void {
  const { scheduler, plan } = world;
  const extraMs = 2 * plan.speeds.tailMs;
  runUntilWrites(world);
  // The clients continue until the run has the planned number of events.
  const enough = plan.totalEvents - IDLE_MS / 10;
  while (scheduler.events < enough) scheduler.step();
  world.isOver = true;
  world.mover.finish();
  world.maintainer.finish();
  world.undisturbedSinceMs = scheduler.nowMs;
  // Controllers and brokers that do not get there are reported by the invariants that check the
  // end.
  runUntilIntact(world);
  runUntil(world, SETTLED_WITHIN_MS + extraMs, () => isSettled(world), null);
  awaitPreferredLeader(world);
  checkIdle(world);
  world.deployments.checkInForce();
  runFencing(world);
  runParking(world);
  runFailingVoter(world);
  while (scheduler.events < plan.totalEvents) scheduler.step();
  runUntil(world, SETTLED_WITHIN_MS, () => isSettled(world), null);
  world.checker.quiet(scheduler.nowMs);
  for (const client of world.clients) client.end();
}

/** Runs until all damage is repaired and, where the plan needs that, all controllers are voters. */
export function runUntilIntact(world: World): void {
  runUntilHealed(world);
  if (world.damage.restartUnscrubbed()) runUntilHealed(world);
  world.voterAdministrator.addAll();
}

function runUntilHealed(world: World): void {
  for (let ms = 0; ms < HEALED_WITHIN_MS && !world.damage.haveAllHealed(); ms += HEALED_POLL_MS) {
    runUntil(world, HEALED_POLL_MS, () => false, null);
  }
}

function heal(world: World): void {
  world.trace.log("heal", () => "no more faults");
  world.isHealed = true;
  world.lulls.end();
  world.network.heal();
  world.damage.end();
  world.deployments.finish();
  world.faults.endControllerFaults();
  for (const broker of world.brokers) {
    broker.resume();
    broker.start();
  }
}

/** Runs until `done` returns true. After `forMs` it breaks `invariant`, if there is one. */
export function runUntil(
  world: World,
  forMs: number,
  done: () => boolean,
  invariant: string | null,
): void {
  const endMs = world.scheduler.nowMs + forMs;
  while (!done()) {
    if (world.scheduler.nowMs <= endMs && world.scheduler.step()) continue;
    if (invariant !== null) world.stop(invariant, `not within ${forMs} ms: ${states(world)}`);
    return;
  }
}

function writesOf(world: World): number {
  return world.checker.operations.filter(({ output }) => EFFECTS.includes(output?.kind ?? ""))
    .length;
}

function hasWorkingLeader(world: World): boolean {
  const replica = world.leader?.instance?.node.parts?.replica;
  return replica !== undefined && replica.highWatermark > replica.epochStartOffset;
}

function isSettled(world: World): boolean {
  const leader = world.leader?.instance?.node.parts;
  if (leader === undefined || leader === null) return false;
  // With a small work budget, all controllers can have the whole log between two steps of an
  // election.
  if (leader.leadership.active?.scope.sessions.hasUnfinishedWork === true) return false;
  const { endOffset } = leader.log;
  for (const { instance } of world.hosts) {
    const parts = instance?.node.parts ?? null;
    if (parts === null || !parts.log.isApplied) return false;
    const { highWatermark, epoch } = parts.replica;
    if (highWatermark !== endOffset || epoch !== leader.replica.epoch) return false;
  }
  return world.brokers.every((broker) => {
    return !broker.isFenced && broker.image.appliedOffset === endOffset - 1;
  });
}

/** An idle quorum without faults keeps its leader and has few events (KAFKA-17751). */
function checkIdle(world: World): void {
  const { hosts, brokers, plan } = world;
  const most = MAX_IDLE_EVENTS_PER_SECOND * (hosts.length + brokers.length);
  let perSecond = runIdle(world);
  // With a small work budget each step of the last snapshots or scrubs is an event. Unlike a busy
  // loop, that work ends. The last periodic snapshot can still begin in the second run.
  const hasSmallSteps =
    plan.work !== undefined && (plan.snapshots !== undefined || plan.usesSql === true);
  // Each expiry of stored responses leads to another periodic snapshot.
  const maxRuns = 3 + Math.ceil((plan.idempotencyKeys?.retentionMs ?? 0) / IDLE_MS);
  for (let runs = 1; runs < maxRuns && perSecond > most && hasSmallSteps; runs++)
    perSecond = runIdle(world);
  if (perSecond > most)
    world.stop("idle-is-stable", `an idle world has ${perSecond} events a second`);
}

/**
 * Runs for `IDLE_MS`, in which the epoch must not change. Returns the events per second. A leader
 * may learn only now that its clock is skewed, and hand over; the time then begins again, once.
 */
function runIdle(world: World, mayHandOver = true): number {
  const { scheduler, leader } = world;
  const epoch = leader?.disk.election?.leaderEpoch;
  const events = scheduler.events;
  const endMs = scheduler.nowMs + IDLE_MS;
  // The fault can end again before the idle time does.
  let isSkewed = false;
  while (scheduler.nowMs < endMs && scheduler.step())
    isSkewed ||= leader?.instance?.node.parts?.faults.has("clock-skewed") === true;
  const now = world.leader?.disk.election?.leaderEpoch;
  if (now !== epoch && isSkewed && mayHandOver) return runIdle(world, false);
  if (now !== epoch)
    world.stop("idle-is-stable", `a healthy quorum goes from epoch ${epoch} to ${now}`);
  return ((scheduler.events - events) * 1000) / IDLE_MS;
}

function states(world: World): string {
  const brokers = world.brokers.map(({ id, isUp, isFenced, image }) => {
    return `broker ${id} is ${isUp ? "up" : "down"}${isFenced ? ", fenced" : ""}, at ${image.appliedOffset}`;
  });
  const controllers = world.hosts.map(({ id, instance }) => {
    const replica = instance?.node.parts?.replica;
    if (replica === undefined) return `${id} is down`;
    return `${id} is ${replica.role} in epoch ${replica.epoch}, committed ${replica.highWatermark}`;
  });
  return [...controllers, ...brokers].join("; ");
}
