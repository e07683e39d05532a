/**
 * `npm run test:all`: runs the layers with their long tests, also after a failure, and prints the
 * time of each. With `--resume` it continues the previous run: it leaves out the files that have
 * passed with the same code.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, rmSync } from "node:fs";
import { constants, setPriority } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { LAYERS, type Layer } from "./layers.ts";
import { PASSED_FOLDER, readPassedFiles } from "./passed-files.ts";

/** Tests of one layer. Without `paths`, all of them. */
interface Part {
  readonly lane: "simulator" | "Node" | "JVM" | "mixed";
  readonly paths?: readonly string[];
}

/** About half of the time of the layer `kafka`. */
const MIXED_PATHS = ["mixed", "replacement", "migration", "fencing"].map(
  (name) => `test/kafka/${name}`,
);
const OTHER_KAFKA_PATHS = readdirSync(join(import.meta.dirname, "kafka"))
  .map((name) => `test/kafka/${name}`)
  .filter((path) => !MIXED_PATHS.includes(path));

/**
 * The lanes run at the same time, and the parts of a lane one after the other. Tests with real
 * processes often wait, so three of their files run at a time. The simulator needs only CPU time,
 * and gets what the others leave.
 */
const PARTS: Readonly<Record<Layer, readonly Part[]>> = {
  unit: [{ lane: "Node" }],
  sim: [{ lane: "simulator" }],
  process: [{ lane: "Node" }],
  system: [{ lane: "Node" }],
  kafka: [
    { lane: "JVM", paths: [...OTHER_KAFKA_PATHS, "test/bench"] },
    { lane: "mixed", paths: MIXED_PATHS },
  ],
  browser: [{ lane: "mixed" }],
  docs: [{ lane: "Node" }],
  production: [{ lane: "JVM" }],
  // It needs root.
  containers: [],
};

const MAIN = join(import.meta.dirname, "main.ts");
const summary: string[] = [];

function addToSummary(name: string, hasPassed: boolean, startMs: number): void {
  const minutes = ((performance.now() - startMs) / 60_000).toFixed(1);
  summary.push(`${name.padEnd(12)} ${hasPassed ? "passed" : "FAILED"} ${minutes.padStart(5)} min`);
}

async function runPart(layer: Layer, { lane, paths = [] }: Part): Promise<void> {
  const startMs = performance.now();
  const args = [MAIN, layer, ...paths, "--long", "--resume", "--maxWorkers=1"];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "inherit", "inherit"] });
  // Threads inherit the priority, so it is set before the child has started those of the simulator.
  if (lane === "simulator") setPriority(child.pid!, constants.priority.PRIORITY_BELOW_NORMAL);
  const [exitCode] = await once(child, "exit");
  if (exitCode !== 0) process.exitCode = 1;
  addToSummary(paths.length > 0 ? `${layer}, ${lane}` : layer, exitCode === 0, startMs);
}

const { values } = parseArgs({ options: { resume: { type: "boolean" } } });
if (!values.resume)
  rmSync(join(import.meta.dirname, "..", PASSED_FOLDER), { recursive: true, force: true });
const parts = LAYERS.flatMap((layer) => PARTS[layer].map((part) => ({ layer, part })));
const lanes = Map.groupBy(parts, ({ part }) => part.lane);
await Promise.all(
  [...lanes.values()].map(async (lane) => {
    for (const { layer, part } of lane) await runPart(layer, part);
  }),
);
addToSummary("all", process.exitCode !== 1, 0);
summary.push(`${readPassedFiles(true).length} files have passed with the current code`);
process.stdout.write(`\n${summary.join("\n")}\n`);
