// All controllers in one workerd process, with the same layout of Durable Objects as on Cloudflare.

import { resolve } from "node:path";
import { builtWorker } from "#worker";
import { LOOPBACK, wake } from "../network/ports.ts";
import { localProperties } from "../storage/secrets/local-access.ts";
import { type HostSockets, processConfig, secretsOf } from "./process-config.ts";
import { Recoveries } from "./recoveries.ts";
import { Workerd } from "./workerd.ts";

interface SingleProcessOptions {
  /** The folder of the process. */
  dataPath: string;
  httpPort: number;
  /** The TCP port of each controller, by id. */
  kafkaPorts: ReadonlyMap<number, number>;
  /** Absent if the ports of added controllers are not served. */
  host?: Required<HostSockets>;
  /** Properties of every controller, by Kafka's names. */
  properties?: Readonly<Record<string, string>>;
  /** Authenticates the creation of the cluster; absent when authentication is off. */
  bootstrapToken?: string | undefined;
  /** The source of a Worker to run in place of Quorate's, for tests. */
  workerSource?: string | undefined;
  /** Receives each line that the process prints. */
  onLine?: (line: string) => void;
  /** Called when the controllers with damaged storage are too many to recover. */
  onMajorityLost?: (controllerIds: readonly number[]) => void;
  /** Called when the process exits unexpectedly. */
  onExit?: (reason: string) => void;
}

/** A process with all controllers. */
export interface SingleProcess {
  readonly baseUrl: string;
  /** The current process id; null when the process does not run. */
  readonly pid: number | null;
  /** Kills the process if it runs, and starts it again; resolves when it listens. */
  restart(): Promise<void>;
  /** Sets the controllers and their ports for the following starts. */
  setControllers(kafkaPorts: ReadonlyMap<number, number>): void;
  /** Ends the process; the databases stay. */
  close(): Promise<void>;
}

/** Starts one process with all controllers; resolves when it listens. */
export async function startSingleProcess(options: SingleProcessOptions): Promise<SingleProcess> {
  const { httpPort, host, properties, onLine, onExit } = options;
  let { kafkaPorts } = options;
  const listeningPorts = [...kafkaPorts.values()];
  const socketPaths = host === undefined ? [] : [host.hostPath, ...host.forwardedPorts.values()];
  const secrets = secretsOf(options);
  const folder = resolve(options.dataPath);
  const config = () =>
    processConfig({
      httpPort,
      listeningPorts,
      host,
      kafkaPorts,
      own: null,
      folder,
      properties: localProperties(properties),
      secrets,
    });
  const controllerIds = [...kafkaPorts.keys()];
  const workerd = new Workerd({
    name: "the controllers",
    folder,
    source: options.workerSource ?? (await builtWorker()),
    config,
    sockets: 1 + kafkaPorts.size + socketPaths.length,
    socketPaths,
    secrets,
    httpSocket: httpPort,
    controllerIds,
    recoveries: new Recoveries(controllerIds, options.onMajorityLost),
    onLine,
    onExit,
  });
  const restart = async (): Promise<void> => {
    await workerd.restart();
    await Promise.all([...kafkaPorts.values()].map(wake));
  };
  await restart();
  return {
    baseUrl: `http://${LOOPBACK}:${httpPort}`,
    get pid() {
      return workerd.pid;
    },
    restart,
    setControllers: (ports) => {
      kafkaPorts = ports;
      workerd.setControllers([...ports.keys()]);
    },
    close: () => workerd.kill(),
  };
}
