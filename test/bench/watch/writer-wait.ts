/**
 * `npm run bench -- watch writer-wait`: how long writers wait after `kill -9` of one of three
 * processes of examples/broker, with and without a supervisor that reports the crash. It measures
 * self-hosted controllers, and then the Worker under Miniflare.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { MetadataCache, QuorateClient } from "../../../client/quorate-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { cleanUpOnExit } from "../../harness/exit-cleanup.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { Quorate } from "../../harness/quorate.ts";
import { type SideName, UNDER_MINIFLARE } from "../../harness/sample.ts";
import { checkWritable, writeRun } from "../json.ts";
import { count } from "../options.ts";
import { pageTableText } from "../page-table.ts";
import { Recorder } from "../recorder.ts";
import { FULL_REPLICAS, values } from "./options.ts";
import { CRASHES, WRITER_WAIT_TABLE } from "./results.ts";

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
const PROPERTIES = { "auto.leader.rebalance.enable": "false" };

const until = (what: string, check: () => boolean) => waitUntil(what, 300_000, check, 100);

interface Controllers {
  readonly side: SideName;
  readonly url: string;
  readonly token: string | undefined;
  close(): Promise<void>;
}

const LAYOUTS: Readonly<Record<string, () => Promise<Controllers>>> = {
  async processes() {
    const quorate = await Quorate.start({ properties: PROPERTIES });
    const url = quorate.controllers.map(({ baseUrl }) => baseUrl).join();
    return { side: "quorate", url, token: undefined, close: () => quorate.close() };
  },
  async miniflare() {
    const { url, createCluster, close } = await deploy({
      controllerCount: 3,
      properties: PROPERTIES,
    });
    return { side: UNDER_MINIFLARE, url, token: await createCluster(), close };
  },
};

/** Sends one message after another to a partition, and retries each at the next broker. */
class Writer {
  count = 0;
  longestMs = 0;
  readonly #path: string;
  readonly #ports: readonly number[];
  #origin = "";
  #tries = 0;

  constructor(partitionId: number, ports: readonly number[]) {
    this.#ports = ports;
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
    const origin =
      this.#origin || `http://127.0.0.1:${this.#ports[this.#tries++ % this.#ports.length]}`;
    const init = { method: "POST", body: "message", signal: AbortSignal.timeout(2000) };
    const response = await fetch(origin + this.#path, init).catch(() => null);
    await response?.body?.cancel();
    this.#origin = response?.ok ? new URL(response.url).origin : "";
    return this.#origin !== "";
  }
}

async function createTopics(client: QuorateClient): Promise<void> {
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

/** The three brokers, and their writers. */
class Brokers {
  readonly #controllers: Controllers;
  readonly #ports: readonly number[];
  readonly #client: QuorateClient;
  readonly #cache: MetadataCache;
  readonly #writers: readonly Writer[];
  readonly #folder = mkdtempSync(join(tmpdir(), "writer-wait-"));
  readonly #processes = new Map<number, { child: ChildProcess; incarnationId: string }>();
  readonly #end = new AbortController();

  constructor(controllers: Controllers, ports: readonly number[]) {
    this.#controllers = controllers;
    this.#ports = ports;
    this.#client = new QuorateClient({ url: controllers.url, token: controllers.token });
    this.#cache = new MetadataCache(this.#client);
    this.#writers = ORDERS.map((_, partitionId) => new Writer(partitionId, ports));
    process.prependOnceListener("exit", () => this.#killAll());
  }

  async start(): Promise<void> {
    for (const id of IDS) this.#startBroker(id);
    await this.#cache.start();
    await until("all brokers are active", () =>
      IDS.every((id) => this.#cache.broker(id)?.is_fenced === false),
    );
    await createTopics(this.#client);
    for (const writer of this.#writers) void writer.run(this.#end.signal);
    await this.#recover();
    await sleep(500);
  }

  /** Returns the longest wait of a writer, in milliseconds. */
  async crash({ isReported, restarts }: (typeof CRASHES)[number]): Promise<number> {
    for (const writer of this.#writers) writer.longestMs = 0;
    const { child, incarnationId } = this.#processes.get(CRASHED_ID)!;
    const crashMs = performance.now();
    child.kill("SIGKILL");
    await once(child, "exit");
    if (isReported) await this.#client.brokers.reportCrash(CRASHED_ID, incarnationId);
    if (restarts) this.#startBroker(CRASHED_ID);
    await this.#untilWritten();
    const longestMs = Math.max(...this.#writers.map((writer) => writer.longestMs));
    if (!restarts) this.#startBroker(CRASHED_ID);
    await this.#recover();
    await sleep(Math.max(crashMs + SESSION_MS + 1000 - performance.now(), 500));
    return longestMs;
  }

  async close(): Promise<void> {
    this.#end.abort();
    this.#killAll();
    await this.#cache.close();
  }

  #startBroker(id: number): void {
    const incarnationId = crypto.randomUUID();
    const env = {
      ...process.env,
      QUORATE_URL: this.#controllers.url,
      QUORATE_TOKEN: this.#controllers.token,
      INCARNATION_ID: incarnationId,
      PORT: String(this.#ports[IDS.indexOf(id)]),
      DATA_DIR: join(this.#folder, String(id)),
    };
    const child = spawn(process.execPath, [PROGRAM, String(id)], { env, stdio: "ignore" });
    this.#processes.set(id, { child, incarnationId });
  }

  #killAll(): void {
    for (const { child } of this.#processes.values()) child.kill("SIGKILL");
  }

  async #untilWritten(): Promise<void> {
    const counts = this.#writers.map(({ count }) => count);
    await until("all writers continue", () =>
      this.#writers.every(({ count }, i) => count > counts[i]! + 2),
    );
  }

  async #recover(): Promise<void> {
    await this.#untilWritten();
    // The cache may still show the ISRs from before the crash.
    const { offset } = await this.#client.brokers.get(CRASHED_ID);
    await this.#cache.waitFor(offset ?? 0);
    await until("all replicas are in sync", () =>
      this.#cache.partitions("orders").every(({ isr }) => isr.length === IDS.length),
    );
    await this.#client.elections.elect({ election_type: "PREFERRED" });
    await this.#untilWritten();
  }
}

async function measure(controllers: Controllers, recorder: Recorder): Promise<void> {
  const { side } = controllers;
  const brokers = new Brokers(controllers, await freePorts(IDS.length));
  try {
    await brokers.start();
    for (const crash of CRASHES) {
      for (let round = 0; round < ROUNDS; round++) {
        const value = await brokers.crash(crash);
        const metric = crash.label;
        recorder.samples.add({ case: "writer-wait", metric, side, round, value, unit: "ms" });
        recorder.progress(`${side}, ${metric}: ${Math.round(value)} ms`);
      }
    }
  } finally {
    await brokers.close();
    await controllers.close();
  }
}

checkWritable(values.json);
process.once("exit", cleanUpOnExit());
const recorder = new Recorder();
for (const [layout, start] of Object.entries(LAYOUTS))
  if (layout === (values.layout ?? layout)) await measure(await start(), recorder);
console.log(pageTableText(WRITER_WAIT_TABLE, recorder.samples.all));
writeRun(values.json, recorder, { isFullSize: REPLICAS === FULL_REPLICAS });
