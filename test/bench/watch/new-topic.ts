/**
 * `npm run bench -- watch new-topic`: HTTP brokers register, and get their metadata with their
 * heartbeats. It measures how long a new topic takes from its request to the last watcher, and
 * counts the heartbeats and reads that fail.
 */

import { once, setMaxListeners } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { HeartbeatSocket } from "../../../client/calls/heartbeat-socket.ts";
import { IDLE_CONNECTION_MS } from "../../../client/http/runtime-fetch.ts";
import type { QuorateClient } from "../../../client/quorate-client.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { Quorate } from "../../harness/quorate.ts";
import { values } from "./options.ts";

const FIRST_BROKER_ID = 101;
/** How many brokers register at the same time. */
const STARTING = 200;
const MAX_REGISTRATION_TRIES = 30;
const RETRY_MS = 1000;
const SOCKETS_TIMEOUT_MS = 120_000;
const TOPIC_INTERVAL_MS = 1500;
/** Longer than the fields before the events. */
const HEAD_BYTES = 2048;

const HEARTBEAT_INTERVAL_MS = Number(values["heartbeat-ms"]);
/** The same ratio as in Kafka's defaults. */
const properties = { "broker.session.timeout.ms": String(4.5 * HEARTBEAT_INTERVAL_MS) };

interface Target {
  readonly host: string;
  /** Opens the WebSockets. Null for self-hosted controllers, which refuse them. */
  readonly client: QuorateClient | null;
  /** The URLs of the cluster at its gateways. */
  readonly urls: readonly string[];
  readonly headers: Readonly<Record<string, string>>;
  close(): Promise<void>;
}

async function startTarget(): Promise<Target> {
  if (values.layout !== "processes") {
    const deployment = await deploy({ controllerCount: 3, properties });
    const token = await deployment.createCluster();
    const client = deployment.clientOf(token);
    const urls = [`${deployment.url}/kafka/v3/clusters/${await client.cluster.id()}`];
    const headers = { Authorization: `Bearer ${token}` };
    return { host: "under Miniflare", client, urls, headers, close: deployment.close };
  }
  const quorate = await Quorate.start({ properties });
  const gateways = values.spread ? quorate.controllers : [await quorate.active()];
  const urls = gateways.map(({ baseUrl }) => `${baseUrl}/kafka/v3/clusters/${quorate.clusterId}`);
  return { host: "on machines", client: null, urls, headers: {}, close: () => quorate.close() };
}

const target = await startTarget();
const failures = new Map<string, number>();
let registrationRetries = 0;
/** The times between the responses to the heartbeats of a broker. */
const gapsMs: number[] = [];
const end = new AbortController();
setMaxListeners(0, end.signal);

function countFailure(what: string, error: unknown): void {
  const key = `${what}: ${String(error).slice(0, 120)}`;
  if (!end.signal.aborted) failures.set(key, (failures.get(key) ?? 0) + 1);
}

/**
 * A client with connections of its own. Unlike `MetadataCache` it keeps no copy, so that one
 * process can run all brokers.
 */
class Connection {
  // workerd closes a connection after 15 idle seconds. If it is busy at that time, it also drops a
  // request that has just arrived on it.
  readonly #agent = new Agent({ keepAlive: true, timeout: IDLE_CONNECTION_MS });
  readonly #url: string;

  constructor(index: number) {
    this.#url = target.urls[index % target.urls.length] ?? "";
  }

  async send(path: string, body: object | null): Promise<IncomingMessage> {
    const headers = { ...target.headers, "Content-Type": "application/json" };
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

/** Makes the requests of a `BrokerSession`, with its WebSocket, but applies no events. */
class Broker extends Connection {
  offset = -1;
  isFenced = true;
  /** When `offset` was reached. */
  updatedMs = 0;
  socket: HeartbeatSocket | undefined;
  #position = "";
  #hasMore = true;
  #answeredMs: number | null = null;

  async register(broker_id: number): Promise<void> {
    const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: 9092 }];
    const body = {
      broker_id,
      listeners,
      incarnation_id: crypto.randomUUID(),
      log_dirs: [crypto.randomUUID()],
    };
    const response = await this.#sendRegistration(body);
    this.socket = target.client?.brokers.heartbeatSocket(broker_id, end.signal);
    void this.#run(broker_id, JSON.parse(await text(response)).broker_epoch);
  }

