/**
 * `npm run bench -- clusters`: creates many clusters in one deployment under Miniflare, and
 * measures it after they have parked.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { freePorts } from "../../../host/ports.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { Inspector } from "../../harness/inspector.ts";
import { median, quantile } from "../../harness/sample.ts";
import { treeRssMb } from "../processes.ts";
import { openFiles, workerdPid } from "./workerd-usage.ts";

const USAGE = `npm run bench -- clusters [options]

  --clusters N       the number of clusters, which are created one after the other (1000)
  --controllers N    1, 3 or 5 for each cluster (3)
  --idle-seconds N   the time until a cluster parks (5). One thread runs all clusters that have not parked`;

const EVICTION_TIMEOUT_MS = 180_000;
const POLL_MS = 1000;
/** The clusters that get a request at the end. */
const WOKEN_COUNT = 20;

const { values } = parseArgs({
  options: {
    clusters: { type: "string", default: "1000" },
    controllers: { type: "string", default: "3" },
    "idle-seconds": { type: "string", default: "5" },
    help: { type: "boolean" },
  },
});
const count = Number(values.clusters);
const controllerCount = Number(values.controllers);
const idleMs = 1000 * Number(values["idle-seconds"]);
if (values.help || !(count >= 1 && idleMs > 0 && [1, 3, 5].includes(controllerCount))) {
  console.log(USAGE);
  process.exit(values.help ? 0 : 2);
}

const [inspectorPort = 0] = await freePorts(1);
const properties = { "quorate.park.idle.ms": String(idleMs) };
const deployment = await deploy({ controllerCount, properties, inspectorPort });
const tokens: string[] = [];
try {
  await deployment.owner.registry.list().all();
  await printMemory("before the first cluster");
  await measureCreations();
  await printMemory("after all have parked");
  await measureList();
  await measureBackups("first scheduled backup", 1);
  await printMemory("after all have parked again");
  await measureBackups("scheduled backup without changes", 2);
  await measureWakes();
} finally {
  await deployment.close();
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return Math.round(performance.now() - startMs);
}

function summary(timesMs: readonly number[]): string {
  return `median ${median(timesMs)} ms, p99 ${quantile(timesMs, 0.99)} ms, maximum ${Math.max(...timesMs)} ms`;
}

async function measureCreations(): Promise<void> {
  const timesMs: number[] = [];
  const create = async (): Promise<void> => {
    const { value } = await deployment.owner.cluster.create({ name: `c-${tokens.length}` });
    tokens.push(value.access_token ?? "");
  };
  const totalMs = await timed(async () => {
    while (tokens.length < count) timesMs.push(await timed(create));
  });
  const tenth = Math.ceil(count / 10);
  console.log(`${count} creations in ${Math.round(totalMs / 1000)} s: ${summary(timesMs)}`);
  console.log(`  the first ${tenth}: ${summary(timesMs.slice(0, tenth))}`);
  console.log(`  the last ${tenth}: ${summary(timesMs.slice(-tenth))}`);
}

/**
 * Waits until all controllers have parked, and until workerd has evicted their objects, which
 * closes their databases.
 */
async function printMemory(moment: string): Promise<void> {
  await deployment.untilParked(tokens.length * controllerCount);
  const pid = workerdPid();
  const databases = () =>
    openFiles(pid).filter((path) => /ControllerObject\/\w{64}\.sqlite$/.test(path));
  const endMs = performance.now() + EVICTION_TIMEOUT_MS;
  while (databases().length > 0 && performance.now() < endMs) await sleep(POLL_MS);
  const heapMb = ((await heapBytes()) / 1e6).toFixed(1);
  const files = `${openFiles(pid).length} open files, ${databases().length} objects loaded`;
  console.log(
    `${moment}: heap of the isolate ${heapMb} MB, RSS ${Math.round(treeRssMb(pid))} MB, ${files}`,
  );
}

async function heapBytes(): Promise<number> {
  const inspector = await Inspector.open(inspectorPort, "core:user:");
  // workerd collects garbage for the inspector only while the isolate handles a request.
  const timer = setInterval(() => void deployment.takeUsage().catch(() => null), POLL_MS / 10);
  return inspector.usedHeapBytes().finally(() => {
    clearInterval(timer);
    inspector.close();
  });
}

async function measureList(): Promise<void> {
  await deployment.takeUsage();
  let listed = 0;
  const elapsedMs = await timed(async () => {
    listed = (await deployment.owner.registry.list().all()).length;
  });
  const { calls } = await deployment.takeUsage();
  console.log(`list of ${listed} clusters: ${elapsedMs} ms, ${calls} calls to controllers`);
}

async function measureBackups(title: string, hour: number): Promise<void> {
  await deployment.takeUsage();
  deployment.lines.length = 0;
  const elapsedMs = await timed(() => deployment.backUp(hour * 3_600_000));
  const { calls } = await deployment.takeUsage();
  const events = ["backup-stored", "backup-skipped", "backup-failed", "woken"].map(
    (name) => `${deployment.lines.filter(({ event }) => event === name).length} ${name}`,
  );
  console.log(`${title}: ${elapsedMs} ms, ${calls} calls to controllers, ${events.join(", ")}`);
}

async function measureWakes(): Promise<void> {
  const timesMs: number[] = [];
  for (const [index, token] of tokens.slice(0, WOKEN_COUNT).entries()) {
    const { accessTokens } = deployment.clientOf(token, `c-${index}`);
    timesMs.push(await timed(() => accessTokens.create({ principal: "User:first" })));
  }
  console.log(`first change of ${timesMs.length} parked clusters: ${summary(timesMs)}`);
}
