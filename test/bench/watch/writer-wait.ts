/**
 * `npm run bench -- watch writer-wait`: how long writers wait after `kill -9` of one of three
 * processes of examples/broker, with and without a supervisor that reports the crash.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { MetadataCache, QuorateClient } from "../../../client/quorate-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { table } from "../../../tools/reference/markdown.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { Quorate } from "../../harness/quorate.ts";
import { median } from "../../harness/sample.ts";
import { count } from "../options.ts";
import { values } from "./options.ts";

const REPLICAS = count("--replicas", values.replicas);
const ROUNDS = count("--rounds", values.rounds);
const IDS = [101, 102, 103];
const CRASHED_ID = 101;
/** The crashed broker leads two of these partitions, and follows the others. */
const ORDERS = IDS.flatMap((id) => {
  const others = IDS.filter((other) => other !== id);
  return [
    [id, ...others],
    [id, ...others.toReversed()],
  ];
});
const PROGRAM = join(import.meta.dirname, "../../../examples/broker/broker.ts");
/** The default. Within one session, only the first reported crash is fenced early. */
const SESSION_MS = 9000;
/** Between messages, and before a retry. A longer pause would hide part of a failover. */
const PAUSE_MS = 25;
const FAULTS = [
  { label: "An HTTP broker crashes, without a supervisor", isReported: false, restarts: false },
  {
    label: "An HTTP broker crashes, and its supervisor reports it",
    isReported: true,
    restarts: false,
  },
  { label: "The same, and the supervisor restarts it at once", isReported: true, restarts: true },
];

const until = (what: string, check: () => boolean) => waitUntil(what, 300_000, check, 100);

async function startControllers() {
  const properties = { "auto.leader.rebalance.enable": "false" };
  if (values.layout === "miniflare") {
    const deployment = await deploy({ controllerCount: 3, properties });
    const token = await deployment.createCluster();
    return {
      title: "Quorate under Miniflare",
      url: deployment.url,
      token,
      close: deployment.close,
    };
  }
  const quorate = await Quorate.start({ properties });
  const url = quorate.controllers.map(({ baseUrl }) => baseUrl).join();
  return { title: "Self-hosted Quorate", url, token: undefined, close: () => quorate.close() };
}

process.once("exit", cleanUpOnExit());
const { title, url, token, close } = await startControllers();
const client = new QuorateClient({ url, token });
const cache = new MetadataCache(client);
const folder = mkdtempSync(join(tmpdir(), "writer-wait-"));
const ports = await freePorts(IDS.length);
const processes = new Map<number, { child: ChildProcess; incarnationId: string }>();
process.prependOnceListener("exit", () => {
  for (const { child } of processes.values()) child.kill("SIGKILL");
});

function start(id: number): void {
  const incarnationId = crypto.randomUUID();
  const env = {
    ...process.env,
    QUORATE_URL: url,
    QUORATE_TOKEN: token,
    INCARNATION_ID: incarnationId,
    PORT: String(ports[IDS.indexOf(id)]),
    DATA_DIR: join(folder, String(id)),
  };
  const child = spawn(process.execPath, [PROGRAM, String(id)], { env, stdio: "ignore" });
  processes.set(id, { child, incarnationId });
}

/** Sends one message after another to a partition, and retries each at the next broker. */
class Writer {
  count = 0;
  longestMs = 0;
  readonly #path: string;
  #origin = "";
  #tries = 0;

  constructor(partitionId: number) {
    this.#path = `/orders/${partitionId}`;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const startMs = performance.now();
      while (!(await this.#send()) && !signal.aborted) await sleep(PAUSE_MS);
      this.longestMs = Math.max(this.longestMs, performance.now() - startMs);
      this.count += 1;
      await sleep(PAUSE_MS);
    }
  }

  async #send(): Promise<boolean> {
    const origin = this.#origin || `http://127.0.0.1:${ports[this.#tries++ % ports.length]}`;
    const init = { method: "POST", body: "message", signal: AbortSignal.timeout(2000) };
    const response = await fetch(origin + this.#path, init).catch(() => null);
    await response?.body?.cancel();
    this.#origin = response?.ok ? new URL(response.url).origin : "";
    return this.#origin !== "";
  }
}

async function createTopics(): Promise<void> {
  const configs = [{ name: "min.insync.replicas", value: "2" }];
  const orders = Object.fromEntries(ORDERS.entries());
  await client.topics.create({ topic_name: "orders", replicas_assignments: orders, configs });
  // The example sends a request a second for each replica that it follows, which would saturate
  // the machine. So the other partitions have one replica.
  for (const id of IDS) {
    const assignments = Array.from({ length: REPLICAS }, (_, index) => [index, [id]]);
    const replicas_assignments = Object.fromEntries(assignments);
    await client.topics.create({ topic_name: `idle-${id}`, replicas_assignments });
  }
}

const writers = ORDERS.map((_, partitionId) => new Writer(partitionId));

async function untilWritten(): Promise<void> {
  const counts = writers.map(({ count }) => count);
  await until("all writers continue", () =>
    writers.every(({ count }, i) => count > counts[i]! + 2),
  );
}

async function recover(): Promise<void> {
  const isInSync = () => cache.partitions("orders").every(({ isr }) => isr.length === IDS.length);
  await untilWritten();
  await until("all replicas are in sync", isInSync);
  await client.elections.elect({ election_type: "PREFERRED" });
  await untilWritten();
}

async function measure({ isReported, restarts }: (typeof FAULTS)[number]): Promise<number> {
  for (const writer of writers) writer.longestMs = 0;
  const { child, incarnationId } = processes.get(CRASHED_ID)!;
  const crashMs = performance.now();
  child.kill("SIGKILL");
  await once(child, "exit");
  if (isReported) await client.brokers.reportCrash(CRASHED_ID, incarnationId);
  if (restarts) start(CRASHED_ID);
  await untilWritten();
  const longestMs = Math.max(...writers.map((writer) => writer.longestMs));
  if (!restarts) start(CRASHED_ID);
  await recover();
  await sleep(Math.max(crashMs + SESSION_MS + 1000 - performance.now(), 500));
  return longestMs;
}

const end = new AbortController();
try {
  for (const id of IDS) start(id);
  await cache.start();
  await until("all brokers are active", () =>
    IDS.every((id) => cache.broker(id)?.is_fenced === false),
  );
  await createTopics();
  for (const writer of writers) void writer.run(end.signal);
  await recover();
  await sleep(500);
  const rows = [];
  for (const fault of FAULTS) {
    const waitsMs = [];
    for (let round = 0; round < ROUNDS; round++) waitsMs.push(await measure(fault));
    const seconds = (ms: number) => (ms / 1000).toFixed(ms < 2000 ? 2 : 1);
    rows.push([fault.label, seconds(median(waitsMs)), waitsMs.map(seconds).join(", ")]);
  }
  console.log(table(["Longest writer wait, in seconds", title, "each round"], rows));
} finally {
  end.abort();
  for (const { child } of processes.values()) child.kill("SIGKILL");
  await cache.close();
  await close();
}
