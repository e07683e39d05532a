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
  return (seed % 2 === 0 ? withReplacedDisks : withSwappedDisks)(drawPlanWithoutDamage(seed));
}

export function withSwappedDisks(plan: Plan): Plan {
  return { ...withReplacedDisks(plan), swapsDisks: true };
}

/**
 * The same plan with more restarts of brokers, many of them with new disks. It has no work limits: a broker that is removed
 * from its partitions over several events cannot lead meanwhile, which the log does not show to the check of unclean elections.
 */
export function withReplacedDisks(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + DISK_PLAN_STREAM);
  const faults: ScheduledFault[] = plan.faults.filter(() => prng.below(4) === 0);
  for (let atMs = 3000; atMs < LONGEST_FAULTY_MS; atMs += prng.below(2500)) {
    const broker = FIRST_BROKER_ID + prng.below(plan.brokers);
    const downMs = pick(prng, [100, 1000, 3000]);
    // After a crash the broker has to wait for the end of its session, which takes a third of a run.
    const isCrash = prng.below(8) === 0;
    faults.push(
      isCrash
        ? { kind: "broker-crash", atMs, broker, downMs, wipe: true }
        : { kind: "broker-shutdown", atMs, broker, downMs },
    );
  }
  return {
    ...withoutWorkLimits(plan),
    replacesDisks: true,
    // Fewer requests leave more of the events for the slow failures of brokers.
    clients: 1,
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}
