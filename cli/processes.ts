// One workerd process per controller, for `quorate start --processes` and for fault tests. A process that exits is not
// restarted here; the caller decides in `onExit`.

import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import { bundleWorker, compatibilityDate } from "./bundle.ts";
import { localProperties } from "./local-access.ts";
import { freePorts, LOOPBACK, wake } from "./ports.ts";
import { processConfig } from "./process-config.ts";
import { ResignRequest } from "./resign-request.ts";
import { PortTakenError, Workerd, writeWorkerdFiles } from "./workerd.ts";

/** The sockets for HTTP, Kafka and peers. */
const SOCKETS = 3;
const RESIGN_TOKEN_BYTES = 32;
/** Attempts to start with other ports after a port was taken between its choice and its use. */
const MAX_STARTS = 5;

/** Absent ports are replaced by free ones. */
export interface ProcessesOptions {
  /** The data folder; each controller gets a subfolder. */
  dataPath: string;
  controllerIds?: readonly number[];
  /** One port per controller, in the order of the ids. */
  kafkaPorts?: readonly number[];
  httpPorts?: readonly number[];
  /** The Worker to run; the deployed one by default. */
  workerEntry?: string;
  /** The port by which `from` reaches `to`, for tests with a proxy between controllers. */
  linkPort?: (from: number, to: number, peerPort: number) => number;
  /** Properties of every controller, by Kafka's names. */
  properties?: Readonly<Record<string, string>>;
  /** Authenticates the creation of the cluster; absent when authentication is off. */
  bootstrapToken?: string | undefined;
  /** One inspector port per controller, in the order of the ids; absent for no inspector. */
  inspectorPorts?: readonly number[];
  /** Receives each line that a process prints. */
  onLine?: (controllerId: number, line: string) => void;
  /** Called when a process exits unexpectedly. */
  onExit?: (controllerId: number, reason: string) => void;
}

/** One controller process. */
export interface ControllerProcess {
  readonly id: number;
  readonly kafkaPort: number;
  readonly httpPort: number;
  readonly peerPort: number;
  /** `http://127.0.0.1:<httpPort>`. */
  readonly baseUrl: string;
  /** The current process id; null when the process does not run. */
  readonly pid: number | null;
  /** Sends SIGKILL and waits for the exit. */
  kill(): Promise<void>;
  /** Suspends the process with SIGSTOP, like a pause of the machine. */
  stop(): void;
  /** Resumes a suspended process with SIGCONT. */
  cont(): void;
  /** Kills the process if it runs, and starts it again; resolves when it listens. `inspectorPort` overrides the option. */
  restart(inspectorPort?: number): Promise<void>;
}

/** All controller processes of one quorum. */
export interface Processes {
  readonly controllers: readonly ControllerProcess[];
  /** Kills every process. */
  close(): Promise<void>;
}

/** Starts one process per controller; resolves when all listen. */
export async function startProcesses(options: ProcessesOptions): Promise<Processes> {
  const source = await bundleWorker(options.workerEntry);
  for (let left = MAX_STARTS; ; left--) {
    try {
      return await startAll(options, source);
    } catch (error) {
      if (left === 1 || !(error instanceof PortTakenError)) throw error;
    }
  }
}

async function startAll(options: ProcessesOptions, source: string): Promise<Processes> {
  const ids = options.controllerIds ?? [1, 2, 3];
  const kafkaPorts = options.kafkaPorts ?? (await freePorts(ids.length));
  const free = await freePorts(2 * ids.length);
  const peerPorts = new Map(ids.map((id, index) => [id, portAt(free, index)]));
  const httpPorts = options.httpPorts ?? free.slice(ids.length);
  const controllers = ids.map((id, index) => {
    const others = ids.filter((other) => other !== id);
    const folder = resolve(options.dataPath, `controller-${id}`);
    const controller = new WorkerdProcess(id, folder, options, {
      kafkaPort: portAt(kafkaPorts, index),
      httpPort: portAt(httpPorts, index),
      peerPort: portAt(peerPorts, id),
      ...(options.inspectorPorts && { inspectorPort: portAt(options.inspectorPorts, index) }),
    });
    const peers = new Map(others.map((to) => [to, linkPort(options, peerPorts, id, to)]));
    controller.writeFiles(source, peers);
    return controller;
  });
  const close = async (): Promise<void> => {
    await Promise.all(controllers.map((controller) => controller.kill()));
  };
  try {
    await Promise.all(controllers.map((controller) => controller.restart()));
  } catch (error) {
    await close();
    throw error;
  }
  return { controllers, close };
}

