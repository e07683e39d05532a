// The workerd process with the controller of `quorate controller`. It has only Unix sockets in a private folder.

import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import type { FormatDocument } from "../../src/controller/api/format-document.ts";
import { dialerConfig } from "../network/dialer/dialer-config.ts";
import { ControllerWorkerd } from "../workerd/controller-workerd.ts";
import { hostSocket, quoted, workerdConfig } from "../workerd/process-config.ts";
import type { VoterConditions } from "../workerd/recoveries.ts";

/** The paths of the sockets. The host listens on `dialer`, the gateway on `http`, and this process on the others. */
export type SocketPaths = Readonly<Record<"host" | "http" | "calls" | "kafka" | "dialer", string>>;

export interface ControllerProcessOptions {
  readonly nodeId: number;
  readonly folder: string;
  readonly sockets: SocketPaths;
  /** The source of the Worker. */
  readonly source: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly document: FormatDocument;
  readonly networkWarnings: readonly string[];
  /** Why an empty database is a loss; absent if the controller may format it. */
  readonly lossIfEmpty?: string;
  readonly recoveries: VoterConditions;
  readonly onLine?: (line: string) => void;
  readonly onExit?: (reason: string) => void;
}

/** Reads until the host closes the pipe, which the system does however the host ends. */
const WATCHDOG = "trap '' HUP INT TERM; read -r _; kill -s KILL $0";
/** The Worker needs none of these. */
const TLS_SECRET = /(^|\.)ssl\.(.*\.)?(password|key|chain|certificates)$/;
/** Both sides of the socket `calls` need it. workerd then carries RPC on one connection. */
export const RPC_OVER_HTTP = 'http = (capnpConnectHost = "rpc")';

export function socketPaths(folder: string): SocketPaths {
  const pathOf = (name: string): string => join(folder, `${name}.sock`);
  return {
    host: pathOf("host"),
    http: pathOf("http"),
    calls: pathOf("calls"),
    kafka: pathOf("kafka"),
    dialer: pathOf("dialer"),
  };
}

export class ControllerProcess extends ControllerWorkerd {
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
      config: workerdConfig({ ...parts, folder: options.folder, secrets }),
      onSpawn: endWithHost,
    });
  }
}

function configParts(
  nodeId: number,
  paths: SocketPaths,
  networkWarnings: readonly string[],
): Record<"services" | "sockets" | "bindings", string[]> {
  const dialer = dialerConfig(paths.dialer);
  const socket = (name: keyof SocketPaths, protocol: string, service: string): string =>
    `(name = "${name}", address = ${quoted(`unix:${paths[name]}`)}, ${protocol}, service = (name = "worker"${service}))`;
  const props = quoted(JSON.stringify({ controllerId: nodeId }));
  return {
    services: [dialer.service],
    sockets: [
      hostSocket(paths.host),
      socket("calls", RPC_OVER_HTTP, ', entrypoint = "GatewayEntrypoint"'),
      socket("kafka", "tcp = ()", `, entrypoint = "KafkaEntrypoint", props = (json = ${props})`),
    ],
    bindings: [
      dialer.binding,
      `(name = "CONTROLLER_ID", text = "${nodeId}")`,
      `(name = "NETWORK_WARNINGS", json = ${quoted(JSON.stringify(networkWarnings))})`,
    ],
  };
}

/** Kills workerd when the host has ended, also by SIGKILL. Node cannot ask the system for that. */
export function endWithHost(workerd: ChildProcess): void {
  const watchdog = spawn("/bin/sh", ["-c", WATCHDOG, String(workerd.pid)], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  // Without a shell, a process that is left behind has no network, and the next start ends it.
  watchdog.on("error", () => undefined);
  workerd.once("close", () => watchdog.kill("SIGKILL"));
}
