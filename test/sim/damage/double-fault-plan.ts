/** Adds the failure of a majority of the voters to a plan. */

import { Prng } from "../../../src/base/prng.ts";
import type { Mishap } from "../fault.ts";
import { pick } from "../pick.ts";
import type { Plan } from "../plan.ts";
import { withFewerRequests } from "../smaller-plans.ts";

const DOUBLE_FAULT_STREAM = 17;
const MISHAPS: readonly Mishap[] = ["down", "records", "index", "copy", "copy", "database"];

/**
 * The same plan on SQL stores, in which a bare majority of the controllers fails once the other
 * faults have ended.
 */
export function withDoubleFault(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + DOUBLE_FAULT_STREAM);
  const mishaps = Array.from({ length: (plan.controllers + 1) / 2 }, () => pick(prng, MISHAPS));
  // An election that only the older copies have seen leaves no trace on any disk.
  const replaced = mishaps.every((mishap) => mishap === "copy") ? "leader" : "replaced-leader";
  const survivor = pick(prng, ["leader", "leader", "follower", "behind", replaced] as const);
  return {
    ...withFewerRequests(plan),
    doubleFault: { mishaps, survivor, downMs: pick(prng, [0, 1000, 7000]) },
    usesSql: true,
    // Unless the voters change, a controller that has lost its disk never votes again.
    faults: plan.faults.filter(({ kind }) => kind !== "lose-disk" || plan.voterChanges),
  };
}
