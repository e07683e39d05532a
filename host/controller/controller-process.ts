// The workerd process that runs one self-hosted controller. It has no network access of its own,
// only Unix sockets in a private folder. The host starts the controller, and asks it to resign,
// through `workers/machine/host-entrypoint.ts`.

import { type ChildProcess, spawn } from "node:child_process";
import { type ClientRequest, request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { FormatDocument } from "../../src/controller/call-data/format-document.ts";
import { HOST_VARIABLE } from "../../workers/bindings/host.ts";
import { RESIGN_PATH } from "../../workers/machine/host-paths.ts";
import { dialerConfig } from "../network/dialer/dialer-config.ts";
import { kafkaService, quoted, workerdConfig } from "../workerd/process-config.ts";
import type { VoterConditions } from "../workerd/recoveries.ts";
import { Workerd } from "../workerd/workerd.ts";
import { statusAt } from "./own-status.ts";

/** The paths of the sockets. The host listens on `dialer` and `checks`, and workerd on the rest. */
export type SocketPaths = Readonly<
  Record<"host" | "calls" | "kafka" | "dialer" | "checks", string>
>;

export interface ControllerProcessOptions {
  readonly nodeId: number;
  readonly folder: string;
  /** See `DirectoryLock`. */
  readonly lockDescriptor?: number | undefined;
  readonly sockets: SocketPaths;
  /** The source of the Worker. */
  readonly source: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly document: FormatDocument;
  readonly networkWarnings: readonly string[];
  /** If set, an empty database counts as lost, with this reason. Otherwise it may be formatted. */
  readonly lossIfEmpty?: string;
  readonly recoveries: VoterConditions;
  readonly onLine?: (line: string) => void;
  readonly onExit?: (reason: string) => void;
}

/** A controller reads little at its start, but its disk can be slow. */
const START_TIMEOUT_MS = 60_000;
const STATUS_TIMEOUT_MS = 1000;
/**
 * A shell script that kills process $0 once its input closes, which happens when the host exits.
 */
const WATCHDOG = "trap '' HUP INT TERM; read -r _; kill -s KILL $0";
/**
 * Matches the properties with TLS secrets. The host handles TLS, so the Worker does not get them.
 */
const TLS_SECRET = /(^|\.)ssl\.(.*\.)?(password|key|chain|certificates)$/;

/**
 * The paths of a controller's sockets in `folder`. The host listens and connects only at the
 * default extension, so another one cuts the process off from the network. It may have at most four
 * letters, because the length of a socket's path is limited.
 */
export function socketPaths(folder: string, extension = "sock"): SocketPaths {
  const pathOf = (name: string): string => join(folder, `${name}.${extension}`);
  return {
    host: pathOf("host"),
    calls: pathOf("calls"),
    kafka: pathOf("kafka"),
    dialer: pathOf("dialer"),
    checks: pathOf("checks"),
  };
}

export class ControllerProcess extends Workerd {
  readonly #hostSocket: string;
  /**
   * The request that makes the controller resign. We open it at startup and finish it in `resign`,
   * because workerd accepts no new connections after SIGTERM.
   */
  #resignRequest: ClientRequest | null = null;
  #resigned: Promise<unknown> = Promise.resolve();
  /**
   * Why the controller failed at the last start, or null if it opened its database. After a
   * failure, the next call to the controller tries again.
   */
  failure: string | null = null;

  constructor(options: ControllerProcessOptions) {
    const { nodeId, sockets, document } = options;
    const properties = Object.entries(options.properties).filter(
      ([name]) => !TLS_SECRET.test(name),
    );
    const secrets = {
      FORMAT_DOCUMENT: JSON.stringify(document),
      SECRET_PROPERTIES: JSON.stringify(Object.fromEntries(properties)),
    };
    const parts = configParts(nodeId, sockets, options.networkWarnings);
    super({
      ...options,
      socketPaths: [sockets.host, sockets.calls, sockets.kafka],
      sockets: parts.sockets.length,
      httpSocket: sockets.calls,
      secrets,
      config: workerdConfig({
        ...parts,
        folder: options.folder,
        secrets,
        checksPath: sockets.checks,
      }),
      name: `controller ${nodeId}`,
      controllerIds: [nodeId],
      inspectorPort: Number(process.env.WORKERD_INSPECTOR_PORT) || undefined,
      onSpawn: endWithHost,
      onSigterm: () => void this.resign(),
    });
    this.#hostSocket = sockets.host;
  }

  /** Starts the process and its controller. Rejects if the process does not start. */
  override async restart(): Promise<void> {
    await super.restart();
    this.#openResignRequest();
    await this.#startController();
  }

  /**
   * Call this before restarting a running process. It records whether the controller has caught up,
   * in which case it can vote immediately after the restart.
   */
  async prepareRestart(): Promise<void> {
    const { pid } = this;
    const status = await statusAt(this.#hostSocket, STATUS_TIMEOUT_MS).catch(() => null);
    if (status?.isCaughtUp && pid === this.pid) this.onCaughtUp();
  }

  #openResignRequest(): void {
    const socketPath = this.#hostSocket;
    const open = request({ socketPath, path: RESIGN_PATH, method: "POST", agent: false });
    // An error means that the process has exited.
    open.on("response", (response) => response.resume()).on("error", () => undefined);
    open.flushHeaders();
    this.#resignRequest = open;
    this.#resigned = new Promise((resolve) => open.once("close", resolve));
  }

  /** A Durable Object starts with its first call. Sets `failure`. */
  async #startController(): Promise<void> {
    const socketPath = this.#hostSocket;
    this.failure = await new Promise((resolve) => {
      const fail = (error: Error): void => resolve(error.message);
      const signal = AbortSignal.timeout(START_TIMEOUT_MS);
      request({ socketPath, agent: false, signal }, (response) => {
        text(response).then((body) => resolve(response.statusCode === 204 ? null : body), fail);
      })
        .on("error", fail)
        .end();
    });
  }

  /**
   * Resolves when another controller leads, when this one has given up waiting for that, or when
   * the process has ended.
   */
  async resign(): Promise<void> {
    this.#resignRequest?.end();
    await this.#resigned;
  }

  override async kill(): Promise<void> {
    const resignRequest = this.#resignRequest;
    await super.kill();
    // A running process would log the aborted request as an error.
    resignRequest?.destroy();
  }
}

