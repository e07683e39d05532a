/**
 * `npm run faults -- <workload> [options]`: runs a workload on real processes. Exits with code 1
 * after a violation.
 */

import { tmpdir } from "node:os";
import { Command, InvalidArgumentError, Option } from "commander";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { type Report, runWorkload, type WorkloadPlan } from "./driver/run-workload.ts";
import { SECURITIES } from "./network/security.ts";
import { damageWorkload } from "./workloads/damage.ts";
import { httpWorkload } from "./workloads/http.ts";
import { linearizableWorkload } from "./workloads/linearizable.ts";
import { mixedWorkload } from "./workloads/mixed.ts";
import { networkWorkload } from "./workloads/network.ts";
import { rollingWorkload } from "./workloads/rolling.ts";
import { soakWorkload } from "./workloads/soak.ts";

// `cleanUpOnExit` replaces the temporary folder with one that it removes.
const evidenceParent = tmpdir();
const program = new Command("npm run faults --");

addWorkload("linearizable", 1000, () => linearizableWorkload()).description(
  "topics over Kafka and HTTP under all faults of controllers",
);
addWorkload("http", 25, httpWorkload)
  .description("HTTP changes with idempotency keys, and subscribers of the log, under failovers")
  .option("--clients <n>", "HTTP clients", wholeNumber, 32)
  .option("--subscribers <n>", "subscribers of the log", wholeNumber, 100)
  .option("--rest-ms <n>", "average pause of a client between two requests", wholeNumber, 150);
addWorkload("damage", 200, damageWorkload).description(
  "the clients of linearizable, while bits flip in the database of one controller at a time",
);
addWorkload("rolling", 3, rollingWorkload)
  .description("a producer and topic creations while stock brokers restart one after the other")
  .option("--topics <n>", "all topics", wholeNumber, 100_000)
  .option("--stock-topics <n>", "the topics on the stock brokers", wholeNumber, 10_000)
  .option("--heap-mb <n>", "maximum heap of a stock broker", wholeNumber, 1024);
addWorkload("network", 12, networkWorkload)
  .description("controllers and stock brokers on separate hosts, under faults of the network")
  .addOption(
    new Option("--security <name>", "ssl has a dynamic quorum, sasl-ssl a static one")
      .choices(Object.keys(SECURITIES))
      .default("ssl"),
  );
addWorkload("soak", 1, ({ minutes }: { minutes: number }) =>
  soakWorkload({ minutes, print: printWithTime }),
)
  .description(
    "network with changes of the voters, for a long time; memory and storage must level off",
  )
  .option("--minutes <n>", "duration of the load", wholeNumber, 60)
  .option("--calm-ms <n>", "time between two faults", wholeNumber, 10_000);
addWorkload("mixed", 100, mixedWorkload)
  .description("Apache and Quorate voters in one quorum, which are killed, suspended and cut off")
  .option("--apache <n>", "Apache controllers among the three voters: 1 or 2", wholeNumber, 2)
  .option("--release <version>", "their release; with 3.9.2 the quorum is static", "4.3.1");

await program.parseAsync();

function addWorkload<T>(name: string, faults: number, plan: (options: T) => WorkloadPlan): Command {
  return program
    .command(name)
    .option("--faults <n>", "number of faults", wholeNumber, faults)
    .option("--seed <n>", "seed of the faults and requests", wholeNumber, 1)
    .option("--check-timing", "treat delays as violations; needs an idle machine")
    .action(async (options) => {
      cleanUpOnExit();
      let injected = 0;
      const onFault = (fault: string, writes: number): void => {
        printWithTime(`fault ${++injected} ${fault}, ${writes} writes acknowledged`);
      };
      const report = await runWorkload(plan(options), { ...options, evidenceParent, onFault });
      printReport(report);
      process.exitCode = report.violations.length === 0 ? 0 : 1;
    });
}

function wholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError("It must be a whole number.");
  return Number(text);
}

function printReport(report: Report): void {
  const { seed, faults, acknowledgedWrites, counts, durationsMs } = report;
  print(`\nseed ${seed}: ${faults.length} faults, ${acknowledgedWrites} writes acknowledged`);
  for (const name of Object.keys(counts).sort()) print(`  ${name}: ${counts[name]}`);
  for (const name of Object.keys(durationsMs).sort()) {
    const sorted = (durationsMs[name] ?? []).toSorted((a, b) => a - b);
    const at = (part: number) => sorted[Math.floor(part * (sorted.length - 1))]?.toFixed(0);
    print(`  ${name}: ${sorted.length} times, min ${at(0)}, median ${at(0.5)}, max ${at(1)} ms`);
  }
  for (const delay of report.delays) print(`DELAY ${delay}`);
  for (const violation of report.violations) print(`VIOLATION ${violation}`);
  print(report.evidence === null ? "no violation" : `the evidence is in ${report.evidence}`);
}

function printWithTime(line: string): void {
  print(`${(performance.now() / 1000).toFixed(0)} s: ${line}`);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
