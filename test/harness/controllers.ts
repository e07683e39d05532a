/**
 * Controllers that run as on their own machines: `quorate format` and `quorate controller`, from
 * Apache's properties.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type FormatOptions, format } from "../../host/controller/format/format.ts";
import { type LogEvent, parseEvent } from "../../host/output/log-event.ts";
import { freePorts } from "../../host/ports.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { MAIN } from "./command.ts";
import { randomKafkaId } from "./kafka/kafka-id.ts";
import { forwardPort } from "./network/forward-port.ts";
import type { Host } from "./network/host.ts";
import { listenerProperties } from "./network/listener-properties.ts";

type Properties = Readonly<Record<string, string>>;

export interface ControllersOptions {
  /** The folder of the test; each controller uses `controller-<id>` in it. */
  readonly folder: string;
  /** The node ids of the voters; `[1]` by default. */
  readonly ids?: readonly number[];
  /**
   * The host of each controller in a test network, in the order of the ids; by default all run on
   * 127.0.0.1.
   */
  readonly hosts?: readonly Host[];
  /** Whether the voters are in controller.quorum.voters instead of the log. */
  readonly isStatic?: boolean;
  /** Extend or replace the properties of a PLAINTEXT listener CONTROLLER. */
  readonly properties?: Properties | ((controller: HostedController) => Properties);
  /**
   * Further options of `quorate format`. It runs in this process, and reads BOOTSTRAP_TOKEN from
   * its environment.
   */
  readonly format?: Partial<FormatOptions>;
}

export interface Controllers {
  readonly clusterId: string;
  /** `host:port,…`, for controller.quorum.bootstrap.servers. */
  readonly bootstrap: string;
  readonly controllers: readonly [HostedController, ...HostedController[]];
  /** Kills all of them. The folder stays. */
  close(): Promise<void>;
}

/** One `quorate controller` process. QUORATE_TEST_LOG=1 shows its output. */
export class HostedController {
  readonly id: number;
  readonly host: Host | undefined;
  /** The port of the listener CONTROLLER. */
  readonly port: number;
  readonly httpPort: number;
  /** The properties file. */
  readonly file: string;
  /** The metadata directory. */
  readonly directory: string;
  /** What the current or last run has printed on both streams. */
  lines: string[] = [];
  /** Resolves with the exit status of the current or last run; null after a signal. */
  exited: Promise<number | null> = Promise.resolve(null);
  /** Receives each line of all runs. */
  onLine: (line: string) => void = () => undefined;
  /** The script of the `quorate` command. */
  program = MAIN;
  /** The port of the inspector of the controller's workerd, for the following starts. */
  inspectorPort: number | undefined;
  protected readonly startEvent: string = "controller-started";
  #child: ChildProcess | null = null;
  readonly #waiters = new Set<() => void>();

  constructor(
    id: number,
    folder: string,
    [port = 0, httpPort = 0]: readonly number[],
    host?: Host,
  ) {
    this.id = id;
    this.host = host;
    this.port = port;
    this.httpPort = httpPort;
    this.file = join(folder, "controller.properties");
    this.directory = join(folder, "data");
    mkdirSync(folder, { recursive: true });
  }

  /** The advertised `host:port` of the listener CONTROLLER. */
  get address(): string {
    return `${this.host?.name ?? "127.0.0.1"}:${this.port}`;
  }

  /**
   * The HTTP API, unless the properties replace quorate.http.listener. No fault of a test network
   * affects it.
   */
  get baseUrl(): string {
    return `http://127.0.0.1:${this.httpPort}`;
  }

