/**
 * etcd in three regions. A broker and a topic are each one key, and a waiting broker is a watch.
 */

import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { LOOPBACK } from "../../../host/ports.ts";
import type { Arrivals, Caller } from "../broker-calls/calls.ts";
import { startEtcdMembers } from "../network/etcd-system.ts";
import { createDistantMachines } from "./distances.ts";
import type { StartSystem } from "./system.ts";

const TOPICS = "topics/";
/** The first key after those that begin with `TOPICS`. */
const END_OF_TOPICS = "topics0";

interface WatchResponse {
  /** A put has no `type`. */
  readonly result: { readonly events?: { type?: "DELETE"; kv: { key: string } }[] };
}

export const startEtcd: StartSystem = async (cleanup) => {
  const machines = await createDistantMachines(join(tmpdir(), "etcd"));
  cleanup.defer(() => machines.network.close());
  const { ports, settledLeader, restart } = await startEtcdMembers(machines);
  // Clients call the leader. A nearer member would forward each put, and learn of its commit later.
  let leader = 0;
  return {
    side: "etcd",
    controllers: {
      connect: () => callerOf(ports[leader]!),
      join: () => Promise.resolve(),
      follow: (_, arrivals) => watchTopics(ports[leader]!, arrivals),
    },
    hasPreference: false,
    async settledLeader() {
      leader = await settledLeader();
      return leader;
    },
    restart,
  };
};

async function post(port: number, agent: Agent, path: string, body: object) {
  const sent = request({ host: LOOPBACK, port, path, agent, method: "POST" });
  const [response] = (await once(sent.end(JSON.stringify(body)), "response")) as [IncomingMessage];
  if (response.statusCode === 200) return response;
  throw new Error(`${path}: ${response.statusCode} ${await text(response)}`);
}

async function callerOf(port: number): Promise<Caller> {
  const agent = new Agent({ keepAlive: true });
  const send = async (method: string, key: string, value?: object): Promise<void> => {
    const body = { key: btoa(key), value: value && btoa(JSON.stringify(value)) };
    await text(await post(port, agent, `/v3/kv/${method}`, body));
  };
  // Opens the connection, so that no timed request pays for the handshakes.
  await send("range", TOPICS);
  return {
    register: (brokerId) => send("put", `brokers/${brokerId}`, { host: LOOPBACK, port: 9092 }),
    unregister: (brokerId) => send("deleterange", `brokers/${brokerId}`),
    createTopic: (name, replicas) => send("put", TOPICS + name, replicas),
    deleteTopic: (name) => send("deleterange", TOPICS + name),
    close: () => agent.destroy(),
  };
}

/** Resolves when etcd has confirmed the watch. */
async function watchTopics(port: number, arrivals: Arrivals): Promise<void> {
  const agent = new Agent();
  arrivals.onClose(() => agent.destroy());
  const create_request = { key: btoa(TOPICS), range_end: btoa(END_OF_TOPICS) };
  const lines = createInterface(await post(port, agent, "/v3/watch", { create_request }));
  lines.on("error", (error) => arrivals.fail(error));
  lines.on("line", (line) => {
    for (const { type, kv } of (JSON.parse(line) as WatchResponse).result.events ?? [])
      if (type === undefined) arrivals.add(atob(kv.key).slice(TOPICS.length));
  });
  await once(lines, "line");
}
