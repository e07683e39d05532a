// One workerd process per controller, for `quorate start --processes` and for fault tests. A process that exits is not
// restarted here; the caller decides in `onExit`. The controllers connect to each other directly (docs/internals/transport.md),
// so they do not depend on the calling process.

import { rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { builtWorker } from "#worker";
import { present } from "../../src/base/assert.ts";
import { freePorts, LOOPBACK } from "../network/ports.ts";
import { localProperties } from "../storage/secrets/local-access.ts";
import { createSocketFolder } from "../storage/secrets/private-files.ts";
import { ControllerWorkerd } from "./controller-workerd.ts";
import {
  type ControllerPorts,
  processConfig,
  type SlotPorts,
  secretsOf,
  VOTER_FILE,
} from "./process-config.ts";
import { Recoveries } from "./recoveries.ts";
import { newVoterCertificate } from "./voter-certificate.ts";
import { PortTakenError } from "./workerd.ts";

const DEFAULT_IDS = [1, 2, 3] as const;
/** The sockets for HTTP, brokers, voters and the host. */
const SOCKETS = 4;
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
  /** The ports for controllers that are added later. */
  spareSlots?: readonly Omit<SlotPorts, "voterPort">[];
  /** See `HostSockets`. */
  lifecyclePath?: string;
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
export interface ControllerProcess extends ControllerPorts {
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
  /** Adds a controller with the ports of an unused slot. Its process does not run yet. */
  add(id: number, kafkaPort: number): ControllerProcess;
  /** Kills the process of a controller, and frees its slot. */
  remove(id: number): Promise<void>;
  /** The socket of `hostSocket`. */
  hostPathOf(id: number): string;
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
  const spareSlots = options.spareSlots ?? [];
  const voterPorts = await choosePorts(ids.length + spareSlots.length);
  const first = ids.map((id, index) => ({
    id,
    kafkaPort: portAt(kafkaPorts, index),
    httpPort: portAt(httpPorts, index),
    voterPort: portAt(voterPorts, index),
    inspectorPort: options.inspectorPorts && portAt(options.inspectorPorts, index),
  }));
  const controllers: WorkerdProcess[] = [];
  const setup: Setup = {
    source,
    controllers,
    slots: [
      ...first,
      ...spareSlots.map((slot, index) => ({
        ...slot,
        voterPort: portAt(voterPorts, ids.length + index),
      })),
    ],
    recoveries: new Recoveries(ids, options.onMajorityLost),
    certificate: newVoterCertificate(),
    socketFolder: createSocketFolder(resolve(options.dataPath, "sockets")),
  };
  controllers.push(...first.map((ports) => new WorkerdProcess(ports, options, setup)));
  const close = async (): Promise<void> => {
    await Promise.all(controllers.map((controller) => controller.kill()));
    rmSync(setup.socketFolder, { recursive: true, force: true });
  };
  try {
    let spare = options.onStartFailed === undefined ? 0 : Math.floor((ids.length - 1) / 2);
    const starts = controllers.map((controller) =>
      controller.startProcess().catch((error: unknown) => {
        if (error instanceof PortTakenError || spare-- <= 0) throw error;
        options.onStartFailed?.(
          controller.id,
          error instanceof Error ? error.message : String(error),
        );
      }),
    );
    await Promise.all(starts);
    // Only now, so that no controller reports the others as unreachable.
    await Promise.all(controllers.map((controller) => controller.startController()));
  } catch (error) {
    await close();
    throw error;
  }
  return { controllers, close, ...changesOf(controllers, options, setup) };
}

function changesOf(
  controllers: WorkerdProcess[],
  options: ProcessesOptions,
  setup: Setup,
): Pick<Processes, "add" | "remove" | "hostPathOf"> {
  return {
    add(id, kafkaPort) {
      const slot = present(
        setup.slots.find((one) => one.kafkaPort === kafkaPort),
        "the port belongs to a slot",
      );
      const added = new WorkerdProcess({ ...slot, id, inspectorPort: undefined }, options, setup);
      controllers.push(added);
      return added;
    },
    async remove(id) {
      const index = controllers.findIndex((one) => one.id === id);
      if (index >= 0) await controllers.splice(index, 1)[0]?.kill();
      setup.recoveries.set(id, "other");
    },
    hostPathOf: (id) => hostPathOf(setup, id),
  };
}

function hostPathOf({ socketFolder }: Setup, id: number): string {
  return join(socketFolder, `${id}.sock`);
}

function portAt(ports: readonly number[], index: number): number {
  const port = ports[index];
  if (port === undefined) throw new Error("Cannot start processes: fewer ports than controllers");
  return port;
}

/** What all processes have in common. */
interface Setup {
  readonly source: string;
  /** The present ones. */
  readonly controllers: readonly ControllerPorts[];
  readonly slots: readonly SlotPorts[];
  readonly recoveries: Recoveries;
  readonly certificate: string;
  readonly socketFolder: string;
}

class WorkerdProcess extends ControllerWorkerd implements ControllerProcess {
  readonly id: number;
  readonly kafkaPort: number;
  readonly httpPort: number;
  readonly voterPort: number;
  readonly #inspectorPort: number | undefined;

  constructor(
    ports: ControllerPorts & { readonly inspectorPort: number | undefined },
    options: ProcessesOptions,
    setup: Setup,
  ) {
    const { source, controllers, slots, recoveries, certificate } = setup;
    const { lifecyclePath } = options;
    const { id, kafkaPort, httpPort } = ports;
    const folder = resolve(options.dataPath, `controller-${id}`);
    const hostPath = hostPathOf(setup, id);
    const common = { folder, secrets: secretsOf(options), httpPort };
    super({
      ...common,
      nodeId: id,
      sockets: SOCKETS,
      socketPaths: [hostPath],
      httpSocket: httpPort,
      source,
      files: { [VOTER_FILE]: certificate },
      config: () =>
        processConfig({
          ...common,
          host: lifecyclePath === undefined ? undefined : { lifecyclePath },
          kafkaPorts: new Map([[id, kafkaPort]]),
          own: { controllerId: id, hostPath, controllers, slots },
          properties: localProperties(options.properties),
        }),
      recoveries,
      onLine: (line) => options.onLine?.(id, line),
      onExit: (reason) => options.onExit?.(id, reason),
    });
    this.id = id;
    this.kafkaPort = kafkaPort;
    this.httpPort = httpPort;
    this.voterPort = ports.voterPort;
    this.#inspectorPort = ports.inspectorPort;
  }

  get baseUrl(): string {
    return `http://${LOOPBACK}:${this.httpPort}`;
  }

  stop(): void {
    this.signal("SIGSTOP");
  }

  cont(): void {
    this.signal("SIGCONT");
  }

  override startProcess(inspectorPort = this.#inspectorPort): Promise<void> {
    return super.startProcess(inspectorPort);
  }
}
