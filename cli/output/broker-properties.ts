// The configuration of an Apache Kafka broker that uses this quorum.

import type { ControllerEndpoint } from "../../src/controller/api/controller-facts.ts";
import { LOOPBACK } from "../hosts/ports.ts";

const NODE_ID = 11;
const BROKER_PORT = 9092;

/** Describes how to start a broker of the cluster, one line each. */
export function describeBroker(
  clusterId: string,
  controllers: readonly ControllerEndpoint[],
): string[] {
  return [
    "server.properties for a broker that joins this cluster:",
    "",
    ...brokerProperties(clusterId, controllers),
    "",
    "Each further broker needs its own node.id, listeners and log.dirs.",
    "Its clients are User:ANONYMOUS. If the cluster has an authorizer, see docs/operating/access-control.md.",
    "Format the broker's log directory once, then start the broker:",
    "",
    `  kafka-storage.sh format --cluster-id ${clusterId} --config server.properties`,
    "  kafka-server-start.sh server.properties",
  ];
}

/** Returns a complete server.properties for one broker on this machine. */
function brokerProperties(clusterId: string, controllers: readonly ControllerEndpoint[]): string[] {
  const bootstrap = controllers.map(({ host, port }) => `${host}:${port}`).join(",");
  return [
    "process.roles=broker",
    `node.id=${NODE_ID}`,
    `controller.quorum.bootstrap.servers=${bootstrap}`,
    "controller.listener.names=CONTROLLER",
    `listeners=PLAINTEXT://${LOOPBACK}:${BROKER_PORT}`,
    "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
    `log.dirs=kafka-data-${clusterId.slice(0, 4)}-${NODE_ID}`,
    "# For a single broker. With three or more, remove the lines below before the first start.",
    "offsets.topic.replication.factor=1",
    "transaction.state.log.replication.factor=1",
    "transaction.state.log.min.isr=1",
    "share.coordinator.state.topic.replication.factor=1",
    "share.coordinator.state.topic.min.isr=1",
  ];
}
