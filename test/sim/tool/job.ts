/** The job of a worker thread: runs one plan, with or without a planted bug. */

import { drawPlan } from "../features.ts";
import type { HttpPlan } from "../http/plan.ts";
import { everyMutant } from "../mutant/every-mutant.ts";
import { WITHOUT_ASSERTIONS } from "../mutant/without-assertions.ts";
import type { Plan } from "../plan.ts";
import { type Run, simulate } from "../simulate.ts";
import type { Build } from "../world/controller-instance.ts";
import { everyInvariant } from "../world/every-invariant.ts";
import type { Invariant } from "../world/observation.ts";
import type { Builds } from "../world/world.ts";
import { CURRENT_BUILD, loadBuild, loadHttpBuild, type Patch } from "./build.ts";
import { OLDER_BUILD } from "./older-build.ts";

export interface Job {
  /** A seed, or a plan that differs from the one drawn from its seed. */
  readonly plan: number | Plan | HttpPlan;
  /** The name of a planted bug; null for the unchanged code. */
  readonly mutant: string | null;
  readonly keepLines: boolean;
}

const loaded = new Map<string, Promise<Build>>();

export async function runJob({ plan, mutant, keepLines }: Job): Promise<Run> {
  const drawn = typeof plan === "number" ? drawPlan(plan) : plan;
  if ("isHttp" in drawn) {
    const { simulateHttp } = await (mutant === null
      ? import("../http/simulate.ts")
      : loadHttpBuild(mutant, patchesOf(mutant)));
    return simulateHttp(drawn, keepLines);
  }
  const builds = await buildsFor(mutant);
  // Several invariants can break in the same step. The one that is to detect the planted bug gets
  // the first look.
  const { detectedBy } = everyMutant.find(({ name }) => name === mutant) ?? {};
  const isFirst = ({ name }: Invariant) => Number(name === detectedBy);
  const invariants = everyInvariant().sort((a, b) => isFirst(b) - isFirst(a));
  return simulate(drawn, builds, { keepLines, invariants });
}

async function buildsFor(mutant: string | null): Promise<Builds> {
  if (mutant === null) {
    return { current: CURRENT_BUILD, older: await load("older", OLDER_BUILD) };
  }
  const patches = patchesOf(mutant);
  // The older build has the bug too, so that an upgrade does not remove it.
  return {
    current: await load(mutant, patches),
    older: await load(`${mutant}-older`, [...patches, ...OLDER_BUILD]),
  };
}

function patchesOf(mutant: string): readonly Patch[] {
  const found = everyMutant.find(({ name }) => name === mutant);
  if (found === undefined) throw new Error(`Unknown planted bug ${mutant}`);
  return [...found.patches, ...(found.detectedBy === undefined ? [] : WITHOUT_ASSERTIONS)];
}

function load(name: string, patches: readonly Patch[]): Promise<Build> {
  let build = loaded.get(name);
  if (build === undefined) {
    build = loadBuild(name, patches);
    loaded.set(name, build);
  }
  return build;
}
