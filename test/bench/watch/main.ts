/**
 * `npm run bench -- watch`: brokers on the HTTP API register, watch their metadata and send heartbeats. It measures how long a new
 * topic takes from its request to the last watcher, and counts the heartbeats and streams that fail.
 */

import { Agent, type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { parseArgs } from "node:util";
import { deploy } from "../../harness/deployment/deployment.ts";
import { Quorate } from "../../harness/quorate.ts";
import { waitMs } from "../../harness/wait.ts";

const FIRST_BROKER_ID = 101;
/** The brokers that start at the same time. */
const STARTING = 10;
const TOPIC_INTERVAL_MS = 700;
/** Longer than any COMMIT event. */
const TAIL_CHARACTERS = 128;

const { values } = parseArgs({
  options: {
    brokers: { type: "string", default: "1000" },
    topics: { type: "string", default: "30" },
    /** `processes`: all brokers use the gateway of the active controller, or with `spread` all three. Or `miniflare`. */
    layout: { type: "string", default: "processes" },
    spread: { type: "boolean", default: false },
    /** Kafka's default. */
    "heartbeat-ms": { type: "string", default: "2000" },
    /** Each broker watches while the later ones join. Otherwise the watches begin when all have joined. */
    "watch-early": { type: "boolean", default: false },
  },
});

const HEARTBEAT_INTERVAL_MS = Number(values["heartbeat-ms"]);
/** The same ratio as in Kafka's defaults. */
const properties = { "broker.session.timeout.ms": String(4.5 * HEARTBEAT_INTERVAL_MS) };

interface Target {
  /** The URLs of the cluster at its gateways. */
  readonly urls: readonly string[];
  readonly headers: Readonly<Record<string, string>>;
  close(): Promise<void>;
}

async function startTarget(): Promise<Target> {
  if (values.layout === "miniflare") {
    const deployment = await deploy({ controllerCount: 3, properties });
    const token = await deployment.createCluster();
    const url = `${deployment.url}/kafka/v3/clusters/${await deployment.clientOf(token).cluster.id()}`;
    return { urls: [url], headers: { Authorization: `Bearer ${token}` }, close: deployment.close };
  }
  const quorate = await Quorate.start({ properties });
  const gateways = values.spread ? quorate.controllers : [await quorate.active()];
  const urls = gateways.map(({ baseUrl }) => `${baseUrl}/kafka/v3/clusters/${quorate.clusterId}`);
  return { urls, headers: {}, close: () => quorate.close() };
}

const target = await startTarget();
const failures = new Map<string, number>();
const heartbeatsMs: number[] = [];
let isOver = false;

function countFailure(what: string, error: unknown): void {
  const key = `${what}: ${String(error).slice(0, 120)}`;
  if (!isOver) failures.set(key, (failures.get(key) ?? 0) + 1);
}

/** A client with connections of its own. Unlike `MetadataCache` it keeps no copy, so that one process can run all brokers. */
class Connection {
  readonly #agent = new Agent({ keepAlive: true });
  readonly #url: string;

  constructor(index: number) {
    this.#url = target.urls[index % target.urls.length] ?? "";
  }

  async send(path: string, body: object | null, more = {}): Promise<IncomingMessage> {
    const headers = { ...target.headers, "Content-Type": "application/json", ...more };
    const options = { method: body === null ? "GET" : "POST", agent: this.#agent, headers };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(this.#url + path, options, resolve)
        .on("error", reject)
        .end(body === null ? undefined : JSON.stringify(body)),
    );
    if ((response.statusCode ?? 0) < 300) return response;
    throw new Error(`${response.statusCode} ${await text(response)}`);
  }

  close(): void {
    this.#agent.destroy();
  }
}

class Broker extends Connection {
  offset = -1;
  isFenced = true;
  /** When `offset` was reached. */
  updatedMs = 0;

  async start(broker_id: number): Promise<void> {
    const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
    const { broker_epoch } = JSON.parse(
      await text(await this.send("/brokers", { broker_id, listeners })),
    );
    await this.#heartbeat(broker_id, broker_epoch);
    void this.#keepAlive(broker_id, broker_epoch);
  }

  /** One heartbeat at a time, as a real broker sends them. Otherwise an overloaded machine never recovers. */
  async #keepAlive(id: number, brokerEpoch: number): Promise<void> {
    for (await waitMs(HEARTBEAT_INTERVAL_MS); !isOver; await waitMs(HEARTBEAT_INTERVAL_MS))
      await this.#heartbeat(id, brokerEpoch);
  }

  /** Resolves when the broker has its image. */
  async startWatch(id: number): Promise<void> {
    void this.#watch(id);
    while (this.offset < 0) await waitMs(10);
  }

  async #heartbeat(id: number, broker_epoch: number): Promise<void> {
    const startMs = performance.now();
    try {
      const body = { broker_epoch, current_metadata_offset: Math.max(this.offset, broker_epoch) };
      this.isFenced = JSON.parse(
        await text(await this.send(`/brokers/${id}/heartbeats`, body)),
      ).is_fenced;
      heartbeatsMs.push(performance.now() - startMs);
      if (this.isFenced) countFailure("heartbeat", "the broker is fenced");
    } catch (error) {
      countFailure("heartbeat", error);
    }
  }

  async #watch(id: number): Promise<void> {
    for (let lastId = ""; !isOver; await waitMs(100)) {
      try {
        let tail = "";
        for await (const chunk of await this.send(`/watch?broker=${id}`, null, {
          "Last-Event-ID": lastId,
        })) {
          tail = (tail + (chunk as Buffer).subarray(-TAIL_CHARACTERS).toString()).slice(
            -TAIL_CHARACTERS,
          );
          if (/(^|\n): (?!heartbeat).*\n\n$/.test(tail))
            countFailure("stream", tail.split("\n").at(-3));
          const found = /id: ((\d+)\S*)\n.*\n\n$/.exec(tail);
          if (found === null) continue;
          [lastId, this.offset, this.updatedMs] = [
            found[1] ?? "",
            Number(found[2]),
            performance.now(),
          ];
        }
      } catch (error) {
        countFailure("stream", error);
      }
    }
  }
}

