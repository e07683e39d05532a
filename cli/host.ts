// The controller processes of `quorate start`: one for all controllers, or one for each. They are restarted when they exit.

import { watchClock } from "./hosts/clock-watch.ts";
import { processesFolder, singleFolder } from "./hosts/controller-databases.ts";
import { isEventLine } from "./hosts/log-event.ts";
import { type Processes, startProcesses } from "./hosts/processes.ts";
import { type SingleProcess, startSingleProcess } from "./hosts/single-process.ts";
import { Supervisor } from "./hosts/supervisor.ts";
import type { ControllerEndpoint } from "./open-cluster.ts";

interface HostOptions {
  readonly data: string;
  readonly processes: boolean;
  /** One port, or one per controller with `processes`. */
  readonly httpPorts: readonly number[];
  readonly endpoints: readonly ControllerEndpoint[];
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

/** Running controllers. */
export interface Host {
  readonly baseUrl: string;
  /** Resolves with the reason when no majority of the controllers can run. */
  readonly failed: Promise<string>;
  close(): Promise<void>;
}

const SINGLE_NAME = "the process";

/** Starts the controllers; resolves when they accept connections. */
export function startHost(options: HostOptions): Promise<Host> {
  return options.processes ? startThree(options) : startOne(options);
}

async function startOne(options: HostOptions): Promise<Host> {
  const { data, httpPorts, endpoints } = options;
  const supervisor = new Supervisor(options);
  const process: SingleProcess = await startSingleProcess({
    ...options,
    dataPath: singleFolder(data),
    httpPort: httpPorts[0] ?? 0,
    kafkaPorts: new Map(endpoints.map(({ id, port }) => [id, port])),
    onLine: options.printOutput,
    onExit: (reason) => supervisor.onExit(SINGLE_NAME, reason),
  });
  supervisor.add(SINGLE_NAME, process);
  const watches = [restartWhenSetBack(supervisor, SINGLE_NAME, process.baseUrl)];
  return hostOf(process.baseUrl, supervisor, process, watches);
}

async function startThree(options: HostOptions): Promise<Host> {
  const { data, endpoints, print } = options;
  const supervisor = new Supervisor(options);
  const processes: Processes = await startProcesses({
    dataPath: processesFolder(data),
    controllerIds: endpoints.map(({ id }) => id),
    kafkaPorts: endpoints.map(({ port }) => port),
    httpPorts: options.httpPorts,
    properties: options.properties,
    bootstrapToken: options.bootstrapToken,
    workerSource: options.workerSource,
    onMajorityLost: options.onMajorityLost,
    onLine: (id, line) =>
      options.printOutput(isEventLine(line) ? line : `controller ${id}: ${line}`),
    onStartFailed: (id, reason) =>
      print(`controller ${id} cannot start, and joins when its folder is usable: ${reason}`),
    onExit: (id, reason) => supervisor.onExit(`controller ${id}`, reason),
  });
  const watches: (() => void)[] = [];
  for (const process of processes.controllers) {
    const name = `controller ${process.id}`;
    supervisor.add(name, process);
    watches.push(restartWhenSetBack(supervisor, name, process.baseUrl));
    if (process.pid !== null) print(`${name}: process ${process.pid}, HTTP ${process.baseUrl}`);
  }
  return hostOf(
    processes.controllers.find(({ pid }) => pid !== null)?.baseUrl ?? "",
    supervisor,
    processes,
    watches,
  );
}

/** Returns the function that ends the watch. */
function restartWhenSetBack(supervisor: Supervisor, name: string, baseUrl: string): () => void {
  return watchClock(baseUrl, (reason) => supervisor.restart(name, reason));
}

function hostOf(
  baseUrl: string,
  supervisor: Supervisor,
  processes: { close(): Promise<void> },
  watches: readonly (() => void)[],
): Host {
  const close = async (): Promise<void> => {
    for (const endWatch of watches) endWatch();
    supervisor.close();
    await processes.close();
  };
  return { baseUrl, failed: supervisor.failed, close };
}
