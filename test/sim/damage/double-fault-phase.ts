/**
 * Strikes a majority of the voters at once, and checks `progress-or-reason`: commits resume where
 * that is known to be safe, and otherwise a controller reports why they do not. The other
 * invariants check safety meanwhile.
 */

import type { DoubleFault, Mishap } from "../fault.ts";
import { awaitPreferredLeader } from "../preference/preference-phase.ts";
import type { ControllerHost } from "../world/controller-host.ts";
import { runUntil, runUntilIntact, runUntilWrites } from "../world/recovery-phase.ts";
import type { World } from "../world/world.ts";

const RULE = "progress-or-reason";
const RESUMED_WITHIN_MS = 25_000;
/**
 * Followers learn within this time what the others have acknowledged, and so recognize an older
 * copy.
 */
const SHARED_WITHIN_MS = 6000;

/** Returns false if the quorum needs an operator, which ends the run. */
export function runDoubleFault(world: World, fault: DoubleFault): boolean {
  runUntilWrites(world);
  runUntilIntact(world);
  // The run may end with this fault.
  while (world.scheduler.events < world.plan.totalEvents) world.scheduler.step();
  // The plan says whether the leader survives, so no handover may follow the choice of the victims.
  awaitPreferredLeader(world);
  const victims = prepare(world, fault);
  const mishapOf = (host: ControllerHost) => fault.mishaps[victims.indexOf(host)] as Mishap;
  for (const host of victims) world.damage.strike(host, mishapOf(host));
  runFor(world, fault.downMs);
  world.network.mendAll();
  for (const host of victims) if (mishapOf(host) !== "down") host.start();
  if (resumes(world, mustResume(fault))) return true;
  if (!fault.mishaps.includes("down")) return false;
  world.faults.endControllerFaults();
  return resumes(world, true);
}

/** Runs until the survivors are in the planned state, and returns the victims. */
function prepare(world: World, { mishaps, survivor }: DoubleFault): ControllerHost[] {
  runFor(world, 2000);
  runUntilCommit(world);
  const followers = world.hosts.filter((host) => host !== world.leader);
  const leaders = world.hosts.filter((host) => host === world.leader);
  const sparesLeader = survivor === "leader" || survivor === "replaced-leader";
  const victims = [...(sparesLeader ? [] : leaders), ...followers].slice(0, mishaps.length);
  if (mishaps.includes("copy")) {
    for (const [i, { disk }] of victims.entries()) if (mishaps[i] === "copy") disk.takeCopy();
    runFor(world, 200);
    runUntilCommit(world);
    runFor(world, SHARED_WITHIN_MS);
  }
  if (survivor === "behind" || survivor === "replaced-leader") {
    for (const host of world.hosts)
      if (!victims.includes(host)) world.faults.links.isolate(host.id, 10 * RESUMED_WITHIN_MS);
    runFor(world, 1000);
    runUntilCommit(world);
  }
  return victims;
}

/**
 * The last leader has every record. It needs one more voter with its vote, or the responses of all
 * older copies.
 */
function mustResume({ mishaps, survivor }: DoubleFault): boolean {
  const hasVote = mishaps.includes("records") || mishaps.includes("index");
  return survivor === "leader" && (hasVote || mishaps.every((mishap) => mishap === "copy"));
}

function resumes(world: World, isRequired: boolean): boolean {
  // Acknowledgements from before the fault may still commit the records that exist now.
  const logs = world.hosts.map(({ disk }) => disk.log);
  const committedEpoch = () => world.checker.committedHistory.batches.at(-1)?.leaderEpoch ?? 0;
  const endOffset = Math.max(world.committedEndOffset, ...logs.map((log) => log.endOffset));
  const epoch = Math.max(committedEpoch(), ...logs.map((log) => log.lastEpoch));
  const hasResumed = () => world.committedEndOffset > endOffset || committedEpoch() > epoch;
  const downCount = world.hosts.filter(({ instance }) => instance === null).length;
  const isExplained = () =>
    2 * downCount > world.hosts.length ||
    world.hosts.some(({ faultCounts }) => "repair-blocked" in faultCounts);
  runUntil(world, RESUMED_WITHIN_MS, () => hasResumed() || (!isRequired && isExplained()), RULE);
  world.coverage.count(`double fault: ${hasResumed() ? "resumed" : "waits"}`);
  return hasResumed();
}

function runUntilCommit(world: World): void {
  const before = world.committedEndOffset;
  runUntil(world, 2 * RESUMED_WITHIN_MS, () => world.committedEndOffset > before, "writes-resume");
}

function runFor(world: World, ms: number): void {
  runUntil(world, ms, () => false, null);
}
