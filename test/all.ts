/** `npm run test:all`: runs the layers with their long tests, also after a failure, and prints the time of each. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants, setPriority } from "node:os";
import { join } from "node:path";
import { LAYERS, type Layer } from "./layers.ts";

/**
 * The lanes run at the same time, and the layers of a lane one after the other. Tests with real processes often wait, so
 * two of their files run at a time. The simulator needs only CPU time, and gets what the others leave.
 */
const LANE_OF: Readonly<Record<Layer, "simulator" | "Node" | "JVM" | null>> = {
  unit: "Node",
  sim: "simulator",
  process: "Node",
  kafka: "JVM",
  browser: "JVM",
  docs: "JVM",
  // It needs root.
  containers: null,
};

const MAIN = join(import.meta.dirname, "main.ts");
const summary: string[] = [];

function addToSummary(name: string, hasPassed: boolean, startMs: number): void {
  const minutes = ((performance.now() - startMs) / 60_000).toFixed(1);
  summary.push(`${name.padEnd(8)} ${hasPassed ? "passed" : "FAILED"} ${minutes.padStart(5)} min`);
}

async function runLayer(layer: Layer): Promise<void> {
  const startMs = performance.now();
  const child = spawn(process.execPath, [MAIN, layer, "--long", "--maxWorkers=1"], {
    stdio: ["ignore", "inherit", "inherit"],
  });
  // Threads inherit the priority, so it is set before the child has started those of the simulator.
  if (LANE_OF[layer] === "simulator")
    setPriority(child.pid!, constants.priority.PRIORITY_BELOW_NORMAL);
  const [exitCode] = await once(child, "exit");
  if (exitCode !== 0) process.exitCode = 1;
  addToSummary(layer, exitCode === 0, startMs);
}

const included = LAYERS.filter((layer) => LANE_OF[layer] !== null);
const lanes = Map.groupBy(included, (layer) => LANE_OF[layer]);
await Promise.all(
  [...lanes.values()].map(async (layers) => {
    for (const layer of layers) await runLayer(layer);
  }),
);
addToSummary("all", process.exitCode !== 1, 0);
process.stdout.write(`\n${summary.join("\n")}\n`);
