/**
 * `npm run sim -- soak`: runs new seeds for some minutes, and reports the injected faults, the
 * reached and the unreached states. Each failing seed is printed with the command that reproduces
 * it.
 */

import { parseArgs } from "node:util";
import { drawPlan } from "../features.ts";
import { drawHttpPlan } from "../http/plan.ts";
import { formatLines, type Lines } from "./code-coverage.ts";
import { summarizeFailure } from "./failure-report.ts";
import { Pool } from "./pool.ts";
import { unreachedStates } from "./reachable.ts";
import { Tally } from "./tally.ts";

const USAGE = `usage: npm run sim -- soak [options]
  --minutes M   duration (default 10)
  --seed N      the first seed (default: from the current time)
  --http        simulate the HTTP path
  --code        also print the lines of src/raft, src/state and src/controller that no seed reached (slower)
`;
const PRINT_INTERVAL_MS = 60_000;

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function options(): { minutes: number; seed: number; code: boolean; http: boolean } {
  try {
    const { values } = parseArgs({
      options: {
        minutes: { type: "string", default: "10" },
        seed: { type: "string", default: String(Math.floor(Date.now() / 1000)) },
        http: { type: "boolean", default: false },
        code: { type: "boolean", default: false },
      },
    });
    const minutes = Number(values.minutes);
    const seed = Number(values.seed);
    if (!(minutes > 0)) throw new Error(`--minutes must be above 0, not "${values.minutes}"`);
    if (!Number.isSafeInteger(seed) || seed < 0) {
      throw new Error(`--seed must be a whole number of 0 or more, not "${values.seed}"`);
    }
    return { minutes, seed, code: values.code, http: values.http };
  } catch (error) {
    print(`${(error as Error).message}\n${USAGE}`);
    process.exit(2);
  }
}

function printCounts(title: string, counts: readonly (readonly [string, number])[]): void {
  if (counts.length > 0) print(`\n${title}`);
  for (const [what, count] of counts) print(`  ${String(count).padStart(10)}  ${what}`);
}

function printUnreachedLines(lines: Lines): void {
  print("\nlines of the core that no seed reached");
  for (const [path, unreached] of Object.entries(lines).sort()) {
    if (unreached.length > 0) print(`  ${path}: ${formatLines(unreached)}`);
  }
}

const { minutes, seed, code, http } = options();
const draw = http ? drawHttpPlan : drawPlan;
const tally = new Tally();
const pool = new Pool({ countsCode: code });
let next = seed;
let printedMs = 0;
print(`soak of ${minutes} minutes from seed ${seed} on ${pool.size} cores`);
await pool.runAll(
  () =>
    tally.elapsedMs < minutes * 60_000
      ? { plan: draw(next++), mutant: null, keepLines: false }
      : null,
  (run) => {
    tally.add(run);
    if (run.failure !== null) print(summarizeFailure(run));
    if (tally.elapsedMs - printedMs < PRINT_INTERVAL_MS) return;
    printedMs = tally.elapsedMs;
    print(tally.summary());
  },
);
printCounts("faults injected", tally.countsOf("fault "));
printCounts("changes of role", tally.countsOf("role "));
printCounts("records committed", tally.countsOf("record "));
const others = Object.entries(tally.counts).filter(([what]) => !/^(fault|role|record) /.test(what));
printCounts(
  "responses and other events",
  others.sort(([a], [b]) => (a < b ? -1 : 1)),
);
if (!http) {
  print("\nstates that no seed reached");
  for (const { state, why } of unreachedStates(tally.counts)) print(`  ${state}: ${why}`);
}
if (code) printUnreachedLines(await pool.unreached());
await pool.close();
print(`\n${tally.summary()}`);
process.exitCode = tally.broken.length === 0 ? 0 : 1;
