/** The plans in which brokers return with new disks. They have their own range of seeds. */

import { Prng } from "../../../src/base/prng.ts";
import type { ScheduledFault } from "../fault.ts";
import { pick } from "../pick.ts";
import { drawPlanWithoutDamage, FIRST_BROKER_ID, LONGEST_FAULTY_MS, type Plan } from "../plan.ts";
import { withoutWorkLimits } from "../smaller-plans.ts";

export const FIRST_DISK_SEED = 6_000_000;
export const DISK_SEEDS = 1_000_000;
const DISK_PLAN_STREAM = 26;

export function diskPlanOf(seed: number): Plan {
  return withReplacedDisks(drawPlanWithoutDamage(seed));
}

/**
 * The same plan with more crashes of brokers, half of which destroy their disks. It has no work limits: a broker that is removed
 * from its partitions over several events cannot lead meanwhile, which the log does not show to the check of unclean elections.
 */
export function withReplacedDisks(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + DISK_PLAN_STREAM);
  const faults: ScheduledFault[] = plan.faults.filter(() => prng.below(4) === 0);
  for (let atMs = 3000; atMs < LONGEST_FAULTY_MS; atMs += prng.below(2500)) {
    const broker = FIRST_BROKER_ID + prng.below(plan.brokers);
    const downMs = pick(prng, [400, 3000, 12_000]);
    faults.push({ kind: "broker-crash", atMs, broker, downMs, wipe: prng.below(2) === 0 });
  }
  return {
    ...withoutWorkLimits(plan),
    replacesDisks: true,
    faultyEvents: 2 * plan.faultyEvents,
    totalEvents: 2 * plan.totalEvents,
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}
