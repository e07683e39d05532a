/**
 * `npm run test:rolling`: restarts three stock brokers one after the other, for example `npm run test:rolling -- --topics
 * 100000 --stock-topics 10000`. Exits with code 1 after a leader change of the quorum or a message that was not produced.
 */

import { parseArgs } from "node:util";
import { cleanUpOnExit } from "../../../harness/exit-cleanup.ts";
import { print, wholeNumber } from "../../process/kill/report-text.ts";
import { type RollingOptions, restartBrokers } from "./run.ts";

const DEFAULTS = { topics: "100000", "stock-topics": "10000", "heap-mb": "1024" };

const startedMs = performance.now();
const { topics, stockTopics, heapMb } = options();
cleanUpOnExit();
const { restarts, leaderChanges, produced, created } = await restartBrokers({
  topics,
  stockTopics,
  heapMb,
  onProgress: (line) => print(`${Math.round((performance.now() - startedMs) / 1000)} s  ${line}`),
});
print(
  "\n| broker | controlled shutdown, ms | exit after ms | start, ms | in all ISRs after ms |\n|---|---|---|---|---|",
);
for (const { brokerId, releasedMs, stopMs, startMs, inSyncMs } of restarts) {
  print(`| ${brokerId} | ${releasedMs} | ${stopMs} | ${startMs} | ${inSyncMs} |`);
}
print(`\nleader changes of the quorum: ${leaderChanges}`);
print(`messages: ${produced.sent} sent, ${produced.failures} failed ${produced.lastError}`);
print(
  `topics created meanwhile: ${created.topics}, the slowest in ${Math.round(created.longestMs)} ms`,
);
process.exitCode = leaderChanges === 0 && produced.failures === 0 ? 0 : 1;

function options(): Omit<RollingOptions, "onProgress"> {
  try {
    const { values } = parseArgs({
      options: Object.fromEntries(
        Object.entries(DEFAULTS).map(([name, value]) => [name, { type: "string", default: value }]),
      ),
    });
    const number = (name: keyof typeof DEFAULTS): number => wholeNumber(name, String(values[name]));
    return {
      topics: number("topics"),
      stockTopics: number("stock-topics"),
      heapMb: number("heap-mb"),
    };
  } catch (error) {
    print((error as Error).message);
    const known = Object.entries(DEFAULTS).map(
      ([name, value]) => `[--${name} N, default ${value}]`,
    );
    print(`usage: npm run test:rolling -- ${known.join(" ")}`);
    process.exit(2);
  }
}