  /** The start overloads the controllers, so only the failure of the last attempt counts. */
  async #sendRegistration(body: object): Promise<IncomingMessage> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.send("/brokers", body);
      } catch (error) {
        if (tries === MAX_REGISTRATION_TRIES) throw error;
        registrationRetries += 1;
        await sleep(RETRY_MS);
      }
    }
  }

  async #run(id: number, brokerEpoch: number): Promise<void> {
    while (!end.signal.aborted) {
      const isDue =
        this.offset >= 0 && performance.now() - (this.#answeredMs ?? 0) > HEARTBEAT_INTERVAL_MS;
      const what = this.#hasMore && !isDue ? "read" : "heartbeat";
      try {
        if (what === "heartbeat") await this.#heartbeat(id, brokerEpoch);
        else
          await this.#take(
            await this.send(`/updates?broker=${id}&position=${this.#position}`, null),
          );
      } catch (error) {
        // A read that gets no turn is only delayed.
        if (what === "heartbeat" || !String(error).includes("429")) countFailure(what, error);
        await sleep(RETRY_MS);
      }
    }
  }

  async #heartbeat(id: number, broker_epoch: number): Promise<void> {
    const updates = { position: this.#position, wait_ms: HEARTBEAT_INTERVAL_MS };
    const body = { broker_epoch, current_metadata_offset: this.offset, updates };
    const state = await this.socket?.send(body);
    if (state?.updates) {
      this.#advance(state.updates.position, state.updates.has_more);
      this.isFenced = state.is_fenced;
    } else {
      const head = await this.#take(await this.send(`/brokers/${id}/heartbeats`, body));
      this.isFenced = head.includes('"is_fenced":true');
      if (!this.isFenced && head.includes('"waiting_for":null')) void this.socket?.open();
    }
    if (this.#answeredMs !== null) gapsMs.push(performance.now() - this.#answeredMs);
    this.#answeredMs = performance.now();
  }

  /** Returns the beginning of the response. */
  async #take(response: IncomingMessage): Promise<string> {
    let head = "";
    response.on("data", (chunk: Buffer) => {
      if (head.length < HEAD_BYTES) head += chunk.toString("latin1", 0, HEAD_BYTES);
    });
    await once(response, "end");
    const [, position = "", hasMore] = /"position":"([^"]+)","has_more":(\w+)/.exec(head) ?? [];
    this.#advance(position, hasMore === "true");
    return head;
  }

  #advance(position: string, hasMore: boolean): void {
    this.#hasMore = hasMore;
    if (!hasMore && position !== this.#position) {
      this.offset = Number.parseInt(position, 10);
      this.updatedMs = performance.now();
    }
    this.#position = position;
  }
}

function summary(timesMs: readonly number[]): string {
  const sorted = timesMs.toSorted((a, b) => a - b);
  const at = (share: number) => sorted[Math.floor(share * (sorted.length - 1))]?.toFixed(0);
  return `median ${at(0.5)} ms, 90% ${at(0.9)} ms, maximum ${at(1)} ms of ${sorted.length}`;
}

const brokers = Array.from(
  { length: Number(values.brokers ?? 1000) },
  (_, index) => new Broker(index),
);
const administrator = new Connection(0);

/** Resolves when all brokers are unfenced, and know that of each other. */
async function joinAll(): Promise<void> {
  const waiting = brokers.entries();
  const registerNext = async () => {
    for (const [index, broker] of waiting) await broker.register(FIRST_BROKER_ID + index);
  };
  await Promise.all(Array.from({ length: STARTING }, registerNext));
  while (brokers.some(({ isFenced, offset }) => isFenced || offset !== brokers[0]?.offset))
    await sleep(50);
}

try {
  const startMs = performance.now();
  await joinAll();
  console.log(
    `${brokers.length} brokers joined in ${((performance.now() - startMs) / 1000).toFixed(1)} s`,
  );
  console.log(`registrations were retried ${registrationRetries} times`);
  console.log(`between heartbeats while joining: ${summary(gapsMs.splice(0))}`);
  // The heartbeat that waits during the handshake of a socket is still a plain request.
  const onSockets = () => brokers.filter(({ socket }) => socket?.isInUse).length;
  if (target.client !== null)
    await waitUntil(
      "all brokers use their WebSockets",
      SOCKETS_TIMEOUT_MS,
      () => onSockets() === brokers.length,
    );
  const delaysMs: number[] = [];
  for (let index = 0; index < Number(values.topics); index++) {
    await sleep(TOPIC_INTERVAL_MS);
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
    while (brokers.some((broker) => broker.offset < offset)) await sleep(5);
    delaysMs.push(Math.max(...brokers.map(({ updatedMs }) => updatedMs)) - sentMs);
  }
  console.log(`${target.host}, ${onSockets()} of ${brokers.length} brokers on WebSockets`);
  console.log(`from the request for a topic to the last watcher: ${summary(delaysMs)}`);
  console.log(`between heartbeats: ${summary(gapsMs)}`);
  console.log("failures:", failures.size === 0 ? "none" : failures);
  if (failures.size > 0) process.exitCode = 1;
} finally {
  end.abort();
  for (const connection of [administrator, ...brokers]) connection.close();
  await target.close();
}
