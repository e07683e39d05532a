/**
 * A further broker that sends heartbeats often, in a thread of its own, so that the large responses
 * of other clients do not delay it. It stays fenced, so it gets no replicas and goes on while all
 * others are dead. It posts its longest wait, in ms, once it has registered and after each message.
 */

import { parentPort, workerData } from "node:worker_threads";
import { connectActive } from "../../harness/side/kafka-side.ts";
import { SimulatedBroker } from "../../harness/simulated-broker.ts";

export interface ProbeTarget {
  readonly clusterId: string;
  readonly ports: readonly number[];
}

const BROKER_ID = 999;

const { clusterId, ports } = workerData as ProbeTarget;
// This thread cannot know which processes run. The search for the leader skips those that refuse
// the connection.
const side = { name: "quorate", members: ports.map((port) => ({ port, pid: 0 })) } as const;
const home = { clusterId, connect: () => connectActive(side) };
const broker = await SimulatedBroker.start(home, BROKER_ID, { staysFenced: true, intervalMs: 50 });
const report = (): void => parentPort?.postMessage(broker.longestWaitMs);
parentPort?.on("message", report);
report();
