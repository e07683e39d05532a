/**
 * Three `quorate controller` processes, each on a host of a test network, in the form that the
 * driver needs.
 */

import { rmSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { format } from "../../../../host/controller/format/format.ts";
import { handshake } from "../../../../host/network/dialer/handshake.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import { Authority } from "../../../harness/certificates.ts";
import { CommandProcess } from "../../../harness/controller-process.ts";
import { formatControllers, type HostedController } from "../../../harness/controllers.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { forwardPort } from "../../../harness/network/forward-port.ts";
import type { Host } from "../../../harness/network/host.ts";
import { Network } from "../../../harness/network/network.ts";
import { Quorate, type QuorateOptions } from "../../../harness/quorate.ts";
import { measureUsage, type Usage } from "../soak/usage.ts";
import { passwordOf, type Security } from "./security.ts";

const IDS = [1, 2, 3];
const BROKER_USER = "broker";

export interface Machines {
  /** Closing it closes the network. */
  readonly quorate: Quorate;
  readonly network: Network;
  hostOf(controller: { readonly id: number }): Host;
  /** With these properties a broker finds the controllers and authenticates. */
  readonly brokerProperties: Readonly<Record<string, string>>;
}

/** Machines whose controllers are all Quorate's. */
export interface QuorateMachines extends Machines {
  /**
   * Formats an empty directory for a controller of a dynamic quorum that does not run. It starts as
   * an observer.
   */
  replaceDisk(controller: { readonly id: number }): Promise<void>;
  /** Null while the controller does not run. */
  usageOf(controller: { readonly id: number }): Usage | null;
}

/**
 * The test's own clients reach each controller from its own host. So they go on using a leader that
 * is cut off.
 */
export async function startMachines(
  security: Security,
  { release, properties, onLine }: QuorateOptions,
): Promise<QuorateMachines> {
  const network = await Network.create();
  const folder = makeTestFolder("machines");
  const close = (): Promise<void> => network.close().finally(folder.remove);
  try {
    const hosts = await Promise.all(IDS.map((id) => network.addHost(`controller-${id}.test`)));
    const hostOf = ({ id }: { readonly id: number }): Host => hosts[IDS.indexOf(id)]!;
    const authority = new Authority(join(folder.path, "authority"));
    const certificateOf = (user: string) =>
      security.login === null ? authority.issue(user) : undefined;
    const users = [...IDS.map(userOf), BROKER_USER];
    const scramUsers = security.login === null ? [] : users;
    const { clusterId, bootstrap, controllers } = await formatControllers({
      folder: folder.path,
      ids: IDS,
      hosts,
      isStatic: security.isStatic,
      format: {
        ...(release !== undefined && { releaseVersion: release }),
        addScram: scramUsers.map(
          (user) => `SCRAM-SHA-256=[name=${user},password=${passwordOf(user)}]`,
        ),
      },
      properties: ({ id }) => ({
        ...authority.properties(authority.issue(userOf(id), { hosts: [hostOf({ id }).name] })),
        ...security.propertiesOf(userOf(id)),
        ...security.listener,
        ...properties,
        "authorizer.class.name": STANDARD_AUTHORIZER,
        // The client listeners of the brokers and the HTTP API have no authentication.
        "super.users": [...users, "admin", "ANONYMOUS"].map((user) => `User:${user}`).join(";"),
        "quorate.voter.principals": IDS.map((voter) => `${voter}=User:${userOf(voter)}`).join(";"),
      }),
    });
    const tlsOptions = authority.clientOptions(certificateOf("admin"));
    const processes = controllers.map((controller) => {
      const host = hostOf(controller);
      controller.onLine = (line) => onLine?.(controller.id, line);
      return new MachineProcess(controller, async () => {
        const socket = await host.connect("127.0.0.1", controller.port);
        const secured = connectTls({ ...tlsOptions, socket, servername: host.name });
        await handshake(
          secured.on("error", () => undefined),
          security.login,
        );
        return secured;
      });
    });
    await Promise.all(processes.map((process) => process.restart()));
    const voters = controllers.map(({ id, address }) => `${id}@${address}`).join();
    const brokerProperties = {
      ...(security.isStatic
        ? { "controller.quorum.voters": voters }
        : { "controller.quorum.bootstrap.servers": bootstrap }),
      ...authority.properties(certificateOf(BROKER_USER)),
      ...security.propertiesOf(BROKER_USER),
    };
    const quorate = new Quorate(clusterId, folder.path, { controllers: processes, close });
    const processOf = ({ id }: { readonly id: number }) => processes[IDS.indexOf(id)]!;
    return {
      quorate,
      network,
      hostOf,
      brokerProperties,
      replaceDisk: (controller) => processOf(controller).replaceDisk(clusterId),
      usageOf: (controller) => processOf(controller).usage(),
    };
  } catch (error) {
    await close();
    throw error;
  }
}

function userOf(controllerId: number): string {
  return `controller-${controllerId}`;
}

/**
 * A controller on a host of a test network. Behind its `kafkaPort`, each connection is secured and
 * authenticated.
 */
export class MachineProcess extends CommandProcess {
  readonly #connect: () => Promise<Socket>;

  constructor(controller: HostedController, connect: () => Promise<Socket>) {
    super(controller);
    this.#connect = connect;
  }

  override async restart(): Promise<void> {
    await super.restart();
    void this.controller.exited.then(await forwardPort(this.kafkaPort, this.#connect));
  }

  async replaceDisk(clusterId: string): Promise<void> {
    const { directory, file } = this.controller;
    rmSync(directory, { recursive: true });
    await format({ config: file, clusterId, noInitialControllers: true }, () => undefined);
  }

  usage(): Usage | null {
    return measureUsage(() => this.pids(), this.controller.directory);
  }
}
