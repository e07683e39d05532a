/** `npm run bench -- network`: Quorate, Apache and etcd with TLS and round trips of 1, 20 and 80 ms between their members. */

import { cpSync, globSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { measureFloor } from "../floor.ts";
import { checkWritable } from "../json.ts";
import { count } from "../options.ts";
import { Comparison, FULL, SMOKE } from "./comparison.ts";
import { startEtcdSystem } from "./etcd-system.ts";
import { KafkaSystem } from "./kafka-system.ts";
import { createMachines, type Machines } from "./machines.ts";
import { countElections } from "./quiet.ts";
import { buildQuorate, startApacheQuorum, startQuorateQuorum } from "./quorums.ts";
import { Recorder } from "./recorder.ts";
import { tableLines, verdictLines } from "./results.ts";
import type { System } from "./system.ts";

const USAGE = `npm run bench -- network [options]

  --json <file>      path of the JSON file (bench/results/network-<time>.json); the logs are copied to <file>.logs
  --quiet <minutes>  instead of the comparison, counts the elections of idle quorums of Quorate
  --ours             only Quorate
  --smoke            a short run with two round trips, to check that it works`;
const START_TIMEOUT_MS = 200_000;
const SYSTEM_FOLDER = /^(quorate|apache|etcd)(-\d+)?$/;

const { values } = parseArgs({
  options: {
    json: { type: "string" },
    quiet: { type: "string" },
    ours: { type: "boolean" },
    smoke: { type: "boolean" },
    help: { type: "boolean" },
  },
});
if (values.help) {
  console.log(USAGE);
  process.exit();
}
const minutes = values.quiet === undefined ? 0 : count("--quiet", values.quiet);
const time = new Date().toISOString().replaceAll(":", "-").slice(0, 19);
const jsonPath = resolve(
  values.json ?? join(import.meta.dirname, `../results/network-${time}.json`),
);
checkWritable(jsonPath);
const removeFolder = cleanUpOnExit();
const folder = tmpdir();
const recorder = new Recorder(jsonPath, (await measureFloor()).flushMs);
// An error of one connection must not end a long run.
process.on("uncaughtException", (error) => recorder.miss(`unknown, after ${error.stack}`));
const plan = values.smoke ? SMOKE : FULL;
const limitMs = plan.limitMs + minutes * 60_000;
await recorder.attempt("the rest of the run", limitMs, async () => {
  const program = await buildQuorate(join(folder, "package"));
  await (minutes > 0 ? countElections({ folder, program, minutes }, recorder) : compare(program));
});
report();
// A step that has timed out may still wait. The processes on all machines end with this one.
process.once("exit", removeFolder);
process.exit(recorder.run.missing.every((what) => what.endsWith("no time")) ? 0 : 1);

async function compare(program: string): Promise<void> {
  const starts: Record<string, (machines: Machines) => Promise<System>> = {
    quorate: async (on) => new KafkaSystem(on, await startQuorateQuorum(on, program)),
    ...(!values.ours && {
      apache: async (on) => new KafkaSystem(on, await startApacheQuorum(on)),
      etcd: startEtcdSystem,
    }),
  };
  const systems: System[] = [];
  for (const [name, start] of Object.entries(starts)) {
    await recorder.attempt(name, START_TIMEOUT_MS, async () => {
      const machines = await createMachines(join(folder, name), Math.max(...plan.roundTripsMs));
      const system = await start(machines);
      await system.settledLeader();
      systems.push(system);
      recorder.progress(`${name} runs`);
    });
  }
  const comparison = new Comparison(systems, plan, recorder);
  await comparison.losses();
  await comparison.loads();
}

function report(): void {
  recorder.update({});
  const { run } = recorder;
  if (minutes === 0) console.log(`${tableLines(run).join("\n")}\n`);
  console.log(verdictLines(run).join("\n"));
  for (const what of run.missing) console.log(`\nNot measured: ${what}`);
  console.log(`\n${run.minutes.toFixed(1)} minutes; all samples are in ${jsonPath}`);
  for (const system of readdirSync(folder).filter((name) => SYSTEM_FOLDER.test(name))) {
    const paths = globSync(["*.log", "*/server.log"], { cwd: join(folder, system) });
    for (const path of paths)
      cpSync(join(folder, system, path), join(`${jsonPath}.logs`, system, path));
  }
}
