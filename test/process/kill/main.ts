/**
 * `npm run test:kill`: the long version of linearizable.test.ts, for example `node test/process/kill/main.ts --kills 1000 --seed 1`.
 * After a violation it exits with code 1 and prints the folder with the history, logs and databases.
 */

import { parseArgs } from "node:util";
import { print, printCounts, seconds, summary, wholeNumber } from "./report-text.ts";
import { type Progress, type Report, runKills } from "./run.ts";

const PROGRESS_INTERVAL_MS = 30_000;

const { kills, seed } = options();

// The controllers have their own process groups and would otherwise survive an interrupted run.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(130));

const startMs = performance.now();
let printedMs = startMs;
const report = await runKills({ seed, kills, onFault: printProgress });
printReport(report);
process.exitCode = report.violations.length === 0 ? 0 : 1;

function options(): { kills: number; seed: number } {
  try {
    const { values } = parseArgs({
      options: {
        kills: { type: "string", default: "1000" },
        seed: { type: "string", default: "1" },
      },
    });
    return { kills: wholeNumber("kills", values.kills), seed: wholeNumber("seed", values.seed) };
  } catch (error) {
    print((error as Error).message);
    print("usage: npm run test:kill -- [--kills N, default 1000] [--seed N, default 1]");
    process.exit(2);
  }
}

function printProgress(progress: Progress): void {
  const nowMs = performance.now();
  if (nowMs - printedMs < PROGRESS_INTERVAL_MS) return;
  printedMs = nowMs;
  const { kills: killed, stops, operations, acknowledgedWrites } = progress;
  print(
    `${seconds(nowMs - startMs)}: ${killed} kills, ${stops} stops, ${operations} operations, ` +
      `${acknowledgedWrites} writes acknowledged`,
  );
}

function printReport(report: Report): void {
  const { elapsedMs, stops, restarts, operations, names, acknowledgedWrites } = report;
  print(
    `seed ${report.seed}, ${seconds(elapsedMs)}: ${report.kills} kills, ${stops} stops, ${restarts} restarts`,
  );
  print(`${operations} operations on ${names} names, ${acknowledgedWrites} writes acknowledged`);
  printCounts("fault", report.faultCounts);
  printCounts("operation", report.outcomes);
  print(`no write after the leader was killed: ${summary(report.unavailableMs.killed)}`);
  print(`no write after the leader got SIGTERM: ${summary(report.unavailableMs.terminated)}`);
  print(`no write after the leader was stopped: ${summary(report.unavailableMs.stopped)}`);
  for (const violation of report.violations) print(`VIOLATION ${violation}`);
  print(
    report.evidence === null
      ? "linearizable, nothing lost"
      : `the evidence is in ${report.evidence}`,
  );
}
