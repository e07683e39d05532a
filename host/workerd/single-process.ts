// All controllers in one workerd process, with the same layout of Durable Objects as on Cloudflare.

import type { ChildProcess } from "node:child_process";
import { resolve } from "node:path";
import { builtWorker } from "#worker";
import { HOST_VARIABLE, type LocalToken } from "../../workers/bindings/host.ts";
import { LOOPBACK, wake } from "../ports.ts";
import { localProperties } from "../storage/secrets/local-access.ts";
import { DELEGATION_SECRET_PROPERTY, isSecretProperty } from "../storage/secrets/secret-sources.ts";
import { kafkaService, quoted, workerdConfig } from "./process-config.ts";
import { Recoveries } from "./recoveries.ts";
import { Workerd } from "./workerd.ts";

interface SingleProcessOptions {
  /** The folder of the process. */
  dataPath: string;
  /** See `DirectoryLock`. */
  lockDescriptor?: number | undefined;
  httpPort: number;
  /** The TCP port of each controller, by id. */
  kafkaPorts: ReadonlyMap<number, number>;
  /**
   * The Unix socket of `serveListenerChecks`. Without it only bridges check the listeners of
   * brokers.
   */
  checksPath?: string | undefined;
  /** See `StorageGuard`. */
  lossIfEmpty?: string | undefined;
  /** Properties of every controller, by Kafka's names. */
  properties?: Readonly<Record<string, string>>;
  /** Authenticates the creation of the cluster; absent when authentication is off. */
  bootstrapToken?: string | undefined;
  /** If present, the HTTP API requires it. */
  localToken?: LocalToken | undefined;
  /** The source of a Worker to run in place of Quorate's, for tests. */
  workerSource?: string | undefined;
  /** Called with each new process, before it listens. */
  onSpawn?: (child: ChildProcess) => void;
  /** Receives each line that the process prints. */
  onLine?: (line: string) => void;
  /** Called when the controllers with damaged storage are too many to recover. */
  onMajorityLost?: (controllerIds: readonly number[]) => void;
  /** Called when the process exits unexpectedly. */
  onExit?: (reason: string) => void;
}

/**
 * The process of `quorate start`. It serves HTTP and one Kafka port for each controller, on
 * loopback.
 */
export class SingleProcess extends Workerd {
  readonly baseUrl: string;
  readonly #kafkaPorts: readonly number[];

  constructor(options: SingleProcessOptions, source: string) {
    const { httpPort, kafkaPorts } = options;
    const controllerIds = [...kafkaPorts.keys()];
    super({
      ...options,
      name: "the controllers",
      folder: resolve(options.dataPath),
      source,
      config: configOf(options),
      sockets: 1 + kafkaPorts.size,
      secrets: secretsOf(options),
      httpSocket: httpPort,
      controllerIds,
      recoveries: new Recoveries(controllerIds, options.onMajorityLost),
    });
    this.baseUrl = `http://${LOOPBACK}:${httpPort}`;
    this.#kafkaPorts = [...kafkaPorts.values()];
  }

  /** Starts the process, and then each of its controllers. */
  override async restart(): Promise<void> {
    await super.restart();
    await Promise.all(this.#kafkaPorts.map(wake));
  }
}

/** Starts one process with all controllers; resolves when it listens. */
export async function startSingleProcess(options: SingleProcessOptions): Promise<SingleProcess> {
  const workerd = new SingleProcess(options, options.workerSource ?? (await builtWorker()));
  await workerd.restart();
  return workerd;
}

function secretsOf(options: SingleProcessOptions): Record<string, string> {
  const { properties, bootstrapToken, localToken } = options;
  const delegationSecret = properties?.[DELEGATION_SECRET_PROPERTY];
  return {
    ...(bootstrapToken !== undefined && { BOOTSTRAP_TOKEN: bootstrapToken }),
    ...(localToken !== undefined && { LOCAL_TOKEN: JSON.stringify(localToken) }),
    ...(delegationSecret !== undefined && { DELEGATION_TOKEN_SECRET_KEY: delegationSecret }),
  };
}

function configOf(options: SingleProcessOptions): string {
  const { dataPath, httpPort, kafkaPorts } = options;
  // Fix the set of voters, because workerd cannot open a port for a new voter while it runs.
  const properties = localProperties({ ...options.properties, "quorate.voters.fixed": "true" });
  const withoutSecrets = Object.entries(properties).filter(([name]) => !isSecretProperty(name));
  const kafkaSockets = [...kafkaPorts].map(([controllerId, port]) => {
    const service = kafkaService({ controllerId, isBehindFront: false });
    return `(name = "kafka-${port}", address = "${LOOPBACK}:${port}", tcp = (), service = ${service})`;
  });
  return workerdConfig({
    folder: dataPath,
    secrets: secretsOf(options),
    checksPath: options.checksPath,
    services: [],
    sockets: [
      `(name = "http", address = "${LOOPBACK}:${httpPort}", http = (), service = "worker")`,
      ...kafkaSockets,
    ],
    bindings: [
      `(name = "${HOST_VARIABLE}", text = "single-process")`,
      `(name = "CONTROLLER_IDS", text = "${[...kafkaPorts.keys()].join()}")`,
      `(name = "CONTROLLER_PROPERTIES", json = ${quoted(JSON.stringify(Object.fromEntries(withoutSecrets)))})`,
    ],
  });
}
