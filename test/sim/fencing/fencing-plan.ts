/** The plans with early fencing and with the hold. They have their own range of seeds. */

import { Prng } from "../../../src/base/prng.ts";
import type { ScheduledFault } from "../fault.ts";
import { pick } from "../pick.ts";
import { drawPlanWithoutDamage, FIRST_BROKER_ID, LONGEST_FAULTY_MS, type Plan } from "../plan.ts";

export const FIRST_FENCING_SEED = 5_000_000;
export const FENCING_SEEDS = 1_000_000;
export const HOLD_MS = 40_000;
const FENCING_PLAN_STREAM = 21;

export function fencingPlanOf(seed: number): Plan {
  return withFencingRules(drawPlanWithoutDamage(seed));
}

/** The same plan with both rules, and with more crashes of brokers. */
export function withFencingRules(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + FENCING_PLAN_STREAM);
  // A broker is fenced early only after its listeners have accepted a connection.
  const faults: ScheduledFault[] = plan.faults.filter(() => prng.below(4) === 0);
  for (let atMs = 4000; atMs < LONGEST_FAULTY_MS; atMs += prng.below(15_000)) {
    const broker = FIRST_BROKER_ID + prng.below(plan.brokers);
    const downMs = pick(prng, [400, 520, 1000, 3000]);
    faults.push({ kind: "broker-crash", atMs, broker, downMs, wipe: false });
  }
  const properties = { ...plan.properties, "quorate.broker.silence.hold.ms": String(HOLD_MS) };
  return {
    ...plan,
    checksListeners: true,
    properties,
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}
