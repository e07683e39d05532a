// The workerd process of `quorate controller`. It has only Unix sockets in a private folder; the host owns the network.

import { type ChildProcess, spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { FormatDocument } from "../../src/controller/api/format-document.ts";
import { dialerConfig } from "../dialer/dialer-config.ts";
import { quoted, workerdConfig } from "../hosts/process-config.ts";
import type { VoterConditions } from "../hosts/recoveries.ts";
import { ResignRequest } from "../hosts/resign-request.ts";
import { Workerd } from "../hosts/workerd.ts";

/** The paths of the sockets. The host listens on `dialer`, and workerd on the others. */
export type SocketPaths = Readonly<Record<"host" | "http" | "kafka" | "dialer", string>>;

export interface ControllerProcessOptions {
  readonly nodeId: number;
  readonly folder: string;
  readonly sockets: SocketPaths;
  /** The source of the Worker. */
  readonly source: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly document: FormatDocument;
  /** Why an empty database is a loss; absent if the controller may format it. */
  readonly lossIfEmpty?: string;
  readonly recoveries: VoterConditions;
  readonly onLine?: (line: string) => void;
  readonly onExit?: (reason: string) => void;
}

/** A controller reads little at its start, but its disk can be slow. */
const START_TIMEOUT_MS = 60_000;
/** Reads until the host closes the pipe, which the system does however the host ends. */
const WATCHDOG = "trap '' HUP INT TERM; read -r _; kill -s KILL $0";
/** The Worker needs none of these. */
const TLS_SECRET = /(^|\.)ssl\.(.*\.)?(password|key|chain|certificates)$/;
/** The gateway reads these for each request. Any other property may be a secret, and is not written to a file. */
const GATEWAY_PROPERTY = /^(quorate\.http\.|authorizer\.class\.name$)/;

export function socketPaths(folder: string): SocketPaths {
  const pathOf = (name: string): string => join(folder, `${name}.sock`);
  return {
    host: pathOf("host"),
    http: pathOf("http"),
    kafka: pathOf("kafka"),
    dialer: pathOf("dialer"),
  };
}

export class ControllerProcess {
  readonly #sockets: SocketPaths;
  readonly #workerd: Workerd;
  #resignRequest: ResignRequest | null = null;
  /** Why the controller has failed at the last start; null if it has opened its database. The next call tries again. */
  failure: string | null = null;

  constructor(options: ControllerProcessOptions) {
    const { nodeId, sockets, document } = options;
    this.#sockets = sockets;
    const properties = Object.entries(options.properties).filter(
      ([name]) => !TLS_SECRET.test(name),
    );
    const secrets = {
      FORMAT_DOCUMENT: JSON.stringify(document),
      SECRET_PROPERTIES: JSON.stringify(Object.fromEntries(properties)),
    };
    const open = Object.fromEntries(properties.filter(([name]) => GATEWAY_PROPERTY.test(name)));
    const parts = configParts(nodeId, sockets, open);
    this.#workerd = new Workerd({
      ...options,
      name: `controller ${nodeId}`,
      controllerIds: [nodeId],
      sockets: parts.sockets.length,
      httpSocket: sockets.http,
      secrets,
      config: workerdConfig({ ...parts, folder: options.folder, secrets }),
      onSpawn: endWithHost,
      onSigterm: () => void this.resign(),
    });
  }

  get pid(): number | null {
    return this.#workerd.pid;
  }

  /** Starts the process and its controller. Rejects if the process does not start. */
  async restart(): Promise<void> {
    await this.kill();
    const { host, http, kafka } = this.#sockets;
    for (const path of [host, http, kafka]) rmSync(path, { force: true });
    await this.#workerd.restart();
    this.#resignRequest = new ResignRequest(host);
    this.failure = await startObject(host);
  }

  /** Resolves when another controller leads, when this one has given up waiting for that, or when the process has ended. */
  async resign(): Promise<void> {
    this.#resignRequest?.complete();
    await this.#resignRequest?.ended;
  }

  reconsiderDamage(): void {
    this.#workerd.reconsiderDamage();
  }

  async kill(): Promise<void> {
    const resignRequest = this.#resignRequest;
    await this.#workerd.kill();
    resignRequest?.close();
  }
}

function configParts(
  nodeId: number,
  paths: SocketPaths,
  properties: Readonly<Record<string, string>>,
): Record<"services" | "sockets" | "bindings", string[]> {
  const dialer = dialerConfig(paths.dialer);
  const socket = (name: keyof SocketPaths, protocol: string, service: string): string =>
    `(name = "${name}", address = ${quoted(`unix:${paths[name]}`)}, ${protocol}, service = (name = "worker"${service}))`;
  const props = quoted(JSON.stringify({ controllerId: nodeId }));
  return {
    services: [dialer.service],
    sockets: [
      socket("host", "http = ()", ', entrypoint = "HostEntrypoint"'),
      socket("http", "http = ()", ""),
      socket("kafka", "tcp = ()", `, entrypoint = "KafkaEntrypoint", props = (json = ${props})`),
    ],
    bindings: [
      dialer.binding,
      `(name = "CONTROLLER_ID", text = "${nodeId}")`,
      `(name = "CONTROLLER_PROPERTIES", json = ${quoted(JSON.stringify(properties))})`,
    ],
  };
}

/** A Durable Object starts with its first call. Returns the error of that call; null if it has succeeded. */
function startObject(socketPath: string): Promise<string | null> {
  return new Promise((resolve) => {
    const fail = (error: Error): void => resolve(error.message);
    const signal = AbortSignal.timeout(START_TIMEOUT_MS);
    request({ socketPath, agent: false, signal }, (response) => {
      text(response).then((body) => resolve(response.statusCode === 204 ? null : body), fail);
    })
      .on("error", fail)
      .end();
  });
}

/** Kills workerd when the host has ended, also by SIGKILL. Node cannot ask the system for that. */
function endWithHost(workerd: ChildProcess): void {
  const watchdog = spawn("/bin/sh", ["-c", WATCHDOG, String(workerd.pid)], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  // Without a shell, a process that is left behind has no network, and the next start ends it.
  watchdog.on("error", () => undefined);
  workerd.once("close", () => watchdog.kill("SIGKILL"));
}
