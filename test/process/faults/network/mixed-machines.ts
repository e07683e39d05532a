/**
 * Three Apache and Quorate voters, each on a host of a test network, in the form that the driver
 * needs.
 */

import type { ControllerProcess } from "../../../harness/controller-process.ts";
import { waitUntil } from "../../../harness/kafka/deadline.ts";
import {
  createMixedQuorum,
  type MixedQuorum,
  type MixedQuorumOptions,
  type MixedVoter,
} from "../../../harness/kafka/mixed-quorum.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { forwardPort } from "../../../harness/network/forward-port.ts";
import type { Host } from "../../../harness/network/host.ts";
import { Network } from "../../../harness/network/network.ts";
import { Quorate, type QuorateOptions } from "../../../harness/quorate.ts";
import { MachineProcess, type Machines } from "./machines.ts";

const START_TIMEOUT_MS = 180_000;
const START_POLL_MS = 250;
/** The simulated broker waits for a suspended leader without a timeout. */
const NO_FENCING = { "broker.session.timeout.ms": "3600000" };

export interface MixedMachines extends Machines {
  readonly quorum: MixedQuorum;
}

export async function startMixedMachines(
  options: Pick<MixedQuorumOptions, "kinds" | "version" | "isStatic">,
  { onLine }: QuorateOptions,
): Promise<MixedMachines> {
  const network = await Network.create();
  const folder = makeTestFolder("mixed-machines");
  const close = (): Promise<void> => network.close().finally(folder.remove);
  try {
    const names = options.kinds.map((_, index) => `controller-${index + 1}.test`);
    const hosts = await Promise.all(names.map((name) => network.addHost(name)));
    const hostOf = ({ id }: { readonly id: number }): Host => hosts[id - 1]!;
    const quorum = await createMixedQuorum({
      ...options,
      folder: folder.path,
      hosts,
      properties: NO_FENCING,
    });
    const gateway = quorum.voters.find(({ kind }) => kind === "quorate")!.quorate;
    const processes = quorum.voters.map((voter) => {
      const { id, kind, quorate: controller } = voter;
      if (kind === "apache") return new ApacheProcess(voter, hostOf(voter), gateway);
      controller.onLine = (line) => onLine?.(id, line);
      return new MachineProcess(controller, () =>
        hostOf(voter).connect("127.0.0.1", controller.port),
      );
    });
    await Promise.all(processes.map((process) => process.restart()));
    const quorate = new Quorate(quorum.clusterId, folder.path, { controllers: processes, close });
    return { quorate, quorum, network, hostOf, brokerProperties: quorum.brokerProperties };
  } catch (error) {
    await close();
    throw error;
  }
}

/** It has no HTTP API, so the requests for it go to the gateway of a Quorate voter. */
class ApacheProcess implements ControllerProcess {
  readonly id: number;
  readonly kafkaPort: number;
  readonly httpPort: number;
  readonly baseUrl: string;
  readonly #node: MixedVoter["apache"];
  readonly #host: Host;
  #isForwarding = false;

  constructor(voter: MixedVoter, host: Host, gateway: MixedVoter["quorate"]) {
    this.id = voter.id;
    this.kafkaPort = voter.quorate.port;
    this.httpPort = gateway.httpPort;
    this.baseUrl = gateway.baseUrl;
    this.#node = voter.apache;
    this.#host = host;
  }

  get pid(): number | null {
    return this.#node.pid ?? null;
  }

  kill(): Promise<void> {
    return this.#node.kill();
  }

  stop(): void {
    if (this.pid !== null) process.kill(this.pid, "SIGSTOP");
  }

  cont(): void {
    if (this.pid !== null) process.kill(this.pid, "SIGCONT");
  }

  async restart(): Promise<void> {
    const connect = () => this.#host.connect("127.0.0.1", this.kafkaPort);
    await this.kill();
    await this.#node.start();
    const listens = async (): Promise<boolean> => {
      if (this.pid === null) throw new Error(`controller ${this.id} has ended during its start`);
      const socket = await connect().catch(() => null);
      socket?.destroy();
      return socket !== null;
    };
    await waitUntil(`controller ${this.id} listens`, START_TIMEOUT_MS, listens, START_POLL_MS);
    if (!this.#isForwarding) await forwardPort(this.kafkaPort, connect);
    this.#isForwarding = true;
  }
}
