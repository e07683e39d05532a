/** Removes optional parts from a plan. */

import type { Plan } from "./plan.ts";

/** The same plan without idempotency keys. */
export function withoutIdempotencyKeys({ idempotencyKeys: _, ...plan }: Plan): Plan {
  return plan;
}

/** The same plan with stores that write all rows at once. */
export function withoutWriteBehind({ writeBehind: _, ...plan }: Plan): Plan {
  return plan;
}

/** The same plan with the usual work budget, and without time for the work of an event. */
export function withoutWorkLimits({ work: _, ...plan }: Plan): Plan {
  return plan;
}

/** The same plan without administrators, whose many requests would displace rare interleavings. */
export function withoutAdministrators(plan: Plan): Plan {
  const rates = { ...plan.rates, crashAfterRevocation: 0 };
  return { ...plan, rates, properties: {}, administrators: 0 };
}

/**
 * The same plan with at most one client and one administrator. A run has a fixed number of events,
 * so it then lasts longer.
 */
export function withFewerRequests(plan: Plan): Plan {
  return { ...plan, clients: 1, administrators: Math.min(plan.administrators, 1) };
}
