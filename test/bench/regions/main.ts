/**
 * `npm run bench -- regions`: a broker's calls with the leader that each system ends up with, when
 * its members are in three regions and restart in turn. docs/reference/performance.md has the
 * method.
 */

import { parseArgs } from "node:util";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { checkWritable, defaultJsonPath, writeRun } from "../json.ts";
import { pageTableText } from "../page-table.ts";
import { Recorder } from "../recorder.ts";
import { compare, FULL, SMOKE } from "./comparison.ts";
import { startEtcd } from "./etcd-system.ts";
import { startApache, startSelfHosted } from "./kafka-systems.ts";
import { REGIONS_TABLE, ratioLines } from "./results.ts";
import type { System } from "./system.ts";
import { startWorker } from "./worker-system.ts";

const START_TIMEOUT_MS = 300_000;

const { values: options } = parseArgs({
  options: {
    smoke: { type: "boolean", default: false },
    ours: { type: "boolean", default: false },
    json: { type: "string", default: defaultJsonPath() },
  },
});
const plan = options.smoke ? SMOKE : FULL;
checkWritable(options.json);

const removeFolder = cleanUpOnExit();
const recorder = new Recorder();
await measure();
const { all: samples } = recorder.samples;
console.log([pageTableText(REGIONS_TABLE, samples), "", ...ratioLines(samples)].join("\n"));
writeRun(options.json, recorder, { isFullSize: !options.smoke });
for (const problem of recorder.missing) console.error(problem);
process.once("exit", removeFolder);
// A step that has timed out may still wait.
process.exit(recorder.missing.length === 0 ? 0 : 1);

async function measure(): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const rivals = options.ours ? {} : { apache: startApache, etcd: startEtcd };
  const starts = { worker: startWorker, "self-hosted": startSelfHosted, ...rivals };
  const systems: System[] = [];
  for (const [name, start] of Object.entries(starts)) {
    recorder.progress(`${name} starts`);
    const system = await recorder.attempt(name, () => start(cleanup), START_TIMEOUT_MS);
    if (system !== undefined) systems.push(system);
  }
  await compare(systems, plan, recorder);
}
