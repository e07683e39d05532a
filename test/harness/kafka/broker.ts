/**
 * Configures Apache Kafka brokers for tests. A broker gets the addresses of its controllers and the
 * cluster id, so it works with any controllers.
 */
import { join } from "node:path";
import { freePorts } from "../../../host/ports.ts";
import type { Host } from "../network/host.ts";
import { listenerProperties } from "../network/listener-properties.ts";
import { KafkaNode } from "./kafka-node.ts";

/** Options of a broker. */
interface BrokerOptions {
  /** The Apache Kafka release, such as `4.3.1`. */
  readonly version: string;
  readonly nodeId: number;
  /** The controllers, as `host:port,host:port`. */
  readonly controllers: string;
  readonly clusterId: string;
  /** The folder of the test; the broker uses `broker-<nodeId>` in it. */
  readonly folder: string;
  readonly rack?: string;
  /** Its host in a test network; by default it runs on 127.0.0.1. */
  readonly host?: Host;
  /** Its client port; by default a free one. It stays the same after restarts. */
  readonly port?: number;
  /** Whether it keeps Kafka's defaults instead of the small ones below. */
  readonly hasKafkaDefaults?: boolean;
  /** Properties that extend or override the defaults below. */
  readonly properties?: Readonly<Record<string, string>>;
  readonly formatArgs?: readonly string[];
  readonly jvmFlags?: readonly string[];
  readonly libraries?: readonly string[];
}

// Few partitions and threads and small buffers, so that brokers start quickly and need little
// memory.
const SMALL: Readonly<Record<string, string>> = {
  "auto.create.topics.enable": "false",
  "background.threads": "2",
  "group.initial.rebalance.delay.ms": "0",
  "log.cleaner.dedupe.buffer.size": "4194304",
  "num.io.threads": "4",
  "num.network.threads": "2",
  "offsets.topic.num.partitions": "5",
  "offsets.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
  "share.coordinator.state.topic.num.partitions": "5",
  "share.coordinator.state.topic.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "transaction.state.log.num.partitions": "5",
  "transaction.state.log.replication.factor": "1",
};

/** A broker process and its client address. */
export class Broker extends KafkaNode {
  readonly nodeId: number;
  readonly port: number;
  /** `host:port`. */
  readonly bootstrap: string;

  constructor(options: BrokerOptions & { readonly port: number }) {
    super({
      name: `broker-${options.nodeId}`,
      version: options.version,
      folder: join(options.folder, `broker-${options.nodeId}`),
      clusterId: options.clusterId,
      properties: propertiesOf(options),
      host: options.host,
      libraries: options.libraries,
      ...(options.formatArgs && { formatArgs: options.formatArgs }),
      ...(options.jvmFlags && { jvmFlags: options.jvmFlags }),
    });
    this.nodeId = options.nodeId;
    this.port = options.port;
    this.bootstrap = `${options.host?.name ?? "127.0.0.1"}:${options.port}`;
  }
}

/** Creates the configuration of a broker and chooses its port; `start()` starts it. */
export async function createBroker(options: BrokerOptions): Promise<Broker> {
  const port = options.port ?? (await freePorts(1))[0];
  if (port === undefined)
    throw new Error(`Cannot create broker ${options.nodeId}: it has no port.`);
  return new Broker({ ...options, port });
}

/**
 * Properties that set the replication factor of the internal topics, for tests that stop brokers.
 */
export function internalTopics(replicationFactor: number): Record<string, string> {
  const replicas = String(replicationFactor);
  const minIsr = String(Math.max(1, replicationFactor - 1));
  return {
    "offsets.topic.replication.factor": replicas,
    "share.coordinator.state.topic.min.isr": minIsr,
    "share.coordinator.state.topic.replication.factor": replicas,
    "transaction.state.log.min.isr": minIsr,
    "transaction.state.log.replication.factor": replicas,
  };
}

function propertiesOf(options: BrokerOptions & { readonly port: number }): Record<string, string> {
  return {
    "process.roles": "broker",
    "node.id": String(options.nodeId),
    "controller.quorum.bootstrap.servers": options.controllers,
    "controller.listener.names": "CONTROLLER",
    "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
    ...listenerProperties("PLAINTEXT", options.port, options.host),
    ...(options.rack !== undefined && { "broker.rack": options.rack }),
    ...(!options.hasKafkaDefaults && SMALL),
    ...options.properties,
  };
}
