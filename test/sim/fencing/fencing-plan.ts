/** Adds early fencing and the hold to a plan. */

import { Prng } from "../../../src/base/prng.ts";
import type { ScheduledFault } from "../fault.ts";
import { pick } from "../pick.ts";
import { FIRST_BROKER_ID, LONGEST_FAULTY_MS, type Plan } from "../plan.ts";

export const HOLD_MS = 40_000;
const FENCING_PLAN_STREAM = 21;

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

/** How much longer than their sessions the controllers wait for brokers that all fall silent. */
export function holdMsOf({ checksListeners }: Plan): number {
  return checksListeners === true ? HOLD_MS : 0;
}
