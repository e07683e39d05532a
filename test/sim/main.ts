/**
 * `npm run sim`: runs one seed, several seeds, or a plan from a file, with or without a planted
 * bug. A failure of a single run is shrunk and reported.
 */

import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { drawPlan } from "./features.ts";
import { drawHttpPlan, type HttpPlan } from "./http/plan.ts";
import { everyMutant } from "./mutant/every-mutant.ts";
import type { Plan } from "./plan.ts";
import type { Run } from "./simulate.ts";
import { reportFailure, summarizeFailure } from "./tool/failure-report.ts";
import { runJob } from "./tool/job.ts";
import { Pool } from "./tool/pool.ts";

const USAGE = `usage: npm run sim -- [options], or npm run sim -- soak [options]
  --seed N        the seed to run (default 1)
  --seeds COUNT   number of seeds from there on (default 1)
  --http          simulate the HTTP path: brokers, clients, gateways and controllers
  --plan FILE     the plan in this file instead of a seed
  --mutant NAME   run with this planted bug (test/sim/mutant)
  --timeline      print all events
`;

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function numberOf(name: string, text: string): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= 0) return value;
  print(`--${name} must be a whole number of 0 or more, not "${text}"\n${USAGE}`);
  process.exit(2);
}

function options() {
  try {
    return parseArgs({
      options: {
        seed: { type: "string", default: "1" },
        seeds: { type: "string", default: "1" },
        http: { type: "boolean", default: false },
        plan: { type: "string" },
        mutant: { type: "string" },
        timeline: { type: "boolean", default: false },
      },
    }).values;
  } catch (error) {
    print(`${(error as Error).message}\n${USAGE}`);
    process.exit(2);
  }
}

/** Reads a plan as a failure prints it, or a file of test/sim/regressions. */
function readPlan(path: string): Plan {
  try {
    const read = JSON.parse(readFileSync(path, "utf8")) as Plan | { readonly plan: Plan };
    const plan = "plan" in read ? read.plan : read;
    if (Array.isArray(plan.faults)) return plan;
    print(`${path} is not a plan: it has no faults`);
  } catch (error) {
    print(`Cannot read a plan from ${path}: ${(error as Error).message}`);
  }
  process.exit(2);
}

async function runOne(
  plan: Plan | HttpPlan,
  mutant: string | null,
  timeline: boolean,
): Promise<boolean> {
  const startedMs = performance.now();
  const run = await runJob({ plan, mutant, keepLines: timeline });
  if (timeline) for (const line of run.timeline) print(line);
  printRun(run, performance.now() - startedMs);
  if (run.failure !== null) print(await reportFailure(plan, mutant));
  return run.failure === null;
}

function printRun(run: Run, tookMs: number): void {
  const { seed, events, virtualMs, traceHash, operations, acknowledged, epochs, failure } = run;
  const seconds = (virtualMs / 1000).toFixed(1);
  print(
    `seed ${seed}: ${failure === null ? "ok" : `BROKEN ${failure.invariant}`}, ${events} events, ${seconds} virtual s, ` +
      `${operations} operations (${acknowledged} answered), ${epochs} epochs, trace ${traceHash}, ${tookMs.toFixed(0)} ms`,
  );
}

async function runMany(from: number, count: number, mutant: string | null): Promise<boolean> {
  const pool = new Pool();
  const broken: Run[] = [];
  const startedMs = performance.now();
  let next = from;
  let events = 0;
  const job = () => (next < from + count ? { plan: draw(next++), mutant, keepLines: false } : null);
  await pool.runAll(job, (run) => {
    events += run.events;
    if (run.failure === null) return;
    broken.push(run);
    print(summarizeFailure(run, mutant));
  });
  await pool.close();
  const seconds = (performance.now() - startedMs) / 1000;
  print(
    `${count} seeds, ${broken.length} broken, ${(count / seconds).toFixed(1)} seeds/s, ${(events / seconds).toFixed(0)} events/s`,
  );
  return broken.length === 0;
}

if (process.argv[2] === "soak") {
  process.argv.splice(2, 1);
  await import("./tool/soak.ts");
  process.exit();
}
const { seed, seeds, http, plan, mutant = null, timeline } = options();
const first = numberOf("seed", seed);
const count = numberOf("seeds", seeds);
if (count < 1 || (count > 1 && (plan !== undefined || timeline))) {
  print(`--seeds must be 1 or more, and 1 with --plan or --timeline\n${USAGE}`);
  process.exit(2);
}
if (mutant !== null && !everyMutant.some(({ name }) => name === mutant)) {
  print(
    `Unknown planted bug ${mutant}. Known are: ${everyMutant.map(({ name }) => name).join(", ")}`,
  );
  process.exit(2);
}
const isHttp = http || everyMutant.some((one) => one.name === mutant && one.isHttp);
const draw = isHttp ? drawHttpPlan : drawPlan;
// The reader of the output, such as `head`, may close it early.
process.stdout.on("error", () => process.exit(1));
const passed =
  count > 1
    ? await runMany(first, count, mutant)
    : await runOne(plan === undefined ? draw(first) : readPlan(plan), mutant, timeline);
process.exitCode = passed ? 0 : 1;
