/**
 * `npm run bench -- cost`: counts what a cluster uses on the imitated platform, and prints its
 * monthly price on Cloudflare.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { freePorts } from "../../../host/ports.ts";
import { type Platform, startPlatform } from "../../harness/production/platform.ts";
import { monthlyCost } from "../../harness/production/prices.ts";
import { startBrokers } from "./brokers.ts";
import { startHttpBrokers } from "./http-brokers.ts";

interface Case {
  /** Starts the brokers, and returns the function that stops them. */
  readonly brokers?: (deployment: Platform, token: string) => Promise<() => Promise<void>>;
  readonly properties?: Readonly<Record<string, string>>;
  /** The interval of a health check and a scrape. */
  readonly probeMs?: number;
}

const CASES: Readonly<Record<string, Case & { readonly description: string }>> = {
  idle: { description: "no brokers; also measures the first request after the window" },
  monitored: {
    description: "the same with a health check and a scrape every 15 s",
    probeMs: 15_000,
  },
  unparked: {
    description: "no brokers, and parking switched off",
    properties: { "quorate.park.idle.ms": "0" },
  },
};
const DEFAULT_NAMES = [...Object.keys(CASES), "3-brokers", "100-brokers", "30-sockets", "30-plain"];

const USAGE = `npm run bench -- cost [case ...] [--seconds N] [--controllers N]

${Object.entries(CASES)
  .map(([name, { description }]) => `  ${name.padEnd(18)}${description}`)
  .join("\n")}
  N-brokers         N Kafka brokers behind a bridge, without changes
  N-sockets         N instances of BrokerSession with their WebSockets
  N-plain           the same with plain requests

Default: ${DEFAULT_NAMES.join(" ")}

  --seconds N       the window of each case (120)
  --controllers N   1, 3 or 5 (3)`;

/**
 * The verification after a start, and the removal of the first stored responses, are over by then.
 */
const SETTLE_MS = 15_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: "string", default: "120" },
    controllers: { type: "string", default: "3" },
    help: { type: "boolean" },
  },
});
const seconds = Number(values.seconds);
const controllerCount = Number(values.controllers);
const names = positionals.length > 0 ? positionals : DEFAULT_NAMES;
const isValid = seconds > 0 && [1, 3, 5].includes(controllerCount);
if (values.help || !isValid || !names.every((name) => caseOf(name) !== undefined)) {
  console.log(USAGE);
  process.exit(values.help ? 0 : 2);
}

console.log(
  "| 30 days | GB-s | object requests | Worker requests | rows written | rows read | logs, KB | list price | bill |",
);
console.log("|---|---|---|---|---|---|---|---|---|");
const notes: string[] = [];
for (const name of names) await measure(name, caseOf(name) as Case);
for (const note of notes) console.log(`\n${note}`);

function caseOf(name: string): Case | undefined {
  const [, digits, kind] = /^([1-9]\d*)-(brokers|sockets|plain)$/.exec(name) ?? [];
  if (kind === undefined) return CASES[name];
  const count = Number(digits);
  if (kind === "brokers") return { brokers: (...cluster) => startBrokers(...cluster, count) };
  return { brokers: ({ url }, token) => startHttpBrokers({ url, token }, count, kind === "plain") };
}

async function measure(name: string, { brokers, properties, probeMs }: Case): Promise<void> {
  const deployment = await startPlatform({ controllerCount, properties: properties ?? {} });
  try {
    const [firstPort] = await freePorts(controllerCount);
    const token = await deployment.createCluster(firstPort);
    const stopBrokers = brokers && (await brokers(deployment, token));
    const parks = brokers === undefined && properties === undefined;
    if (parks) await deployment.untilParked();
    await sleep(SETTLE_MS);
    await deployment.takeUsage();
    await runWindow(deployment, token, probeMs);
    const usage = await deployment.takeUsage();
    const cost = monthlyCost(usage, controllerCount);
    const { gigabyteSeconds, requests, rowsWritten, rowsRead, dollars, billDollars } = cost;
    const counts = [
      gigabyteSeconds,
      requests,
      cost.workerRequests,
      rowsWritten,
      rowsRead,
      cost.logKilobytes,
    ];
    const cells = counts.map((count) => Math.round(count).toLocaleString("en-US"));
    console.log(
      `| ${name} | ${cells.join(" | ")} | $${dollars.toFixed(2)} | $${billDollars.toFixed(2)} |`,
    );
    if (stopBrokers) await stopBrokers();
    if (parks && probeMs === undefined) notes.push(await firstRequest(deployment, token));
  } finally {
    await deployment.close();
  }
}

async function runWindow(deployment: Platform, token: string, probeMs?: number): Promise<void> {
  const endMs = performance.now() + 1000 * seconds;
  const { gateway } = deployment.clientOf(token);
  for (
    let dueMs = performance.now();
    probeMs !== undefined && dueMs < endMs - 1;
    dueMs += probeMs
  ) {
    await sleep(dueMs - performance.now());
    await Promise.all([gateway.isReady(), gateway.metrics()]);
  }
  await sleep(endMs - performance.now());
}

async function firstRequest(deployment: Platform, token: string): Promise<string> {
  const startMs = performance.now();
  await deployment.clientOf(token).accessTokens.create({ principal: "User:first" });
  const elapsedMs = Math.round(performance.now() - startMs);
  const { starts } = await deployment.takeUsage();
  return `The first change after the window has loaded ${starts} objects and taken ${elapsedMs} ms.`;
}