function portAt(ports: readonly number[] | ReadonlyMap<number, number>, key: number): number {
  const port = ports instanceof Map ? ports.get(key) : (ports as readonly number[])[key];
  if (port === undefined) throw new Error("Cannot start processes: fewer ports than controllers");
  return port;
}

function linkPort(
  options: ProcessesOptions,
  peerPorts: ReadonlyMap<number, number>,
  from: number,
  to: number,
): number {
  const peerPort = portAt(peerPorts, to);
  return options.linkPort?.(from, to, peerPort) ?? peerPort;
}

interface Ports {
  readonly kafkaPort: number;
  readonly httpPort: number;
  readonly peerPort: number;
  readonly inspectorPort?: number;
}

class WorkerdProcess implements ControllerProcess {
  readonly id: number;
  readonly kafkaPort: number;
  readonly httpPort: number;
  readonly peerPort: number;
  readonly #folder: string;
  readonly #options: ProcessesOptions;
  readonly #inspectorPort: number | undefined;
  readonly #resignToken = randomBytes(RESIGN_TOKEN_BYTES).toString("base64url");
  readonly #workerd: Workerd;
  #resignRequest: ResignRequest | null = null;

  constructor(id: number, folder: string, options: ProcessesOptions, ports: Ports) {
    this.id = id;
    this.kafkaPort = ports.kafkaPort;
    this.httpPort = ports.httpPort;
    this.peerPort = ports.peerPort;
    this.#inspectorPort = ports.inspectorPort;
    this.#folder = folder;
    this.#options = options;
    this.#workerd = new Workerd({
      name: `controller ${id}`,
      folder,
      sockets: SOCKETS,
      httpPort: ports.httpPort,
      onLine: (line) => options.onLine?.(id, line),
      onSigterm: () => this.#resignRequest?.complete(),
      onExit: (reason) => {
        this.#resignRequest?.close();
        options.onExit?.(id, reason);
      },
    });
  }

  get baseUrl(): string {
    return `http://${LOOPBACK}:${this.httpPort}`;
  }

  get pid(): number | null {
    return this.#workerd.pid;
  }

  /** Writes the Worker and the configuration into the process's folder. */
  writeFiles(source: string, others: ReadonlyMap<number, number>): void {
    const config = processConfig({
      controllerId: this.id,
      httpPort: this.httpPort,
      kafkaPort: this.kafkaPort,
      peers: { port: this.peerPort, others, resignToken: this.#resignToken },
      folder: this.#folder,
      compatibilityDate: compatibilityDate(),
      properties: localProperties(this.#options.properties),
      bootstrapToken: this.#options.bootstrapToken,
    });
    writeWorkerdFiles(this.#folder, source, config);
  }

  async kill(): Promise<void> {
    const resignRequest = this.#resignRequest;
    await this.#workerd.kill();
    // A running process would log the aborted request as an error.
    resignRequest?.close();
  }

  stop(): void {
    this.#workerd.signal("SIGSTOP");
  }

  cont(): void {
    this.#workerd.signal("SIGCONT");
  }

  async restart(inspectorPort = this.#inspectorPort): Promise<void> {
    await this.kill();
    await this.#workerd.restart(inspectorPort);
    this.#resignRequest = new ResignRequest(this.peerPort, this.#resignToken);
    await wake(this.kafkaPort);
  }
}
