/**
 * The order of the benchmark `regions`. The systems restart the same member at the same time,
 * because that is mostly waiting. Then they are measured one at a time.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Fleet } from "../broker-calls/fleet.ts";
import { mediansOf } from "../case/broker-calls.ts";
import type { Recorder } from "../recorder.ts";
import { short } from "../table.ts";
import { type Observation, samplesOf } from "./results.ts";
import type { System } from "./system.ts";

export interface RegionsPlan {
  /**
   * A round restarts each of the three members once. With more than three, Quorate would take its
   * preferred voter for one that keeps failing, and wait longer than `HANDOVER_MS`.
   */
  readonly rounds: number;
  /** The registrations, and the topics, that are timed after each restart. */
  readonly count: number;
  /** The clients of the warm-up after a restart, and the calls of each kind that each makes. */
  readonly warmUp: { readonly clients: number; readonly count: number };
  /** A JVM goes on compiling after the warm-up, which would slow down whoever is measured first. */
  readonly restMs: number;
  /** Lets the followers catch up, and the broker send its next fetch. */
  readonly pauseMs: number;
  /** The time between two checks for the handover. */
  readonly pollMs: number;
}

export const FULL: RegionsPlan = {
  rounds: 3,
  count: 5,
  warmUp: { clients: 32, count: 8 },
  restMs: 2000,
  pauseMs: 120,
  pollMs: 500,
};
export const SMOKE: RegionsPlan = {
  ...FULL,
  rounds: 1,
  count: 1,
  warmUp: { clients: 2, count: 1 },
};

const MEMBERS = [0, 1, 2];
/** After this time, we measure with whichever member leads. */
const HANDOVER_MS = 30_000;
const STEP_TIMEOUT_MS = 180_000;

interface Contender {
  readonly system: System;
  readonly fleet: Fleet;
  readonly observations: Observation[];
}

/** A system that fails in any step gets no samples, because a part of the restarts is not fair. */
export async function compare(systems: readonly System[], plan: RegionsPlan, recorder: Recorder) {
  const failed = new Set<Contender>();
  const attempt = async (one: Contender, step: string, work: () => Promise<void>) => {
    if (failed.has(one)) return;
    const what = `${one.system.side}, ${step}`;
    if (!(await recorder.attempt(what, () => work().then(() => true), STEP_TIMEOUT_MS)))
      failed.add(one);
  };
  const contenders = systems.map(
    (system): Contender => ({ system, fleet: new Fleet(system.controllers), observations: [] }),
  );
  await Promise.all(contenders.map((one) => attempt(one, "start", () => join(one, plan))));
  for (let round = 0; round < plan.rounds; round++) {
    for (const member of MEMBERS) {
      const step = `restart of member ${member + 1}`;
      await Promise.all(
        contenders.map((one) => attempt(one, step, () => restart(one, member, plan, recorder))),
      );
      for (const one of contenders.reverse())
        await attempt(one, `after the ${step}`, async () => {
          const { leader, registrationMs, fetchMs } = await measure(one, plan);
          recorder.progress(
            `${one.system.side}, after the ${step}: member ${leader + 1} leads, registration ${short(registrationMs)} ms, new topic ${short(fetchMs)} ms`,
          );
        });
    }
  }
  for (const { system, observations } of contenders.filter((one) => !failed.has(one)))
    for (const sample of samplesOf(system.side, observations)) recorder.samples.add(sample);
}

async function join({ system, fleet }: Contender, plan: RegionsPlan): Promise<void> {
  await finalLeader(system, plan);
  await fleet.growTo({ brokers: 3, waiting: 0, partitions: 0 });
}

async function restart(one: Contender, member: number, plan: RegionsPlan, recorder: Recorder) {
  await one.system.restart(member);
  // All systems warm up at once, which can overload a small machine enough to fail a call.
  await warmUp(one, plan).catch((error: Error) => {
    recorder.progress(`${one.system.side} repeats its warm-up after: ${error.message}`);
    one.fleet.stopWaiting();
    return warmUp(one, plan);
  });
  await sleep(plan.restMs);
}

async function warmUp({ system, fleet }: Contender, plan: RegionsPlan): Promise<void> {
  await finalLeader(system, plan);
  await fleet.growTo({ brokers: 3, waiting: 1, partitions: 0 });
  // Only new records show that the restarted member is back. It should not miss the warm-up.
  await mediansOf(system.controllers, fleet, 1, 0);
  await system.settledLeader();
  const client = () => mediansOf(system.controllers, fleet, plan.warmUp.count, 0);
  const outcomes = await Promise.allSettled(Array.from({ length: plan.warmUp.clients }, client));
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
}

/** Waits until the system has the leader that it will keep. */
async function finalLeader(system: System, { pollMs }: RegionsPlan): Promise<void> {
  let leader = await system.settledLeader();
  const endMs = performance.now() + HANDOVER_MS;
  while (system.hasPreference && leader !== 0 && performance.now() < endMs) {
    await sleep(pollMs);
    leader = await system.settledLeader();
  }
}

async function measure(
  contender: Contender,
  { count, pauseMs }: RegionsPlan,
): Promise<Observation> {
  const { system, fleet, observations } = contender;
  const leader = await system.settledLeader();
  const observation = { leader, ...(await mediansOf(system.controllers, fleet, count, pauseMs)) };
  fleet.stopWaiting();
  observations.push(observation);
  return observation;
}
