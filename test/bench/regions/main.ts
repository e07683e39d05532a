/**
 * `npm run bench -- regions`: a broker's calls with the leader that each system ends up with, when
 * its members are in three regions and restart in turn. docs/reference/performance.md has the
 * method.
 */

import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { resultsOf } from "../document/page.ts";
import { publish } from "../document/publish.ts";
import { checkWritable, defaultJsonPath, type Run, writeRun } from "../json.ts";
import { pageTableText } from "../page-table.ts";
import { Recorder } from "../recorder.ts";
import { compare, FULL, SMOKE } from "./comparison.ts";
import { startEtcd } from "./etcd-system.ts";
import { startApache, startSelfHosted } from "./kafka-systems.ts";
import { REGIONS_SECTION, REGIONS_TABLE, ratioLines } from "./results.ts";
import type { System } from "./system.ts";
import { startWorker } from "./worker-system.ts";

const START_TIMEOUT_MS = 300_000;

const { values: options } = parseArgs({
  options: {
    smoke: { type: "boolean", default: false },
    ours: { type: "boolean", default: false },
    document: { type: "boolean", default: false },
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
const problems = [...recorder.missing, ...(options.document ? writePage(options.json) : [])];
for (const problem of problems) console.error(problem);
process.once("exit", removeFolder);
// A step that has timed out may still wait.
process.exit(problems.length === 0 ? 0 : 1);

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

/** Returns the reasons if the run cannot be published. */
function writePage(path: string): readonly string[] {
  const run = JSON.parse(readFileSync(path, "utf8")) as Run;
  const results = resultsOf([{ ...run, path }], REGIONS_SECTION);
  if (results.objections.length > 0) return ["The page was not written.", ...results.objections];
  publish(results);
  return [];
}
