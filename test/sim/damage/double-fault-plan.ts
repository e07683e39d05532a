/** The plans in which a majority of the voters fails at the same time. They have their own range of seeds. */

import { Prng } from "../../../src/base/prng.ts";
import type { DoubleFault, Mishap } from "../fault.ts";
import { pick } from "../pick.ts";
import { drawPlanWithoutDamage, type Plan } from "../plan.ts";
import { withoutAdministrators } from "../smaller-plans.ts";
import { NO_RATES } from "../world/network.ts";

export const FIRST_DOUBLE_FAULT_SEED = 3_000_000;
export const DOUBLE_FAULT_SEEDS = 1_000_000;
const DOUBLE_FAULT_STREAM = 17;
const MISHAPS: readonly Mishap[] = ["down", "records", "index", "copy", "copy", "database"];

export function doubleFaultPlanOf(seed: number): Plan {
  const prng = Prng.fromNumber(seed * 4096 + DOUBLE_FAULT_STREAM);
  const mishaps = Array.from({ length: pick(prng, [2, 2, 3]) }, () => pick(prng, MISHAPS));
  // An election that only the older copies have seen leaves no trace on any disk.
  const replaced = mishaps.every((mishap) => mishap === "copy") ? "leader" : "replaced-leader";
  const survivor = pick(prng, ["leader", "leader", "follower", "behind", replaced] as const);
  const plan = { ...drawPlanWithoutDamage(seed), isStatic: prng.below(2) === 0 };
  return withDoubleFault(plan, { mishaps, survivor, downMs: pick(prng, [0, 1000, 7000]) });
}

/** The same plan with no other fault, and with so many voters that the victims are a bare majority. */
export function withDoubleFault(plan: Plan, doubleFault: DoubleFault): Plan {
  const controllers = 2 * doubleFault.mishaps.length - 1;
  return {
    ...withoutAdministrators(plan),
    doubleFault,
    controllers,
    usesSql: true,
    skewMs: Array.from({ length: controllers }, () => 0),
    olderBuilds: [],
    clients: 1,
    brokers: 3,
    faults: [],
    faultyEvents: 0,
    totalEvents: 0,
    rates: NO_RATES,
    speeds: { delayMs: 10, spreadMs: 30, tailPerMille: 0, tailMs: 0, syncMs: 0, busyMs: 0 },
  };
}
