/**
 * `npm run test:all` and `npm run test:release`: run the layers with their long tests, also after a
 * failure, and print the time of each file. With `--resume` they continue the previous run: they
 * leave out the files that have passed with the same code.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants, setPriority } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { forgetPassedFiles, readPassedFiles } from "./passed-files.ts";
import { isReleaseTest, type Part, partsOf, queueOf, TIMED_RUNS } from "./suites.ts";

const MAIN = join(import.meta.dirname, "main.ts");
/** Tests with real processes often wait, so several parts run at a time. */
const LANES = 3;

const summary: string[] = [];

function addToSummary(name: string, hasPassed: boolean, startMs: number): void {
  const minutes = ((performance.now() - startMs) / 60_000).toFixed(1);
  summary.push(`${name.padEnd(20)} ${hasPassed ? "passed" : "FAILED"} ${minutes.padStart(5)} min`);
}

async function runTests(name: string, args: readonly string[], env = process.env): Promise<void> {
  const startMs = performance.now();
  const child = spawn(process.execPath, [MAIN, ...args, "--long", "--maxWorkers=1"], {
    env,
    stdio: ["ignore", "inherit", "inherit"],
  });
  // Threads inherit the priority, so it is set before the child has started those of the simulator.
  if (name === "sim") setPriority(child.pid!, constants.priority.PRIORITY_BELOW_NORMAL);
  const [exitCode] = await once(child, "exit");
  if (exitCode !== 0) process.exitCode = 1;
  addToSummary(name, exitCode === 0, startMs);
}

/** Takes parts from the queue until it is empty. */
async function runLane(queue: Part[]): Promise<void> {
  for (let part = queue.shift(); part !== undefined; part = queue.shift())
    await runTests(part.name, [part.layer, ...part.files, "--resume"]);
}

const flag = { type: "boolean", default: false } as const;
const { resume, release } = parseArgs({ options: { resume: flag, release: flag } }).values;
const isSelected = (path: string): boolean => isReleaseTest(path) === release;
if (!resume) forgetPassedFiles(isSelected);

const parts = partsOf(release ? "release" : "all");
const { shared = [], idle = [], sim = [], alone = [] } = Object.groupBy(parts, queueOf);
await Promise.all(Array.from({ length: LANES }, () => runLane(shared)));
// The simulator has a lower priority, and gets the CPU time in which the other tests wait.
await Promise.all([runLane(idle), runLane(sim)]);
await runLane(alone);
for (const { name, args, env } of release ? TIMED_RUNS : [])
  await runTests(name, args, { ...process.env, ...env });

addToSummary("total", process.exitCode !== 1, 0);
const times = readPassedFiles(true)
  .filter(({ path }) => isSelected(path))
  .sort((a, b) => a.seconds - b.seconds)
  .map(({ path, seconds }) => `${String(seconds).padStart(5)} s  ${path}`);
const count = parts.flatMap(({ files }) => files).length;
summary.push(`${times.length} of ${count} files have passed with the current code`);
process.stdout.write(`\n${[...times, "", ...summary].join("\n")}\n`);
