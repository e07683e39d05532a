/**
 * `npm run bench -- start`: the requests and the failover of `npm start`, beside an empty Worker
 * under Miniflare. Each `--checkout` adds a column for the folder of another build. All builds get
 * the same requests, so their memory is comparable.
 */

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { convertV4MiniflareOptions, Miniflare } from "miniflare";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { LOOPBACK } from "../../../host/ports.ts";
import { COMPATIBILITY } from "../../../host/workerd/process-config.ts";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { table } from "../../../tools/reference/markdown.ts";
import { currentCommit } from "../../harness/current-commit.ts";
import { ABORT_PATH } from "../../harness/deployment/usage.ts";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { median } from "../../harness/sample.ts";
import { BARE_WORKER } from "../http/bare-servers.ts";
import type { HttpJob } from "../http/job.ts";
import { HttpLoad } from "../http/load.ts";
import { thisMachine } from "../machine.ts";
import { count } from "../options.ts";
import { treePssMb } from "../processes.ts";
import { type Started, withNpmStart } from "./npm-start.ts";

const { values } = parseArgs({
  options: {
    rounds: { type: "string", default: "3" },
    /** The reads of all clients in one round. The other loads are fractions of it. */
    requests: { type: "string", default: "1000" },
    checkout: { type: "string", multiple: true, default: [] },
  },
});

const ROUNDS = count("--rounds", values.rounds);
const READS = count("--requests", values.requests);
const CHANGES = READS / 5;
const CLIENTS = 32;
const BROKER_IDS = [101, 102, 103];
const LISTENERS = [{ name: "PLAINTEXT", host: LOOPBACK, port: 9092 }];
/** The deployed Worker has no request that crashes a controller. This one adds it. */
const ABORTABLE_WORKER = "test/harness/deployment/metered-worker.ts";
const FAILOVERS_PER_ROUND = 3;
/** The previous leader follows again by then. */
const FAILOVER_INTERVAL_MS = 1500;
/** About the size of a broker in a response. */
const BARE_PATH = "/text/600";

/** The cells by the names of their rows. */
type Column = Record<string, string>;

interface Operation extends Pick<HttpJob, "port" | "token"> {
  readonly path: string;
  /** Each request has another `serial`. */
  readonly body?: (serial: number) => object;
}

process.once("exit", cleanUpOnExit());
const load = new HttpLoad();
let lastSerial = 1000;

const whole = (value: number): string => Math.round(value).toLocaleString("en-US");
const topicOf = (serial: number) => ({
  topic_name: `topic-${serial}`,
  replicas_assignments: { 0: BROKER_IDS },
});
const clientOf = ({ clusterUrl, token }: Started) =>
  new QuorateClient({ url: clusterUrl.origin, token });

async function medianOf(times: number, measure: () => Promise<number>): Promise<number> {
  const results: number[] = [];
  while (results.length < times) results.push(await measure());
  return median(results);
}

/** The rate of many clients and the latency of one, after a round of warm-up. */
async function cellOf({ path, body, ...server }: Operation, requests: number): Promise<string> {
  const run = (connections: number, length: number) => {
    const paths = Array.from({ length: Math.max(length, connections) }, () => path);
    const bodies = body && { bodies: paths.map(() => JSON.stringify(body(++lastSerial))) };
    return load.run({ ...server, paths, ...bodies, connections, warmUpMs: 0, durationMs: null });
  };
  await run(CLIENTS, requests);
  const rate = await medianOf(ROUNDS, async () => (await run(CLIENTS, requests)).requestsPerSecond);
  const latencyMs = await medianOf(ROUNDS, async () => (await run(1, requests / 10)).p50Ms);
  return `${whole(rate)}/s, ${latencyMs.toFixed(1)} ms`;
}

