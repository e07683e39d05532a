/** Shrinks a failing plan: removes everything without which the same invariant still breaks. */

import type { HttpPlan } from "../http/plan.ts";
import type { Plan, Rates, Speeds } from "../plan.ts";
import type { Failure } from "../simulate.ts";

/** Runs a plan; null when no invariant breaks. */
export type Attempt<P = Plan> = (plan: P) => Promise<Failure | null>;

const MAX_ATTEMPTS = 400;

/** The smallest plan found that breaks the same invariant as `plan`. */
export async function shrink<P extends Plan | HttpPlan>(plan: P, attempt: Attempt<P>): Promise<P> {
  const first = await attempt(plan);
  if (first === null) throw new Error(`Cannot shrink seed ${plan.seed}: no invariant breaks`);
  let attempts = 0;
  let smallest = plan;
  let failure = first;
  const accepts = async (smaller: P): Promise<boolean> => {
    attempts += 1;
    if (attempts > MAX_ATTEMPTS) return false;
    const found = await attempt(smaller);
    if (found?.invariant !== first.invariant) return false;
    smallest = smaller;
    failure = found;
    return true;
  };
  await accepts({
    ...smallest,
    faults: smallest.faults.filter(({ atMs }) => atMs <= failure.atMs),
  });
  const simplify = async (): Promise<unknown> => {
    if ("isHttp" in plan) return accepts({ ...smallest, faultsPerMille: 0 });
    for (const simpler of simplerWorlds(plan))
      await accepts({ ...smallest, ...simpler(smallest as Plan) });
  };
  await simplify();
  await shrinkFaults(() => smallest, accepts);
  await simplify();
  return smallest;
}

type Simpler = (plan: Plan) => Partial<Plan>;

/** Simplifications of the world, the largest first. */
function simplerWorlds(plan: Plan): Simpler[] {
  const noRates = Object.fromEntries(Object.keys(plan.rates).map((rate) => [rate, 0]));
  const rates = Object.keys(plan.rates).map((rate): Simpler => {
    return (now) => ({ rates: { ...now.rates, [rate]: 0 } });
  });
  const speeds: Partial<Speeds>[] = [
    { tailPerMille: 0 },
    { syncMs: 0 },
    { busyMs: 0 },
    { delayMs: 1, spreadMs: 0.5 },
  ];
  return [
    () => ({ rates: noRates as unknown as Rates }),
    ...rates,
    ...speeds.map(
      (speed): Simpler =>
        (now) => ({ speeds: { ...now.speeds, ...speed } }),
    ),
    ({ idempotencyKeys }) =>
      idempotencyKeys === undefined ? {} : { idempotencyKeys: { ...idempotencyKeys, perMille: 0 } },
    ({ idempotencyKeys }) => {
      if (idempotencyKeys === undefined) return {};
      const { lateRetryMs: _, ...rest } = idempotencyKeys;
      return { idempotencyKeys: rest };
    },
    ({ writeBehind }) =>
      writeBehind === undefined ? {} : { writeBehind: { ...writeBehind, tailBytes: 0 } },
    ({ writeBehind }) =>
      writeBehind === undefined ? {} : { writeBehind: { ...writeBehind, rows: 1, records: 1 } },
    () => ({ administrators: 0 }),
    ({ administrators }) => ({ administrators: Math.min(administrators, 1) }),
    () => ({ properties: {} }),
    ...Object.keys(plan.properties).map((name): Simpler => {
      return ({ properties }) => {
        const { [name]: _, ...others } = properties;
        return { properties: others };
      };
    }),
    () => ({ olderBuilds: [] }),
    (now) => ({ skewMs: now.skewMs.map(() => 0) }),
    () => ({ clients: 1 }),
    ({ clients }) => ({ clients: Math.min(clients, 2) }),
    () => ({ brokers: 1 }),
    ({ brokers }) => ({ brokers: Math.min(brokers, 3) }),
  ];
}

/** Removes ever smaller groups of faults (delta debugging). */
async function shrinkFaults<P extends Plan | HttpPlan>(
  now: () => P,
  accepts: (plan: P) => Promise<boolean>,
): Promise<void> {
  for (
    let size = Math.ceil(now().faults.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let from = 0; from < now().faults.length;) {
      const faults = now().faults.filter((_, i) => i < from || i >= from + size);
      if (!(await accepts({ ...now(), faults }))) from += size;
    }
  }
}
