// One workerd process per controller, for `quorate start --processes` and for fault tests. A process that exits is not
// restarted here; the caller decides in `onExit`.

import { rmSync } from "node:fs";
import { resolve } from "node:path";
import { builtWorker } from "#worker";
import { localProperties } from "./local-access.ts";
import { PeerSockets } from "./peer-sockets.ts";
import { freePorts, LOOPBACK, wake } from "./ports.ts";
import { processConfig, secretsOf } from "./process-config.ts";
import { Recoveries } from "./recoveries.ts";
import { ResignRequest } from "./resign-request.ts";
import { PortTakenError, Workerd } from "./workerd.ts";

const DEFAULT_IDS = [1, 2, 3] as const;
/** The sockets for HTTP, Kafka and peers. */
const SOCKETS = 3;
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
  /** The source of a Worker to run in place of Quorate's, for tests. */
  workerSource?: string | undefined;
  /** Chooses the absent ports; `freePorts` by default. */
  choosePorts?: (count: number) => Promise<readonly number[]>;
  /** Properties of every controller, by Kafka's names. */
  properties?: Readonly<Record<string, string>>;
  /** Authenticates the creation of the cluster; absent when authentication is off. */
  bootstrapToken?: string | undefined;
  /** One inspector port per controller, in the order of the ids; absent for no inspector. */
  inspectorPorts?: readonly number[];
  /** Receives each line that a process prints. */
  onLine?: (controllerId: number, line: string) => void;
  /** If present, a majority of the processes suffices for the start, and this is called for each of the others. */
  onStartFailed?: (controllerId: number, reason: string) => void;
  /** Called when the controllers with damaged storage are too many to recover. */
  onMajorityLost?: (controllerIds: readonly number[]) => void;
  /** Called when a process exits unexpectedly. */
  onExit?: (controllerId: number, reason: string) => void;
}

/** One controller process. */
export interface ControllerProcess {
  readonly id: number;
  readonly kafkaPort: number;
  readonly httpPort: number;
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
  /** Sets the source of the Worker for the following starts, for tests of upgrades. */
  replaceWorker(source: string): void;
}

/** All controller processes of one quorum. */
export interface Processes {
  readonly controllers: readonly ControllerProcess[];
  /** Kills every process. */
  close(): Promise<void>;
}

/** Starts one process per controller; resolves when all listen. */
export async function startProcesses(options: ProcessesOptions): Promise<Processes> {
  const source = options.workerSource ?? (await builtWorker());
  for (let left = MAX_STARTS; ; left--) {
    try {
      return await startAll(options, source);
    } catch (error) {
      if (left === 1 || !(error instanceof PortTakenError)) throw error;
    }
  }
}

async function startAll(options: ProcessesOptions, source: string): Promise<Processes> {
  const ids = options.controllerIds ?? DEFAULT_IDS;
  const { choosePorts = freePorts } = options;
  const kafkaPorts = options.kafkaPorts ?? (await choosePorts(ids.length));
  const httpPorts = options.httpPorts ?? (await choosePorts(ids.length));
  const peers = new PeerSockets(options.dataPath);
  const recoveries = new Recoveries(ids, options.onMajorityLost);
  const controllers = ids.map((id, index) => {
    const others = ids.filter((other) => other !== id);
    return new WorkerdProcess(id, folderOf(options, id), options, {
      kafkaPort: portAt(kafkaPorts, index),
      httpPort: portAt(httpPorts, index),
      peers,
      others: new Map(others.map((other) => [other, peers.pathOf(other)])),
      recoveries,
      source,
      ...(options.inspectorPorts && { inspectorPort: portAt(options.inspectorPorts, index) }),
    });
  });
  const close = async (): Promise<void> => {
    await Promise.all(controllers.map((controller) => controller.kill()));
    peers.remove();
  };
  try {
    let spare = options.onStartFailed === undefined ? 0 : Math.floor((ids.length - 1) / 2);
    const starts = controllers.map((controller) =>
      controller.restart().catch((error: unknown) => {
        if (error instanceof PortTakenError || spare-- <= 0) throw error;
        options.onStartFailed?.(
          controller.id,
          error instanceof Error ? error.message : String(error),
        );
      }),
    );
    await Promise.all(starts);
  } catch (error) {
    await close();
    throw error;
  }
  return { controllers, close };
}

function folderOf({ dataPath }: ProcessesOptions, controllerId: number): string {
  return resolve(dataPath, `controller-${controllerId}`);
}

function portAt(ports: readonly number[], index: number): number {
  const port = ports[index];
  if (port === undefined) throw new Error("Cannot start processes: fewer ports than controllers");
  return port;
}

interface Setup {
  readonly source: string;
  readonly recoveries: Recoveries;
  /** The socket of each other controller, by id. */
  readonly others: ReadonlyMap<number, string>;
  readonly peers: PeerSockets;
  readonly kafkaPort: number;
  readonly httpPort: number;
  readonly inspectorPort?: number;
}

class WorkerdProcess implements ControllerProcess {
  readonly id: number;
  readonly kafkaPort: number;
  readonly httpPort: number;
  readonly #inspectorPort: number | undefined;
  readonly #peers: PeerSockets;
  readonly #workerd: Workerd;
  #resignRequest: ResignRequest | null = null;

  constructor(id: number, folder: string, options: ProcessesOptions, setup: Setup) {
    const { kafkaPort, httpPort, peers, others, source, recoveries } = setup;
    this.id = id;
    this.kafkaPort = kafkaPort;
    this.httpPort = httpPort;
    this.#peers = peers;
    this.#inspectorPort = setup.inspectorPort;
    const secrets = { ...secretsOf(options), CLUSTER_SECRET: peers.clusterSecret };
    const common = { folder, secrets, httpPort };
    this.#workerd = new Workerd({
      ...common,
      name: `controller ${id}`,
      controllerIds: [id],
      sockets: SOCKETS,
      httpSocket: httpPort,
      source,
      config: processConfig({
        ...common,
        kafkaPorts: new Map([[id, kafkaPort]]),
        peers: { controllerId: id, path: peers.pathOf(id), others },
        properties: localProperties(options.properties),
      }),
      recoveries,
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

  replaceWorker(source: string): void {
    this.#workerd.replaceWorker(source);
  }

  async restart(inspectorPort = this.#inspectorPort): Promise<void> {
    await this.kill();
    const socketPath = this.#peers.pathOf(this.id);
    rmSync(socketPath, { force: true });
    await this.#workerd.restart(inspectorPort);
    this.#resignRequest = new ResignRequest(socketPath, this.#peers.clusterSecret);
    await wake(this.kafkaPort);
  }
}
