/** Lets the voters of a plan prefer some of them as the leader. */

import { Prng } from "../../../src/base/prng.ts";
import type { Plan } from "../plan.ts";

const PREFERENCE_PLAN_STREAM = 41;
const PROPERTY = "quorate.preferred.leaders";

export function withPreferredLeaders(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + PREFERENCE_PLAN_STREAM);
  const ids = Array.from({ length: plan.controllers }, (_, index) => index + 1);
  prng.shuffle(ids);
  const properties = { ...plan.properties, [PROPERTY]: ids.slice(0, 1 + prng.below(3)).join() };
  // A controller with a skewed clock has a fault, and never gets the leadership.
  const skewMs = plan.skewMs.map((ms) => Math.floor(ms / 5));
  // A handover needs 10 s without an election, so the faults leave some gaps of that length.
  const offsetMs = prng.below(20_000);
  const faults = plan.faults.filter(
    (fault) => "broker" in fault || (fault.atMs + offsetMs) % 20_000 < 9000,
  );
  return { ...plan, properties, skewMs, faults };
}

/** Best first. Empty if the plan has no preference. */
export function preferredIdsOf({ properties }: Plan): number[] {
  return properties[PROPERTY]?.split(",").map(Number) ?? [];
}
