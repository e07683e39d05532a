/** The plans in which the voters change. They have their own range of seeds. */

import { Prng } from "../../../src/base/prng.ts";
import {
  DOUBLE_FAULT_SEEDS,
  doubleFaultPlanOf,
  FIRST_DOUBLE_FAULT_SEED,
} from "../damage/double-fault-plan.ts";
import { DISK_SEEDS, diskPlanOf, FIRST_DISK_SEED } from "../disks/disk-plan.ts";
import { FENCING_SEEDS, FIRST_FENCING_SEED, fencingPlanOf } from "../fencing/fencing-plan.ts";
import { FIRST_PARKING_SEED, PARKING_SEEDS, parkingPlanOf } from "../parking/parking-plan.ts";
import { pick } from "../pick.ts";
import { drawPlan, drawPlanWithoutDamage, type Plan, withDamage } from "../plan.ts";
import { withoutAdministrators } from "../smaller-plans.ts";

/** The seeds from this one to twice this one, exclusive, change their voters. */
export const FIRST_VOTER_SEED = 1_000_000;
const VOTER_PLAN_STREAM = 13;

/** The plan that `npm run sim` runs for a seed. */
export function planOf(seed: number): Plan {
  if (seed >= FIRST_FENCING_SEED && seed < FIRST_FENCING_SEED + FENCING_SEEDS)
    return fencingPlanOf(seed);
  if (seed >= FIRST_DISK_SEED && seed < FIRST_DISK_SEED + DISK_SEEDS) return diskPlanOf(seed);
  if (seed >= FIRST_PARKING_SEED && seed < FIRST_PARKING_SEED + PARKING_SEEDS)
    return parkingPlanOf(seed);
  if (seed >= FIRST_DOUBLE_FAULT_SEED && seed < FIRST_DOUBLE_FAULT_SEED + DOUBLE_FAULT_SEEDS)
    return doubleFaultPlanOf(seed);
  if (seed < FIRST_VOTER_SEED || seed >= 2 * FIRST_VOTER_SEED) return drawPlan(seed);
  const drawn = drawPlanWithoutDamage(seed, seed % 5 === 0 ? 3 : 5);
  // A run has a fixed number of events. With fewer other requests it has more faults and changes of the voters.
  const plan = seed % 7 === 0 ? drawn : { ...withoutAdministrators(drawn), clients: 1 };
  return withVoterChanges(seed % 2 === 0 ? withDamage(plan) : plan);
}

/** The same plan with controllers that are formatted alone, and an administrator that adds and removes them. */
export function withVoterChanges(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + VOTER_PLAN_STREAM);
  const voterChanges = {
    initialVoters: pick(prng, [1, 1 + prng.below(plan.controllers)]),
    // Fewer than three voters survive no damage.
    minVoters: pick(prng, plan.usesSql === true ? [1, 3, 3] : [1, 1, 2, 3]),
    pauseMs: pick(prng, [30, 150, 150, 800]),
    autoJoins: prng.below(5) === 0,
  };
  if (plan.seed % 3 !== 1) return { ...plan, voterChanges };
  const initialVoters = plan.controllers - (Math.floor(plan.seed / 3) % plan.controllers);
  return { ...plan, voterChanges: { ...voterChanges, initialVoters, startsStatic: true } };
}
