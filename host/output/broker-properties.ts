// The configuration of an Apache Kafka broker that uses this quorum.

import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";
import { LOOPBACK } from "../ports.ts";
import { shellWord } from "./shell-word.ts";

const FIRST_NODE_ID = 11;
const BROKER_PORT = 9092;

/** With Kafka's defaults of 30, 10 and 30 s, a broker is slow to give up on a lost controller. */
export const SHORT_TIMEOUTS = [
  "controller.socket.timeout.ms=3000",
  "socket.connection.setup.timeout.ms=3000",
  "socket.connection.setup.timeout.max.ms=3000",
];

/** Advice for brokers that connect directly. A bridge detects a lost controller by itself. */
export const TIMEOUT_ADVICE = [
  "A broker waits 30 s for a controller that stops responding. These properties of the broker shorten the wait:",
  "",
  ...SHORT_TIMEOUTS.map((line) => `  ${line}`),
];

const NOTES = [
  "Each additional broker needs its own node.id and log.dirs. Brokers on one machine also need different ports in listeners.",
  "The broker's clients are User:ANONYMOUS. If the cluster has an authorizer, see docs/operating/access-control.md.",
];

/** Describes how to configure and start a broker of the cluster, one line each. */
export function describeBroker(
  clusterId: string,
  bootstrapServers: readonly ControllerEndpoint[],
  voters: readonly ControllerEndpoint[] = [],
): string[] {
  return [
    "server.properties for a broker that joins this cluster:",
    "",
    ...brokerProperties(clusterId, bootstrapServers, voters),
    "",
    ...NOTES,
    ...describeBrokerStart(clusterId, "server.properties"),
  ];
}

/** The properties and notes of `describeBroker`, as the text of a server.properties file. */
export function brokerFileText(
  clusterId: string,
  bootstrapServers: readonly ControllerEndpoint[],
  voters: readonly ControllerEndpoint[],
): string {
  const comments = NOTES.map((note) => `# ${note}`);
  return [...comments, ...brokerProperties(clusterId, bootstrapServers, voters), ""].join("\n");
}

/** Describes how to start a broker whose properties are in the file `path`, one line each. */
export function describeBrokerStart(clusterId: string, path: string): string[] {
  // Kafka's tools would mistake a separate argument that begins with a dash for an option.
  const separator = clusterId.startsWith("-") ? "=" : " ";
  return [
    "To join a Kafka broker, format its log directory once, and then start it:",
    "",
    `  kafka-storage.sh format --cluster-id${separator}${shellWord(clusterId)} --config ${shellWord(path)}`,
    `  kafka-server-start.sh ${shellWord(path)}`,
  ];
}

/** Returns a complete server.properties for one broker on this machine. */
function brokerProperties(
  clusterId: string,
  bootstrapServers: readonly ControllerEndpoint[],
  voters: readonly ControllerEndpoint[],
): string[] {
  const controllers = [...bootstrapServers, ...voters];
  const bootstrap = bootstrapServers.map(({ host, port }) => `${host}:${port}`).join(",");
  let nodeId = FIRST_NODE_ID;
  while (controllers.some(({ id }) => id === nodeId)) nodeId += 1;
  return [
    "process.roles=broker",
    `node.id=${nodeId}`,
    `controller.quorum.bootstrap.servers=${bootstrap}`,
    "controller.listener.names=CONTROLLER",
    `listeners=PLAINTEXT://${LOOPBACK}:${BROKER_PORT}`,
    "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
    `log.dirs=kafka-data-${clusterId.slice(0, 4).replaceAll(/[^\w-]/g, "_")}-${nodeId}`,
    "# For a single broker. With three or more, remove the lines below before the first start.",
    "# If you add brokers later, follow docs/operating/add-brokers.md.",
    "offsets.topic.replication.factor=1",
    "transaction.state.log.replication.factor=1",
    "transaction.state.log.min.isr=1",
    "share.coordinator.state.topic.replication.factor=1",
    "share.coordinator.state.topic.min.isr=1",
  ];
}
