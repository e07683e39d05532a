/**
 * `npm run bench`: measures three Apache controllers and three of Quorate on this machine, one
 * quorum at a time, and prints a table with the comparison. The measurements and goals are in
 * `test/bench/case`.
 */

import { cleanUpOnExit } from "../harness/exit-cleanup.ts";
import { checkWritable, writeLogs, writeProfiles, writeRun } from "./json.ts";
import { type Options, readOptions, USAGE } from "./options.ts";
import { isFullSize } from "./plan.ts";
import { Recorder } from "./recorder.ts";
import { runAll } from "./run.ts";
import { rowsOf, tableText } from "./table.ts";

if (process.argv.includes("--help")) {
  console.log(USAGE);
} else {
  const options = checkedOptions();
  if (options !== null) await main(options);
}

/** Null for invalid options: then an error was printed and nothing was started. */
function checkedOptions(): Options | null {
  try {
    const options = readOptions(process.argv.slice(2));
    checkWritable(options.jsonPath);
    return options;
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`);
    process.exitCode = 2;
    return null;
  }
}

async function main(options: Options): Promise<void> {
  const removeFolder = cleanUpOnExit();
  const recorder = new Recorder();
  // An interrupted run also keeps its samples.
  process.once("exit", () => report(options, recorder));
  // An error of one connection must not end a long run.
  process.on("uncaughtException", (error) => recorder.miss(`unknown, after ${error.stack}`));
  await runAll(options, recorder);
  // etcd is optional.
  const hasPassed = recorder.missing.every((what) => what.startsWith("etcd"));
  process.once("exit", removeFolder);
  // A step that has timed out may still wait.
  process.exit(hasPassed ? 0 : 1);
}

function report({ cases, plan, jsonPath }: Options, recorder: Recorder): void {
  const { samples, missing, profiles, logs } = recorder;
  const rows = cases.flatMap((one) => rowsOf(one, plan, samples));
  console.log(tableText(rows));
  for (const what of missing) console.log(`\nNot measured: ${what}`);
  for (const path of writeProfiles(jsonPath, profiles))
    console.log(`\nA CPU profile of the active controller is in ${path}`);
  for (const path of writeLogs(jsonPath, logs)) console.log(`Kept after a failure: ${path}`);
  writeRun(jsonPath, recorder, { isFullSize: isFullSize(plan), plan, rows });
}