  /** The file with the local token, which exists only if the HTTP API requires it. */
  get tokenFile(): string {
    return join(this.directory, "quorate", "local-token");
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  protected get command(): readonly string[] {
    return ["controller", this.file];
  }

  /**
   * Resolves when the controller accepts connections. Rejects with its output if it exits before.
   */
  async start(...args: readonly string[]): Promise<void> {
    const { host, httpPort } = this;
    const command = ["--no-warnings", this.program, ...this.command, ...args];
    const env = { ...process.env, WORKERD_INSPECTOR_PORT: this.inspectorPort?.toString() };
    // With this variable the command ends with its parent, so a killed test leaves no process
    // behind.
    const options = { env: { ...env, npm_lifecycle_event: "test" } };
    const child =
      host?.spawn([process.execPath, ...command], options) ??
      spawn(process.execPath, command, options);
    this.#child = child;
    this.lines = [];
    this.exited = once(child, "close").then(([status]) => status);
    for (const stream of [child.stdout!, child.stderr!]) {
      createInterface(stream).on("line", (line) => {
        if (process.env.QUORATE_TEST_LOG !== undefined)
          process.stderr.write(`controller ${this.id}: ${line}\n`);
        this.lines.push(line);
        this.onLine(line);
        for (const listener of this.#waiters) listener();
      });
    }
    await this.waitFor(this.startEvent);
    if (host === undefined) return;
    void this.exited.then(await forwardPort(httpPort, () => host.connect("127.0.0.1", httpPort)));
  }

  /** The events of this name in `lines`. */
  events(name: string): LogEvent[] {
    return this.lines
      .flatMap((line) => parseEvent(line) ?? [])
      .filter(({ event }) => event === name);
  }

  /**
   * The first event of this run with the name and the fields. Rejects with the output if the
   * controller exits before.
   */
  waitFor(name: string, fields: Readonly<Record<string, unknown>> = {}): Promise<LogEvent> {
    const matches = (event: LogEvent): boolean =>
      Object.entries(fields).every(([key, value]) => event[key] === value);
    return new Promise((resolve, reject) => {
      const look = (): void => {
        const event = this.events(name).find(matches);
        if (event === undefined) return;
        this.#waiters.delete(look);
        resolve(event);
      };
      this.#waiters.add(look);
      look();
      void this.exited.then((status) => {
        this.#waiters.delete(look);
        reject(
          new Error(
            `Controller ${this.id} exited with ${status} before ${name}:\n${this.lines.join("\n")}`,
          ),
        );
      });
    });
  }

  /** Sends a signal, and returns the exit status. */
  stop(signal: NodeJS.Signals = "SIGTERM"): Promise<number | null> {
    this.#child?.kill(signal);
    return this.exited;
  }
}

/** The controllers of a quorum before they are formatted. */
export interface PlannedControllers extends Controllers {
  /** `id@host:port,…`, for controller.quorum.voters. */
  readonly voters: string;
  readonly formatOptions: Omit<FormatOptions, "config">;
  /** The content of each properties file, by node id. */
  readonly properties: ReadonlyMap<number, Properties>;
}

/** Chooses the ports and the ids of a quorum, and writes the properties of its controllers. */
export async function planControllers(options: ControllersOptions): Promise<PlannedControllers> {
  const { folder, ids = [1], isStatic = false, properties: further = {} } = options;
  const all: HostedController[] = [];
  for (const [index, id] of ids.entries()) {
    const own = join(folder, `controller-${id}`);
    all.push(new HostedController(id, own, await freePorts(2), options.hosts?.[index]));
  }
  const [first, ...others] = all;
  if (first === undefined) throw new Error("Cannot format a quorum without controllers");
  const bootstrap = all.map(({ address }) => address).join();
  const listed = all.map(({ id, address }) => `${id}@${address}`);
  const voters = listed.join();
  const initialControllers = listed.map((voter) => `${voter}:${randomKafkaId()}`).join();
  const dynamic = others.length === 0 ? { standalone: true } : { initialControllers };
  const formatOptions = {
    clusterId: randomKafkaId(),
    ...(!isStatic && !options.format?.noInitialControllers && dynamic),
    ...options.format,
  };
  const properties = new Map<number, Properties>();
  for (const controller of all) {
    const own = {
      "process.roles": "controller",
      "node.id": String(controller.id),
      ...(isStatic
        ? { "controller.quorum.voters": voters }
        : { "controller.quorum.bootstrap.servers": bootstrap }),
      "controller.listener.names": "CONTROLLER",
      ...listenerProperties("CONTROLLER", controller.port, controller.host),
      "log.dirs": controller.directory,
      "quorate.http.listener": controller.baseUrl,
      "quorate.http.authentication.required": "false",
      ...(typeof further === "function" ? further(controller) : further),
    };
    properties.set(controller.id, own);
    writeFileSync(controller.file, propertiesText(Object.entries(own)));
  }
  const close = async (): Promise<void> => {
    await Promise.all(all.map((controller) => controller.stop("SIGKILL")));
  };
  const { clusterId } = formatOptions;
  const controllers: Controllers["controllers"] = [first, ...others];
  return { clusterId, bootstrap, voters, controllers, formatOptions, properties, close };
}

/** Writes the properties of a quorum on free ports, and formats its controllers. Starts none. */
export async function formatControllers(options: ControllersOptions): Promise<Controllers> {
  const quorum = await planControllers(options);
  for (const { file } of quorum.controllers)
    await format({ ...quorum.formatOptions, config: file }, () => undefined);
  return quorum;
}

/**
 * Formats and starts a quorum. Resolves when all controllers accept connections, which can be
 * before the first election.
 */
export async function startControllers(options: ControllersOptions): Promise<Controllers> {
  const quorum = await formatControllers(options);
  try {
    await Promise.all(quorum.controllers.map((controller) => controller.start()));
  } catch (error) {
    await quorum.close();
    throw error;
  }
  return quorum;
}
