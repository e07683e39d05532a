/**
 * `npm run test:failover`: the long version of failover.test.ts, for example `node test/process/failover/main.ts --failovers 20
 * --clients 32 --subscribers 100`. After a violation it exits with code 1 and prints the folder with the history, logs and
 * databases.
 */

import { parseArgs } from "node:util";
import { print, printCounts, seconds, summary, wholeNumber } from "../kill/report-text.ts";
import { FAILOVER_KINDS } from "./failovers.ts";
import type { Report } from "./report.ts";
import { type RunOptions, runFailovers } from "./run.ts";

const DEFAULTS = {
  failovers: "20",
  clients: "32",
  subscribers: "100",
  seed: "1",
  "rest-ms": "150",
};

// The controllers have their own process groups and would otherwise survive an interrupted run.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(130));

const report = await runFailovers(options());
printReport(report);
process.exitCode = report.violations.length === 0 ? 0 : 1;

function options(): RunOptions {
  try {
    const { values } = parseArgs({
      options: Object.fromEntries(
        Object.entries(DEFAULTS).map(([name, value]) => [name, { type: "string", default: value }]),
      ),
    });
    const number = (name: keyof typeof DEFAULTS): number => wholeNumber(name, String(values[name]));
    return {
      failovers: number("failovers"),
      clients: number("clients"),
      subscribers: number("subscribers"),
      seed: number("seed"),
      restMs: number("rest-ms"),
      onFailover: (done, ms) => print(`failover ${done}: no write for ${ms.toFixed(0)} ms`),
    };
  } catch (error) {
    print((error as Error).message);
    const known = Object.entries(DEFAULTS).map(
      ([name, value]) => `[--${name} N, default ${value}]`,
    );
    print(`usage: npm run test:failover -- ${known.join(" ")}`);
    process.exit(2);
  }
}

function printReport(found: Report): void {
  const { elapsedMs, failovers, requests, retries, replays, acknowledgedWrites, events } = found;
  print(`seed ${found.seed}, ${seconds(elapsedMs)}: ${failovers.length} failovers`);
  print(`${requests} requests, ${retries} retries, ${replays} replayed responses`);
  print(`${acknowledgedWrites} writes acknowledged`);
  printCounts("attempt", found.ends);
  print(`errors that no gateway could avoid: ${found.excused}`);
  printCounts("topic", found.outcomes);
  for (const kind of FAILOVER_KINDS) {
    const ofKind = (valuesMs: readonly number[]): string =>
      summary(valuesMs.filter((_, index) => failovers[index]?.kind === kind));
    const unavailableMs = failovers.map((failover) => failover.unavailableMs);
    print(`${kind}: no write acknowledged: ${ofKind(unavailableMs)}`);
    print(`${kind}: longest request at a running gateway: ${ofKind(found.longestInFailoverMs)}`);
  }
  print(`longest wait of each patient client: ${summary(found.longestWaitMs)}`);
  print(`the same at running gateways: ${summary(found.longestAtLivingMs)}`);
  const total = events.reduce((sum, count) => sum + count, 0);
  const [least, most] = [Math.min(...events), Math.max(...events)];
  print(`${events.length} subscribers saw ${total} events in ${found.streams} streams`);
  print(`  of one subscriber: ${least} to ${most}`);
  for (const violation of found.violations) print(`VIOLATION ${violation}`);
  const hidden = found.violationCount - found.violations.length;
  if (hidden > 0) print(`and ${hidden} more`);
  print(
    found.evidence === null
      ? "linearizable, nothing lost, nothing done twice"
      : `the evidence is in ${found.evidence}`,
  );
}
