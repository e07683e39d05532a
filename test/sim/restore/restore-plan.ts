/** Plans in which all controllers are lost several times at the end of the run. */

import { Prng } from "../../../src/base/prng.ts";
import { pick } from "../pick.ts";
import type { Plan } from "../plan.ts";

const PLAN_STREAM = 29;

export function withRestores(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + PLAN_STREAM);
  const restores = Array.from({ length: 2 + prng.below(2) }, () =>
    pick(prng, ["backup", "broker"] as const),
  );
  return { ...plan, restores };
}