function configParts(
  nodeId: number,
  paths: SocketPaths,
  networkWarnings: readonly string[],
): Record<"services" | "sockets" | "bindings", string[]> {
  const dialer = dialerConfig(paths.dialer);
  const socket = (name: keyof SocketPaths, protocol: string, service: string): string =>
    `(name = "${name}", address = ${quoted(`unix:${paths[name]}`)}, ${protocol}, service = ${service})`;
  return {
    services: [dialer.service],
    sockets: [
      socket("host", "http = ()", '(name = "worker", entrypoint = "HostEntrypoint")'),
      socket("calls", "http = ()", '(name = "worker", entrypoint = "CallEntrypoint")'),
      socket("kafka", "tcp = ()", kafkaService({ controllerId: nodeId, isBehindFront: true })),
    ],
    bindings: [
      `(name = "${HOST_VARIABLE}", text = "machine")`,
      dialer.binding,
      `(name = "CONTROLLER_ID", text = "${nodeId}")`,
      `(name = "NETWORK_WARNINGS", json = ${quoted(JSON.stringify(networkWarnings))})`,
    ],
  };
}

/** Kills `child` when this process exits, even by SIGKILL. Node has no built-in way to do that. */
export function endWithHost(child: ChildProcess): void {
  const watchdog = spawn("/bin/sh", ["-c", WATCHDOG, String(child.pid)], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  // If there is no shell, workerd may outlive us. It then has no network, and the next start kills
  // it.
  watchdog.on("error", () => undefined);
  child.once("close", () => watchdog.kill("SIGKILL"));
}