/** Returns the heartbeat of the last broker. */
async function joinBrokers({ brokers }: QuorateClient): Promise<object> {
  const heartbeat = { broker_epoch: -1, current_metadata_offset: Number.MAX_SAFE_INTEGER };
  for (const broker_id of BROKER_IDS) {
    const { value } = await brokers.register({ broker_id, listeners: LISTENERS });
    heartbeat.broker_epoch = value.broker_epoch;
    await brokers.heartbeat(broker_id, heartbeat);
  }
  return heartbeat;
}

async function measureRequests(started: Started): Promise<Column> {
  const { clusterUrl, token, pid } = started;
  const heartbeat = await joinBrokers(clientOf(started));
  const at = (path: string) => ({
    port: Number(clusterUrl.port),
    token,
    path: clusterUrl.pathname + path,
  });
  const broker = `/brokers/${BROKER_IDS.at(-1)}`;
  const registration = (broker_id: number) => ({ broker_id, listeners: LISTENERS });
  return {
    "Read a broker": await cellOf(at(broker), READS),
    "Send a heartbeat": await cellOf(
      { ...at(`${broker}/heartbeats`), body: () => heartbeat },
      READS,
    ),
    "Create a topic": await cellOf({ ...at("/topics"), body: topicOf }, CHANGES),
    "Register a broker": await cellOf({ ...at("/brokers"), body: registration }, CHANGES),
    "Memory after these requests": `${whole(treePssMb(pid))} MB`,
  };
}

async function measureFailoverMs(started: Started): Promise<number> {
  const client = clientOf(started);
  await joinBrokers(client);
  return medianOf(ROUNDS * FAILOVERS_PER_ROUND, async () => {
    await sleep(FAILOVER_INTERVAL_MS);
    const { value: before } = await client.quorum.get();
    const startMs = performance.now();
    await fetch(new URL(`${ABORT_PATH}?id=${before.leader_id}`, started.clusterUrl));
    await client.topics.create(topicOf(++lastSerial));
    const elapsedMs = performance.now() - startMs;
    const { value: after } = await client.quorum.get();
    if (after.leader_epoch === before.leader_epoch) throw new Error("There was no election");
    return elapsedMs;
  });
}

async function measureCheckout(checkout: string): Promise<Column> {
  const requests = await withNpmStart({ checkout }, measureRequests);
  const failoverMs = await withNpmStart({ checkout, main: ABORTABLE_WORKER }, measureFailoverMs);
  const startMs = await medianOf(ROUNDS, () =>
    withNpmStart({ checkout }, async ({ readyMs }) => readyMs),
  );
  return {
    ...requests,
    "Crash of the active controller, until the next write": `${whole(failoverMs)} ms`,
    "Start with a new cluster": `${(startMs / 1000).toFixed(1)} s`,
  };
}

async function measureEmptyWorker(): Promise<Column> {
  const script = await bundleWorker(BARE_WORKER);
  const durableObjects = { OBJECT: { className: "ConstantObject", useSQLite: true } };
  const miniflare = new Miniflare(
    convertV4MiniflareOptions({
      ...COMPATIBILITY,
      modules: true,
      cf: false,
      logRequests: false,
      script,
      durableObjects,
    }),
  );
  try {
    const port = Number((await miniflare.ready).port);
    return {
      "Call an empty Worker, for comparison": await cellOf({ port, path: BARE_PATH }, READS),
    };
  } finally {
    await miniflare.dispose();
  }
}

try {
  const own = {
    ...(await measureEmptyWorker()),
    ...(await measureCheckout(join(import.meta.dirname, "../../.."))),
  };
  const columns = [own];
  for (const checkout of values.checkout) columns.push(await measureCheckout(checkout));
  const rows = Object.keys(own).map((name) => [
    name,
    ...columns.map((cells) => cells[name] ?? "–"),
  ]);
  console.log(table(["measurement", "under Miniflare", ...values.checkout], rows));
  const { cores, cpu } = thisMachine();
  const date = new Date().toISOString().slice(0, 10);
  console.log(`\nMeasured on ${date} with build ${currentCommit()} on ${cores} cores (${cpu}).`);
} finally {
  await load.close();
}
