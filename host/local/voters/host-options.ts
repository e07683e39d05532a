// What the two layouts of `quorate start` have in common.

import type { Supervisor } from "../../workerd/supervisor.ts";
import type { ControllerRunner } from "./lifecycle-server.ts";
import type { PortForwarder } from "./port-forwarder.ts";

export interface HostOptions {
  readonly data: string;
  readonly processes: boolean;
  /** The ports of the first slot. Without `processes` all controllers share the HTTP port. */
  readonly httpPort: number;
  readonly kafkaPort: number;
  /** Properties of every controller, by Kafka's names. */
  readonly properties: Readonly<Record<string, string>>;
  /** Authenticates the creation of the cluster; absent when authentication is off. */
  readonly bootstrapToken: string | undefined;
  /** The source of a Worker to run in place of Quorate's, for tests. */
  readonly workerSource: string | undefined;
  /** The pause before the second restart in a row. */
  readonly firstPauseMs: number;
  /** Called when the controllers with damaged storage are too many to recover. */
  readonly onMajorityLost: (controllerIds: readonly number[]) => void;
  readonly print: (line: string) => void;
  /** Receives each line that a controller prints. */
  readonly printOutput: (line: string) => void;
}

export interface HostParts extends HostOptions {
  readonly supervisor: Supervisor;
  readonly forwarder: PortForwarder;
  /** The socket of the `LifecycleServer`, in a private folder. */
  readonly lifecyclePath: string;
}

/** The running processes of a layout. */
export interface Layout extends ControllerRunner {
  readonly baseUrl: string;
  /** Lets the ports of a slot without a controller lead to the others. Returns false if one is in use. */
  keepOpen(slot: number): Promise<boolean>;
  close(): Promise<void>;
}
