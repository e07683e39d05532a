/** Makes the voters of a plan static, or lets them change. */

import { Prng } from "../../../src/base/prng.ts";
import { pick } from "../pick.ts";
import type { Plan } from "../plan.ts";
import { withFewerRequests } from "../smaller-plans.ts";

const VOTER_PLAN_STREAM = 13;

/** The same plan with the voters of controller.quorum.voters. Some advertise a wrong address. */
export function withStaticQuorum(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + VOTER_PLAN_STREAM);
  const ids = Array.from({ length: plan.controllers }, (_, index) => index + 1);
  return { ...plan, isStatic: true, misadvertisedIds: ids.filter(() => prng.below(2) === 0) };
}

/**
 * The same plan with controllers that are formatted alone, and an administrator that adds and
 * removes them. It upgrades a static quorum first. All advertise their real address, because a
 * removed voter could not be added again at a wrong one.
 */
export function withVoterChanges({ isStatic, misadvertisedIds, ...plan }: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + VOTER_PLAN_STREAM);
  const anyCount = 1 + prng.below(plan.controllers);
  const voterChanges = {
    initialVoters: pick(prng, [isStatic ? plan.controllers : 1, anyCount]),
    // Fewer than three voters survive no damage.
    minVoters: pick(prng, plan.usesSql === true ? [1, 3, 3] : [1, 1, 2, 3]),
    pauseMs: pick(prng, [30, 150, 150, 800]),
    autoJoins: prng.below(5) === 0,
    ...(isStatic && { startsStatic: true }),
  };
  return { ...withFewerRequests(plan), voterChanges };
}
