/**
 * Runs a workload on real processes: starts the cluster and the clients, injects faults, and checks
 * the result.
 */

import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { Evidence } from "./evidence.ts";
import type { Fault } from "./faults.ts";
import { Nemesis } from "./nemesis.ts";
import { killAndCompare } from "./replicas.ts";
import { type ClusterPlan, Run } from "./run.ts";

const MAX_REPORTED = 50;

/** The clients of a run and their checks. The driver calls the methods in this order. */
export interface Workload {
  readonly faults: Readonly<Record<string, Fault>>;
  /** Starts the clients with `Run.startClient`. They report acknowledged writes to `Run.writes`. */
  start(): Promise<void>;
  /**
   * Reads and checks the final state after the clients have stopped. A violation during the faults
   * skips it.
   */
  readBack(): Promise<void>;
  /** Releases what `start` acquired, also after an error, and checks what the clients recorded. */
  finish(): Promise<void>;
}

/** A cluster, and the workload for it when it runs. */
export interface WorkloadPlan extends ClusterPlan {
  create(run: Run): Workload;
  /** Replaces that of `replicas.ts`, which reads only the databases of Quorate. */
  readonly killAndCompare?: typeof killAndCompare;
}

export interface RunOptions {
  /** Determines the order of the faults and the choices of the clients, but not the timing. */
  readonly seed: number;
  /** The minimum number of faults; by default each fault of the workload once. */
  readonly faults?: number;
  /** Further faults follow until this many writes are acknowledged. */
  readonly minWrites?: number;
  /** Further faults follow until the clients have run for this time. */
  readonly minutes?: number;
  /** The time without a fault after each fault. */
  readonly calmMs?: number;
  /** Whether delays are violations. This needs an idle machine. */
  readonly checkTiming?: boolean;
  /** Where the folder of the evidence is created; by default in the temporary folder. */
  readonly evidenceParent?: string;
  /** Called after each fault with its name and the number of acknowledged writes so far. */
  readonly onFault?: (name: string, acknowledgedWrites: number) => void;
}

export interface Report {
  readonly seed: number;
  /** The names of the injected faults, in order. */
  readonly faults: readonly string[];
  readonly acknowledgedWrites: number;
  readonly counts: Readonly<Record<string, number>>;
  readonly durationsMs: Readonly<Record<string, readonly number[]>>;
  /** Failures that a busy machine can cause. With `checkTiming` they are violations instead. */
  readonly delays: readonly string[];
  readonly violations: readonly string[];
  /** The folder with histories, logs and databases; null without a violation. */
  readonly evidence: string | null;
}

export async function runWorkload(plan: WorkloadPlan, options: RunOptions): Promise<Report> {
  const evidence = new Evidence(options.evidenceParent ?? tmpdir());
  let run: Run | undefined;
  try {
    run = await Run.start(options.seed, plan, evidence);
    const faults = await drive(run, plan, options);
    const report = reportOf(run, faults, options);
    if (report.evidence !== null) evidence.save(report, run.quorate.dataPath);
    return report;
  } finally {
    await run?.cluster.close();
    await evidence.close();
  }
}

/** Returns the names of the injected faults. The first violation ends the faults. */
async function drive(run: Run, plan: WorkloadPlan, options: RunOptions): Promise<string[]> {
  const workload = plan.create(run);
  const { violations } = run.findings;
  const { faults = Object.keys(workload.faults).length, minWrites = 0, onFault } = options;
  const nemesis = new Nemesis(run, workload.faults);
  const injected: string[] = [];
  const onError = (error: unknown): void => {
    violations.push(`The run was aborted: ${(error as Error).stack}`);
  };
  try {
    await workload.start();
    await nemesis.progress();
    const endMs = performance.now() + (options.minutes ?? 0) * 60_000;
    const isShort = (): boolean =>
      injected.length < faults || run.writes.count < minWrites || performance.now() < endMs;
    while (isShort() && violations.length === 0) {
      const name = await nemesis.injectFault();
      injected.push(name);
      onFault?.(name, run.writes.count);
      if (options.calmMs !== undefined) await sleep(options.calmMs);
    }
    await run.stopClients();
    if (violations.length === 0) await workload.readBack();
  } catch (error) {
    onError(error);
    // Clients must not wait for a process that is still frozen.
    for (const controller of run.quorate.controllers) controller.cont();
    await run.stopClients();
  }
  await workload.finish().catch(onError);
  if (violations.length === 0) {
    const compare = plan.killAndCompare ?? killAndCompare;
    await compare(run).then((found) => run.findings.addViolations(found), onError);
  }
  return injected;
}

function reportOf(run: Run, faults: readonly string[], options: RunOptions): Report {
  const { counts, durationsMs, delays } = run.findings;
  const violations = [...run.findings.violations, ...(options.checkTiming ? delays : [])];
  return {
    seed: options.seed,
    faults,
    acknowledgedWrites: run.writes.count,
    counts,
    durationsMs,
    delays: options.checkTiming ? [] : shortened(delays),
    violations: shortened(violations),
    evidence: violations.length === 0 ? null : run.evidence.folder,
  };
}

function shortened(lines: readonly string[]): readonly string[] {
  const hidden = lines.length - MAX_REPORTED;
  return hidden > 0 ? [...lines.slice(0, MAX_REPORTED), `and ${hidden} more`] : lines;
}
