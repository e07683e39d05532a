/**
 * Measures how long writes are unavailable: sends requests to all reachable controllers until a
 * topic is created.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { REPLICATION_FACTOR } from "../harness/side/cluster.ts";
import type { Member } from "../harness/side/kafka-side.ts";

/** Apache's controllers need minutes to load two million partitions. */
const GIVE_UP_MS = 900_000;
const PAUSE_MS = 5;
/** A stopped controller never responds. */
const ANSWER_TIMEOUT_MS = 300_000;
const TOPIC_EXISTS = 36;
const ETCD_TIMEOUT_MS = 200;
const ETCD_GIVE_UP_MS = 60_000;

/** Ms from `startMs` until a member has created the topic. */
export function msUntilFirstWrite(
  members: readonly Pick<Member, "port">[],
  name: string,
  startMs: number,
  replicationFactor = REPLICATION_FACTOR,
): Promise<number> {
  const topic = { name, replicationFactor };
  return race(members, (member, signal) => askUntilCreated(member, topic, startMs, signal));
}

/** Returns the result of the first server, and aborts the requests to the others. */
async function race<T>(
  servers: readonly T[],
  ask: (server: T, signal: AbortSignal) => Promise<number>,
): Promise<number> {
  const asking = new AbortController();
  try {
    return await Promise.race(servers.map((server) => ask(server, asking.signal)));
  } finally {
    asking.abort();
  }
}

async function askUntilCreated(
  { port }: Pick<Member, "port">,
  topic: { readonly name: string; readonly replicationFactor: number },
  startMs: number,
  signal: AbortSignal,
): Promise<number> {
  let client: KafkaClient | null = null;
  signal.addEventListener("abort", () => client?.close());
  while (!signal.aborted) {
    if (performance.now() - startMs > GIVE_UP_MS) throw new Error("no controller accepts a write");
    try {
      client ??= await KafkaClient.open(port);
      // Connected after the end of the measurement.
      if (signal.aborted) client.close();
      const { topics } = await client.call("createTopics", {
        topics: [{ ...topic, numPartitions: 1 }],
        timeoutMs: ANSWER_TIMEOUT_MS,
      });
      const errorCode = topics[0]?.errorCode;
      // Created by a request whose response was lost, or by another member at the same time.
      if (errorCode === 0 || errorCode === TOPIC_EXISTS) return performance.now() - startMs;
    } catch {
      client?.close();
      client = null;
    }
    await sleep(PAUSE_MS);
  }
  return Number.POSITIVE_INFINITY;
}

/** Ms from `startMs` until a member of etcd accepts a put. Each attempt has `timeoutMs`. */
export function msUntilFirstPut(
  ports: readonly number[],
  startMs: number,
  timeoutMs = ETCD_TIMEOUT_MS,
): Promise<number> {
  return race(ports, (port, signal) => putUntilTaken(port, startMs, timeoutMs, signal));
}

async function putUntilTaken(
  port: number,
  startMs: number,
  timeoutMs: number,
  end: AbortSignal,
): Promise<number> {
  const url = `http://127.0.0.1:${port}/v3/kv/put`;
  const body = JSON.stringify({ key: btoa("failover"), value: btoa(String(startMs)) });
  while (!end.aborted) {
    if (performance.now() - startMs > ETCD_GIVE_UP_MS) throw new Error("etcd takes no put");
    // An etcd member that has lost its leader holds a request for seconds: short timeouts with
    // retries find the new leader sooner.
    const signal = AbortSignal.any([end, AbortSignal.timeout(timeoutMs)]);
    const response = await fetch(url, { method: "POST", body, signal }).catch(() => null);
    if (response?.status === 200) return performance.now() - startMs;
    await sleep(5);
  }
  return Number.POSITIVE_INFINITY;
}
