/**
 * A quorum with topics to read, in each supported layout, and the gateway at its active controller.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LOOPBACK } from "../../../host/ports.ts";
import { Quorate } from "../../harness/quorate.ts";
import { type BareServer, startBareServer } from "./bare-servers.ts";

export const LAYOUTS = ["processes", "one workerd"] as const;
/**
 * Three `quorate controller`, where reads go to the active one; or all controllers in one workerd.
 */
export type Layout = (typeof LAYOUTS)[number];

/** The servers to measure and to compare with. */
export interface Servers {
  /** The gateway at the controller that was active after the start. */
  readonly port: number;
  readonly clusterId: string;
  /** The id of the current active controller. */
  activeId(): Promise<number>;
  /** The gateway port at a controller. */
  portOf(controllerId: number): number;
  readonly bare: BareServer;
  close(): Promise<void>;
}

/** Brokers send a single heartbeat and must stay unfenced. */
const PROPERTIES = { "broker.session.timeout.ms": "3600000" };

/** Topics of one partition, on three brokers that register once and then stop. */
export const TOPIC_COUNT = 100;
export const topicName = (index: number): string => `topic-${String(index).padStart(4, "0")}`;

export async function startServers(
  layout: Layout,
  inspectorPorts?: readonly number[],
): Promise<Servers> {
  const dataPath = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const options = { properties: PROPERTIES, ...(inspectorPorts && { inspectorPorts }) };
  const quorate = await (layout === "processes"
    ? Quorate.start(options)
    : Quorate.startInOneProcess(options));
  let bare: BareServer | null = null;
  const close = async (): Promise<void> => {
    await Promise.all([quorate.close(), bare?.close()]);
    rmSync(dataPath, { recursive: true, force: true });
  };
  try {
    bare = await startBareServer(join(dataPath, "bare"));
    const { clusterId } = quorate;
    await fill(`${quorate.controller(1).baseUrl}/kafka/v3/clusters/${clusterId}`);
    const portOf = (id: number): number => quorate.controller(id).httpPort;
    const activeId = (): Promise<number> => quorate.activeId();
    return { port: portOf(await activeId()), clusterId, activeId, portOf, bare, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Creates the brokers and the topics of the cluster at a URL. */
async function fill(cluster: string): Promise<void> {
  for (const id of BROKER_IDS) await joinBroker(cluster, id);
  for (let index = 0; index < TOPIC_COUNT; index++) {
    await send("POST", `${cluster}/topics`, {
      topic_name: topicName(index),
      replicas_assignments: { 0: BROKER_IDS },
    });
  }
}

const BROKER_IDS = [101, 102, 103];

async function joinBroker(cluster: string, id: number): Promise<void> {
  const listeners = [{ name: "PLAINTEXT", host: LOOPBACK, port: 9092 }];
  const registered = await send<{ broker_epoch: number }>("POST", `${cluster}/brokers`, {
    broker_id: id,
    listeners,
  });
  await send("POST", `${cluster}/brokers/${id}/heartbeats`, {
    broker_epoch: registered.broker_epoch,
    current_metadata_offset: Number.MAX_SAFE_INTEGER,
  });
}

async function send<T>(method: string, url: string, body?: object): Promise<T> {
  const response = await fetch(url, {
    method,
    ...(body === undefined
      ? {}
      : { headers: { "content-type": "application/json" }, body: JSON.stringify(body) }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${text}`);
  return JSON.parse(text);
}
