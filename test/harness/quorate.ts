/** A running quorum for tests and benchmarks with three controllers on loopback. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { QuorateError } from "../../client/http/quorate-error.ts";
import { QuorateClient, type QuorateClientOptions } from "../../client/quorate-client.ts";
import { KafkaClient } from "../../host/local/demo/kafka-client.ts";
import { freePorts, LOOPBACK } from "../../host/ports.ts";
import { databaseOf, processFolder } from "../../host/storage/databases/controller-databases.ts";
import { startSingleProcess } from "../../host/workerd/single-process.ts";
import { parseProperties, propertiesText } from "../../src/state/java/java-properties.ts";
import {
  CommandProcess,
  type ControllerProcess,
  signalAll,
  workerdProcessesIn,
} from "./controller-process.ts";
import { formatControllers, type HostedController } from "./controllers.ts";
import { waitUntil } from "./kafka/deadline.ts";

export interface QuorateOptions {
  /** A release such as "4.0" or "4.4"; by default that of new clusters. */
  readonly release?: string;
  readonly features?: Readonly<Record<string, number>>;
  /** Gives `release` exactly Apache's defaults, for a comparison with Apache. Only for `start`. */
  readonly isLikeApache?: boolean;
  /** Properties of every controller, as in server.properties. */
  readonly properties?: Readonly<Record<string, string>>;
  /**
   * The voters of a static quorum connect through a second listener, as `User:voter`. Only for
   * `start`.
   */
  readonly votersLogIn?: boolean;
  /** Another script for the `quorate` command, as from `work-budget.ts`. Only for `start`. */
  readonly program?: string;
  /** Inspector ports of the controller processes. */
  readonly inspectorPorts?: readonly number[];
  /** Called with every line that a process prints. */
  readonly onLine?: (controllerId: number, line: string) => void;
}

interface Processes {
  readonly controllers: readonly ControllerProcess[];
  close(): Promise<void>;
}

const IDS = [1, 2, 3];
const ELECTION_TIMEOUT_MS = 60_000;
const POLL_MS = 20;

/** QUORATE_TEST_LOG=1 shows the output of the controllers. */
function logLine(line: string): void {
  if (process.env.QUORATE_TEST_LOG !== undefined) process.stderr.write(`${line}\n`);
}

/**
 * Waits until `count` controllers are registered, unless the client may not list them. A new
 * cluster is idle after that.
 */
async function untilRegistered(client: QuorateClient, count: number): Promise<void> {
  try {
    while ((await client.controllers.list().all()).length < count);
  } catch (error) {
    if (!(error instanceof QuorateError) || (error.status !== 401 && error.status !== 403))
      throw error;
  }
}

function voterListener({ id, port }: HostedController, ports: readonly number[]) {
  const login = "org.apache.kafka.common.security.plain.PlainLoginModule required";
  const listeners = `VOTERS://${LOOPBACK}:${ports[id - 1]},CONTROLLER://${LOOPBACK}:${port}`;
  return {
    "controller.quorum.voters": IDS.map((one, at) => `${one}@${LOOPBACK}:${ports[at]}`).join(),
    "controller.listener.names": "VOTERS,CONTROLLER",
    listeners,
    "advertised.listeners": listeners,
    "listener.security.protocol.map": "VOTERS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
    "sasl.mechanism.controller.protocol": "PLAIN",
    "listener.name.voters.sasl.enabled.mechanisms": "PLAIN",
    "listener.name.voters.plain.sasl.jaas.config": `${login} username="voter" password="secret" user_voter="secret";`,
  };
}

export class Quorate {
  readonly clusterId: string;
  readonly dataPath: string;
  readonly #processes: Processes;

  /** For processes that run a formatted cluster in `dataPath`. */
  constructor(clusterId: string, dataPath: string, processes: Processes) {
    this.clusterId = clusterId;
    this.dataPath = dataPath;
    this.#processes = processes;
  }

  /** Formats and starts three `quorate controller`. They are registered afterwards. */
  static async start(options: QuorateOptions = {}): Promise<Quorate> {
    const { release, features = {}, isLikeApache = false } = options;
    const dataPath = mkdtempSync(join(tmpdir(), "quorate-test-"));
    const voterPorts = options.votersLogIn ? await freePorts(IDS.length) : null;
    const formatted = await formatControllers({
      folder: dataPath,
      ids: IDS,
      isStatic: voterPorts !== null,
      properties: (controller) => ({
        ...(voterPorts && voterListener(controller, voterPorts)),
        ...options.properties,
      }),
      format: {
        ...(release !== undefined && { releaseVersion: release }),
        isStorageTool: isLikeApache,
        feature: Object.entries(features).map(([name, level]) => `${name}=${level}`),
      },
    });
    const controllers = formatted.controllers.map((controller) => {
      const command = new CommandProcess(controller);
      controller.program = options.program ?? controller.program;
      controller.onLine = (line) => {
        options.onLine?.(controller.id, line);
        // Only a start reads the lines, and a long run prints millions.
        if (command.pid !== null) controller.lines.length = 0;
      };
      return command;
    });
    const close = async (): Promise<void> => {
      await Promise.all(controllers.map((controller) => controller.kill()));
    };
    const quorate = new Quorate(formatted.clusterId, dataPath, { controllers, close });
    try {
      await Promise.all(
        controllers.map((one, index) => one.restart(options.inspectorPorts?.[index])),
      );
      for (const { id, baseUrl } of controllers) {
        const isReady = async () => (await fetch(`${baseUrl}/readyz`)).ok;
        await waitUntil(`controller ${id} is ready`, ELECTION_TIMEOUT_MS, isReady, POLL_MS);
      }
      await untilRegistered(quorate.client(), IDS.length);
      return quorate;
    } catch (error) {
      await quorate.close();
      throw error;
    }
  }

