// What `quorate start` needs from its two ways to run controllers: `single-host.ts` and
// `launcher.ts`.

import type { LocalToken } from "../../workers/bindings/host.ts";
import type { BootstrapToken } from "../storage/secrets/local-access.ts";
import type { ControllerEndpoint, OpenedCluster } from "./open-cluster.ts";

export interface HostOptions {
  /** The locked data folder. */
  readonly data: string;
  /** See `DirectoryLock`. */
  readonly lockDescriptor?: number | undefined;
  readonly httpPort: number;
  readonly controllers: readonly ControllerEndpoint[];
  /** Properties of every controller, by Kafka's names. */
  readonly properties: Readonly<Record<string, string>>;
  /** The ID for a new cluster, random by default. If given, an existing cluster's ID must match. */
  readonly clusterId?: string | undefined;
  /** The Kafka release of a new cluster, such as "4.0". */
  readonly release?: string | undefined;
  /** The secret from which the first access token is derived; null when authentication is off. */
  readonly bootstrap: BootstrapToken | null;
  /** The token that the HTTP API requires in place of access tokens, if any. */
  readonly localToken?: LocalToken | undefined;
  /** The pause before the second restart of a process in a row. */
  readonly firstPauseMs: number;
  /** Receives the messages about processes. */
  readonly print: (line: string) => void;
  /** Receives each line that a controller prints. */
  readonly printOutput: (line: string) => void;
}

/** Running controllers. Their processes are restarted when they exit. */
export interface Host {
  readonly baseUrl: string;
  /** Resolves with the reason when no majority of the controllers can run. */
  readonly failed: Promise<string>;
  /** Returns the existing cluster, or a new one as soon as that has a leader. */
  open(): Promise<OpenedCluster>;
  close(): Promise<void>;
}
