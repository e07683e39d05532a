/**
 * Runs one plan: a fault phase, a recovery phase in which the quorum must settle, and a check of
 * the remaining state. Some plans then lose all controllers, and restore them.
 */

import { runDoubleFault } from "./damage/double-fault-phase.ts";
import { LONGEST_FAULTY_MS, type Plan } from "./plan.ts";
import { runRestores } from "./restore/restore-phase.ts";
import type { Counts } from "./tool/coverage.ts";
import { everyInvariant } from "./world/every-invariant.ts";
import { finalWorld } from "./world/final-world.ts";
import { type Invariant, InvariantBroken } from "./world/observation.ts";
import { runRecovery } from "./world/recovery-phase.ts";
import { type Builds, World } from "./world/world.ts";

export interface Failure {
  readonly invariant: string;
  readonly fact: string;
  readonly atMs: number;
  readonly atEvent: number;
}

export interface Run {
  readonly seed: number;
  /** Set for a run of the HTTP path (`http/simulate.ts`). */
  readonly isHttp?: true;
  readonly failure: Failure | null;
  readonly events: number;
  readonly virtualMs: number;
  /** Equal for equal runs. */
  readonly traceHash: string;
  readonly coverage: Readonly<Counts>;
  readonly operations: number;
  readonly acknowledged: number;
  readonly epochs: number;
  readonly timeline: readonly string[];
}

export interface RunOptions {
  readonly keepLines?: boolean;
  readonly invariants?: readonly Invariant[];
}

export function simulate(plan: Plan, builds: Builds, options: RunOptions = {}): Run {
  const invariants = options.invariants ?? everyInvariant();
  const world = new World(plan, builds, invariants, { keepLines: options.keepLines ?? false });
  let failure: Failure | null = null;
  try {
    runFaulty(world);
    if (plan.doubleFault === undefined || runDoubleFault(world, plan.doubleFault)) {
      runRecovery(world);
      const end = finalWorld(world);
      for (const invariant of invariants) invariant.onEnd?.(end);
      runRestores(world);
    }
  } catch (error) {
    // An output that cannot be decoded throws here; this is a failure too.
    const { invariant, fact } =
      error instanceof InvariantBroken
        ? error
        : { invariant: "no-unexpected-exception", fact: String((error as Error)?.stack ?? error) };
    failure = { invariant, fact, atMs: world.elapsedMs, atEvent: world.scheduler.events };
    world.trace.log("broken", () => `${invariant}: ${fact}`);
  }
  for (const { disk } of world.hosts) disk.database?.sql.close();
  return {
    seed: plan.seed,
    failure,
    events: world.scheduler.events,
    virtualMs: world.elapsedMs,
    traceHash: world.trace.hash,
    coverage: world.coverage.counts,
    operations: world.checker.operations.length,
    acknowledged: world.checker.operations.filter(({ output }) => output !== null).length,
    epochs: Math.max(...world.hosts.map(({ disk }) => disk.election?.leaderEpoch ?? 0)),
    timeline: world.trace.lines,
  };
}

function runFaulty(world: World): void {
  const { scheduler, plan } = world;
  if (plan.isStatic) world.coverage.count("static quorum");
  for (const host of world.hosts) {
    host.start();
    if (!plan.isStatic && plan.voterChanges === undefined) world.format(host.id, world.document);
  }
  const startMs = scheduler.nowMs;
  for (const broker of world.brokers) scheduler.after(200, () => broker.start());
  for (const client of world.clients) scheduler.after(1000, () => client.start());
  for (const administrator of world.administrators)
    scheduler.after(1000, () => administrator.start());
  scheduler.after(1000, () => world.operator.start());
  // Plans without administrators are for rare interleavings, which further requests would displace.
  if (world.plan.administrators > 0) world.attacker.start();
  scheduler.after(1000, () => world.watcher.start());
  world.lateRetries.start();
  world.mover.start();
  world.maintainer.start();
  world.policyAuthor.start();
  world.diskOperator.start();
  world.voterAdministrator.start();
  world.lulls.start();
  world.deployments.start();
  for (const fault of plan.faults) {
    scheduler.at(startMs + fault.atMs, () => {
      if (world.allowsFaults) world.faults.inject(fault);
    });
  }
  while (scheduler.events < plan.faultyEvents && world.elapsedMs < LONGEST_FAULTY_MS)
    scheduler.step();
}
