/** Parses and validates the command line of `npm run bench -- compare`. */

import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { count } from "../options.ts";
import { FULL, type Plan, SMOKE } from "../plan.ts";
import { checkCheckout } from "./checkout.ts";

export const USAGE = `npm run bench -- compare <folder> [P1 ... P9] [options]

  folder             a checkout of the base build, with node_modules
  --rounds <n>       number of rounds, each with new processes (6)
  --partitions <n>   size of the cluster of P3, P4, P5, P8 and P9 (100000)
  --smoke            a short run, to check that it works

Exits with status 1 if a value is more than 15 % worse than that of the base.`;

const CASES = ["P1", "P2", "P3", "P4", "P5", "P6", "P7", "P8", "P9"];
/** The time after a kill depends on random election delays, so it needs more samples than in `npm run bench`. */
const COMPARISON: Plan = { ...FULL, rounds: 6, kills: 20, sizes: [100_000] };

export interface CompareOptions {
  readonly basePath: string;
  readonly cases: readonly string[];
  readonly plan: Plan;
  readonly partitions: number;
}

/** Throws an error with the reason for invalid options. */
export function readCompareOptions(args: readonly string[]): CompareOptions {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      smoke: { type: "boolean", default: false },
      rounds: { type: "string" },
      partitions: { type: "string" },
    },
  });
  const [folder, ...names] = positionals;
  if (folder === undefined) throw new Error("The folder of the base build is missing");
  const basePath = resolve(folder);
  checkCheckout(basePath);
  const cases = names.map((name) => name.toUpperCase());
  const unknown = cases.find((name) => !CASES.includes(name));
  if (unknown !== undefined) throw new Error(`Cannot compare ${unknown}. Allowed: P1 to P9`);
  const plan = values.smoke ? SMOKE : COMPARISON;
  return {
    basePath,
    cases: cases.length === 0 ? CASES : cases,
    plan: { ...plan, rounds: count("--rounds", values.rounds ?? `${plan.rounds}`) },
    partitions: count("--partitions", values.partitions ?? `${plan.sizes.at(-1)}`),
  };
}
