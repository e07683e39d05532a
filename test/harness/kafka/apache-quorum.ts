/** A quorum of Apache Kafka controllers, which Quorate is compared with. */
import { join } from "node:path";
import { freePorts } from "../../../host/ports.ts";
import type { Host } from "../network/host.ts";
import { listenerProperties } from "../network/listener-properties.ts";
import { randomKafkaId } from "./kafka-id.ts";
import { KafkaNode } from "./kafka-node.ts";

type Properties = Readonly<Record<string, string>>;

/** Options of a quorum of Apache controllers. */
interface ApacheQuorumOptions {
  /** The folder of the test; each controller uses `controller-<id>` in it. */
  readonly folder: string;
  /** Number of controllers, with ids from 1; 3 by default. */
  readonly size?: number;
  /** The host of each controller in a test network; by default all run on 127.0.0.1. */
  readonly hosts?: readonly Host[];
  /** The host in the addresses of the voters, without `hosts`; 127.0.0.1 by default. */
  readonly advertisedHost?: string;
  readonly version?: string;
  /**
   * The metadata.version of the new cluster, such as `4.0-IV3`; by default the newest of the
   * release.
   */
  readonly releaseVersion?: string;
  /** More feature levels of the new cluster, such as `group.version=1`. */
  readonly features?: readonly string[];
  readonly properties?: Properties | ((controller: { id: number }) => Properties);
  /** JVM flags; they override the flags for a quick start. */
  readonly jvmFlags?: readonly string[];
}

/** The controllers by id, and the addresses that brokers need. */
export class ApacheQuorum {
  readonly clusterId: string;
  /** `host:port,...` of all controllers. */
  readonly bootstrap: string;
  readonly controllers: readonly KafkaNode[];

  constructor(options: ApacheQuorumOptions, ports: readonly number[]) {
    const clusterId = randomKafkaId();
    const { hosts = [], advertisedHost = "127.0.0.1", properties } = options;
    const addresses = ports.map((port, i) => `${hosts[i]?.name ?? advertisedHost}:${port}`);
    const voters = addresses.map((address, i) => `${i + 1}@${address}:${randomKafkaId()}`);
    this.clusterId = clusterId;
    this.bootstrap = addresses.join(",");
    this.controllers = ports.map((port, i) => {
      const name = `controller-${i + 1}`;
      return new KafkaNode({
        name,
        version: options.version ?? "4.3.1",
        folder: join(options.folder, name),
        clusterId,
        host: hosts[i],
        formatArgs: formatArgsOf(options, voters),
        ...(options.jvmFlags && { jvmFlags: options.jvmFlags }),
        properties: {
          "process.roles": "controller",
          "node.id": String(i + 1),
          "controller.quorum.bootstrap.servers": addresses.join(","),
          "controller.listener.names": "CONTROLLER",
          "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
          ...listenerProperties("CONTROLLER", port, hosts[i]),
          ...(typeof properties === "function" ? properties({ id: i + 1 }) : properties),
        },
      });
    });
  }

  /** The controller with this id. */
  controller(id: number): KafkaNode {
    const controller = this.controllers[id - 1];
    if (controller === undefined) throw new Error(`Cannot find controller ${id}.`);
    return controller;
  }

  /** Starts all stopped controllers and waits until they serve requests. */
  async start(timeoutMs = 180_000): Promise<void> {
    await Promise.all(this.controllers.filter((node) => !node.isAlive).map((node) => node.start()));
    // A controller reports that it has started only after a leader was elected, so all are started
    // first.
    await Promise.all(this.controllers.map((node) => node.waitRunning(timeoutMs)));
  }

  /** Kills all running controllers. */
  async kill(): Promise<void> {
    await Promise.all(this.controllers.map((node) => node.kill()));
  }
}

/** Creates the configurations of a quorum and chooses its ports; `start()` starts it. */
export async function createApacheQuorum(options: ApacheQuorumOptions): Promise<ApacheQuorum> {
  return new ApacheQuorum(options, await freePorts(options.size ?? 3));
}

function formatArgsOf(options: ApacheQuorumOptions, voters: readonly string[]): string[] {
  const args = ["--initial-controllers", voters.join(",")];
  if (options.releaseVersion !== undefined) args.push("--release-version", options.releaseVersion);
  for (const feature of options.features ?? []) args.push("--feature", feature);
  return args;
}
