/** A quorum with topics to read, in each supported layout, and the gateway at its active controller. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts, LOOPBACK } from "../../host/network/ports.ts";
import { startProcesses } from "../../host/workerd/processes.ts";
import { startSingleProcess } from "../../host/workerd/single-process.ts";
import { type BareServer, startBareServer } from "./bare-servers.ts";

export const LAYOUTS = ["processes", "one workerd"] as const;
/** One workerd for each controller, where reads go to the active one; or all controllers in one workerd. */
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

interface Started {
  /** In the order of the controllers; a single one when all share a process. */
  readonly ports: readonly number[];
  readonly kafkaPorts: readonly number[];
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
  const started = await (layout === "processes"
    ? startInProcesses(dataPath, inspectorPorts)
    : startInOne(dataPath));
  let bare: BareServer | null = null;
  const close = async (): Promise<void> => {
    await Promise.all([started.close(), bare?.close()]);
    rmSync(dataPath, { recursive: true, force: true });
  };
  try {
    bare = await startBareServer(join(dataPath, "bare"));
    const clusterId = await fill(started);
    const portOf = (id: number): number => started.ports[id - 1] ?? started.ports[0] ?? 0;
    const activeId = (): Promise<number> => leaderId(`${clustersOf(started)}/${clusterId}`);
    return { port: portOf(await activeId()), clusterId, activeId, portOf, bare, close };
  } catch (error) {
    await close();
    throw error;
  }
}

async function startInProcesses(
  dataPath: string,
  inspectorPorts?: readonly number[],
): Promise<Started> {
  const processes = await startProcesses({
    dataPath,
    properties: PROPERTIES,
    onLine: () => {},
    ...(inspectorPorts === undefined ? {} : { inspectorPorts }),
  });
  const { controllers, close } = processes;
  return {
    ports: controllers.map(({ httpPort }) => httpPort),
    kafkaPorts: controllers.map(({ kafkaPort }) => kafkaPort),
    close,
  };
}

async function startInOne(dataPath: string): Promise<Started> {
  const [httpPort = 0, ...kafkaPorts] = await freePorts(4);
  const host = await startSingleProcess({
    dataPath: join(dataPath, "single"),
    properties: PROPERTIES,
    httpPort,
    kafkaPorts: new Map(kafkaPorts.map((port, index) => [index + 1, port])),
  });
  return { ports: [httpPort], kafkaPorts, close: () => host.close() };
}

function clustersOf({ ports }: Started): string {
  return `http://${LOOPBACK}:${ports[0]}/kafka/v3/clusters`;
}

async function leaderId(cluster: string): Promise<number> {
  return (await send<{ leader_id: number }>("GET", `${cluster}/quorum`)).leader_id;
}

/** Creates the cluster and its topics; returns the cluster id. */
async function fill(started: Started): Promise<string> {
  const base = clustersOf(started);
  const controllers = started.kafkaPorts.map((port, index) => {
    return { id: index + 1, host: LOOPBACK, port };
  });
  const { cluster_id: clusterId } = await send<{ cluster_id: string }>("POST", base, {
    controllers,
  });
  const cluster = `${base}/${clusterId}`;
  for (const id of BROKER_IDS) await joinBroker(cluster, id);
  for (let index = 0; index < TOPIC_COUNT; index++) {
    await send("POST", `${cluster}/topics`, {
      topic_name: topicName(index),
      replicas_assignments: { 0: BROKER_IDS },
    });
  }
  return clusterId;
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
