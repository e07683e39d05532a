/** `npm run bench -- compare`: compares this build with that of another checkout, in the cases P1 to P9. */

import { join } from "node:path";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { HttpLoad } from "../http/load.ts";
import { Load } from "../load/load.ts";
import { httpSuite } from "./http-suite.ts";
import { type Pair, runRound, type Suite } from "./interleave.ts";
import { grownClusterSuite, smallClusterSuite } from "./kafka-suites.ts";
import { type CompareOptions, readCompareOptions, USAGE } from "./options.ts";
import { ratiosOf, ratiosText } from "./ratios.ts";

if (process.argv.includes("--help")) {
  console.log(USAGE);
} else {
  const options = checkedOptions();
  if (options !== null) await main(options);
}

function checkedOptions(): CompareOptions | null {
  try {
    return readCompareOptions(process.argv.slice(2));
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`);
    process.exitCode = 2;
    return null;
  }
}

async function main({ basePath, cases, plan, partitions }: CompareOptions): Promise<void> {
  cleanUpOnExit();
  const checkoutPaths = { base: basePath, ours: join(import.meta.dirname, "../..") };
  const load = new Load();
  const httpLoad = new HttpLoad();
  const pairs: Pair[] = [];
  async function run<S extends { close(): Promise<void> }>(suite: Suite<S>, round: number) {
    const steps = suite.steps.filter((step) => cases.includes(step.case));
    if (steps.length > 0)
      pairs.push(...(await runRound({ ...suite, steps }, checkoutPaths, round)));
  }
  try {
    for (let round = 0; round < plan.rounds; round++) {
      console.error(`round ${round + 1} of ${plan.rounds}`);
      await run(smallClusterSuite({ load, plan }), round);
      await run(grownClusterSuite({ load, plan }, partitions), round);
      await run(httpSuite(httpLoad, plan), round);
    }
  } finally {
    await Promise.all([load.close(), httpLoad.close()]);
    // Also after a failure: the earlier rounds are valid.
    const ratios = ratiosOf(pairs);
    console.log(ratiosText(ratios));
    if (!ratios.every((ratio) => ratio.isWithinTolerance)) process.exitCode = 1;
  }
}