function summary(timesMs: readonly number[]): string {
  const sorted = timesMs.toSorted((a, b) => a - b);
  const at = (share: number) => sorted[Math.floor(share * (sorted.length - 1))]?.toFixed(0);
  return `median ${at(0.5)} ms, 90% ${at(0.9)} ms, maximum ${at(1)} ms of ${sorted.length}`;
}

const brokers = Array.from({ length: Number(values.brokers) }, (_, index) => new Broker(index));
const administrator = new Connection(0);

async function forEachBroker(run: (broker: Broker, id: number) => Promise<void>): Promise<void> {
  const waiting = brokers.entries();
  const runNext = async () => {
    for (const [index, broker] of waiting) {
      await run(broker, FIRST_BROKER_ID + index);
      if (index % 200 === 199)
        console.log(
          `${(performance.now() / 1000).toFixed(0)} s: broker ${index + 1}, ${failures.size} kinds of failures`,
        );
    }
  };
  await Promise.all(Array.from({ length: STARTING }, runNext));
}

try {
  const startMs = performance.now();
  await forEachBroker(async (broker, id) => {
    await broker.start(id);
    if (values["watch-early"]) await broker.startWatch(id);
  });
  if (!values["watch-early"]) await forEachBroker((broker, id) => broker.startWatch(id));
  console.log(
    `${brokers.length} brokers joined in ${((performance.now() - startMs) / 1000).toFixed(1)} s`,
  );
  console.log(`heartbeats while joining: ${summary(heartbeatsMs.splice(0))}`);
  const delaysMs: number[] = [];
  for (let index = 0; index < Number(values.topics); index++) {
    await waitMs(TOPIC_INTERVAL_MS);
    const sentMs = performance.now();
    // Each broker has a replica, so each watcher receives the topic.
    const replicas_assignments = Object.fromEntries(
      brokers.flatMap((_, at) =>
        at % 3 === 0
          ? [[at / 3, [0, 1, 2].map((next) => FIRST_BROKER_ID + ((at + next) % brokers.length))]]
          : [],
      ),
    );
    const response = await administrator.send("/topics", {
      topic_name: `topic-${index}`,
      replicas_assignments,
    });
    const offset = Number(response.resume().headers["quorate-offset"]);
    while (brokers.some((broker) => broker.offset < offset)) await waitMs(5);
    delaysMs.push(Math.max(...brokers.map(({ updatedMs }) => updatedMs)) - sentMs);
  }
  console.log(`from the request for a topic to the last watcher: ${summary(delaysMs)}`);
  console.log(`heartbeats: ${summary(heartbeatsMs)}`);
  console.log("failures:", failures.size === 0 ? "none" : failures);
  process.exitCode = failures.size === 0 ? 0 : 1;
} finally {
  isOver = true;
  for (const connection of [administrator, ...brokers]) connection.close();
  await target.close();
}
