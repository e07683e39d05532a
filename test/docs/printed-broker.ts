/** A stock broker with the server.properties and the cluster id that Quorate has printed. */

import { onTestFinished } from "vitest";
import { createBroker } from "../harness/kafka/broker.ts";
import { ClientSession } from "../harness/kafka/client-session.ts";

/**
 * Starts the broker, on a port and in a folder of the test, and writes 10 messages to the topic
 * `orders`.
 */
export async function startPrintedBroker(output: string, folder: string) {
  const lines = [...output.matchAll(/^([a-z.]+)=(.+)$/gm)];
  const {
    listeners: _,
    "log.dirs": __,
    ...properties
  } = Object.fromEntries(lines.map(([, name, value]) => [name, value]));
  const clusterId = /--cluster-id (\S+)/.exec(output)?.[1] ?? "";
  const broker = await createBroker({
    version: "4.3.1",
    nodeId: 11,
    controllers: "",
    clusterId,
    folder,
    properties,
  });
  onTestFinished(() => broker.kill());
  await broker.start();
  await broker.waitRunning();
  const session = await ClientSession.start({ brokers: broker.bootstrap });
  onTestFinished(() => session.close());
  await session.createTopic("orders", { partitions: 3, replicationFactor: 1 });
  await session.produce("orders", { prefix: "before", count: 10 });
  return { broker, session, clusterId };
}