  /**
   * Starts the one process of `quorate start`, which is faster and serves bridges. A signal to a
   * controller hits all three.
   */
  static async startInOneProcess(
    options: Pick<QuorateOptions, "release" | "features" | "properties"> = {},
  ): Promise<Quorate> {
    const { release, features, properties = {} } = options;
    const dataPath = mkdtempSync(join(tmpdir(), "quorate-test-"));
    const [httpPort = 0, ...ports] = await freePorts(1 + IDS.length);
    const endpoints = ports.map((port, index) => ({ id: index + 1, host: LOOPBACK, port }));
    const kafkaPorts = new Map(endpoints.map(({ id, port }) => [id, port]));
    const workerd = await startSingleProcess({
      dataPath,
      httpPort,
      kafkaPorts,
      properties,
      onLine: logLine,
    });
    const close = () => workerd.kill();
    const controllers = endpoints.map(({ id, port }) => ({
      id,
      kafkaPort: port,
      httpPort,
      baseUrl: workerd.baseUrl,
      get pid() {
        return workerd.pid;
      },
      kill: close,
      stop: () => signalAll(workerdProcessesIn(dataPath), "SIGSTOP"),
      cont: () => signalAll(workerdProcessesIn(dataPath), "SIGCONT"),
      restart: () => workerd.restart(),
    }));
    try {
      const client = new QuorateClient({ url: workerd.baseUrl });
      const { value } = await client.cluster.create({ release, features, controllers: endpoints });
      await untilRegistered(client, IDS.length);
      return new Quorate(value.cluster_id, dataPath, { controllers, close });
    } catch (error) {
      await close();
      throw error;
    }
  }

  /** The database file of a `quorate controller`. */
  databaseOf(id: number): string {
    return databaseOf(processFolder(join(this.dataPath, `controller-${id}`, "data")), id);
  }

  /** Gives a property its default value from the next start of each `quorate controller` on. */
  removeProperty(name: string): void {
    for (const { id } of this.controllers) {
      const file = join(this.dataPath, `controller-${id}`, "controller.properties");
      const properties = parseProperties(readFileSync(file, "utf8"));
      properties.delete(name);
      writeFileSync(file, propertiesText(properties));
    }
  }

  get controllers(): readonly ControllerProcess[] {
    return this.#processes.controllers;
  }

  /** The value for controller.quorum.bootstrap.servers of brokers. */
  get bootstrapControllers(): string {
    return this.controllers.map(({ kafkaPort }) => `127.0.0.1:${kafkaPort}`).join(",");
  }

  controller(id: number): ControllerProcess {
    const found = this.controllers.find((controller) => controller.id === id);
    if (found === undefined) throw new Error(`there is no controller ${id}`);
    return found;
  }

  /** A client of the gateway at a controller; by default at any running one. */
  client(id?: number, fetch?: QuorateClientOptions["fetch"]): QuorateClient {
    const { baseUrl } = id === undefined ? this.#alive() : this.controller(id);
    return new QuorateClient({ url: baseUrl, clusterId: this.clusterId, fetch });
  }

  #alive(): ControllerProcess {
    const alive = this.controllers.find(({ pid }) => pid !== null);
    if (alive === undefined) throw new Error("no controller runs");
    return alive;
  }

  /** GET of a path below the cluster, at the gateway of any running controller. */
  async get<T>(path: string): Promise<T> {
    const response = await fetch(
      `${this.#alive().baseUrl}/kafka/v3/clusters/${this.clusterId}${path}`,
    );
    if (!response.ok) throw new Error(`GET ${path}: ${response.status} ${await response.text()}`);
    return (await response.json()) as T;
  }

  /** The id of the active controller, as the quorum reports it. */
  async activeId(deadlineMs: number = Date.now() + 60_000): Promise<number> {
    for (;;) {
      try {
        const { leader_id: id } = await this.get<{ leader_id: number }>("/quorum");
        if (this.controller(id).pid !== null) return id;
      } catch (error) {
        if (Date.now() > deadlineMs) throw error;
      }
    }
  }

  async active(): Promise<ControllerProcess> {
    return this.controller(await this.activeId());
  }

  /** A Kafka connection to the active controller. */
  async connect(): Promise<KafkaClient> {
    return KafkaClient.open((await this.active()).kafkaPort);
  }

  async close(): Promise<void> {
    await this.#processes.close();
    rmSync(this.dataPath, { recursive: true, force: true });
  }
}
