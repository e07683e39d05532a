/**
 * An Apache Kafka server process, broker or controller: configures, formats, starts and stops it.
 * Signals go only to the process that it started itself.
 */
import type { ChildProcess } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import type { Host } from "../network/host.ts";
import { classDataFlags } from "./class-data.ts";
import { waitUntil } from "./deadline.ts";
import { runJava, startJava } from "./jvm.ts";
import { nodeLogging } from "./logging.ts";
import { fetchRelease, type Release } from "./releases.ts";

/** Options of a server process. */
export interface NodeOptions {
  /** The name in messages, such as `broker-11`. */
  readonly name: string;
  readonly version: string;
  /**
   * The node's own folder for its configuration, `server.log` and `data`; created if it does not
   * exist.
   */
  readonly folder: string;
  readonly clusterId: string;
  readonly properties: Readonly<Record<string, string>>;
  /** Arguments for the format tool in addition to cluster id and configuration. */
  readonly formatArgs?: readonly string[];
  readonly jvmFlags?: readonly string[];
  /** Further jars of the server, such as plug-ins. */
  readonly libraries?: readonly string[] | undefined;
  /** The host in a test network on which it runs. */
  readonly host?: Host | undefined;
}

const FORMAT_TIMEOUT_MS = 90_000;
const STOP_TIMEOUT_MS = 60_000;
const STARTED = "Kafka Server started";

/** A server process that can be killed, stopped and restarted with the same data. */
export class KafkaNode {
  readonly name: string;
  readonly version: string;
  readonly dataFolder: string;
  readonly #options: NodeOptions;
  readonly #changes: Record<string, string | null> = {};
  #child: ChildProcess | undefined;
  #exited: Promise<void> = Promise.resolve();
  #exitCode: number | undefined;
  #logLengthAtStart = 0;

  constructor(options: NodeOptions) {
    this.#options = options;
    this.name = options.name;
    this.version = options.version;
    this.dataFolder = join(options.folder, "data");
  }

  /**
   * Exit code of the last process, 137 after SIGKILL; undefined while it runs and before the first
   * start.
   */
  get exitCode(): number | undefined {
    return this.#exitCode;
  }

  get isAlive(): boolean {
    return this.#child !== undefined && this.#exitCode === undefined;
  }

  get pid(): number | undefined {
    return this.isAlive ? this.#child?.pid : undefined;
  }

  /** The log of all runs of the node. */
  logText(): string {
    const path = this.#logPath();
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  }

  /**
   * Formats an empty data folder and starts the process, without waiting until it serves requests.
   */
  async start(): Promise<void> {
    if (this.isAlive) throw new Error(`Cannot start ${this.name}: it runs already.`);
    mkdirSync(this.dataFolder, { recursive: true });
    const release = await fetchRelease(this.version);
    const flags = await this.#flags(release);
    const configuration = this.#writeConfiguration();
    if (!existsSync(join(this.dataFolder, "meta.properties"))) {
      await this.#format(release, flags, configuration);
    }
    this.#launch(release, flags, configuration);
  }

  /** Changes the properties for the following starts. Null removes one. */
  configure(changes: Readonly<Record<string, string | null>>): void {
    Object.assign(this.#changes, changes);
  }

  /**
   * Runs the format tool with further arguments, also on a formatted folder. Throws with its output
   * if it fails.
   */
  async format(...args: readonly string[]): Promise<void> {
    const release = await fetchRelease(this.version);
    await this.#format(release, await this.#flags(release), this.#writeConfiguration(), args);
  }

  /** Waits until the node serves requests; throws with its log if it exits or after the timeout. */
  async waitRunning(timeoutMs = 120_000): Promise<void> {
    try {
      await waitUntil(`${this.name} runs`, timeoutMs, () => {
        if (!this.isAlive)
          throw new Error(`Cannot run ${this.name}: it ended with ${this.#exitCode}.`);
        return this.#logSinceStart().includes(STARTED);
      });
    } catch (error) {
      throw new Error(`${(error as Error).message}\n${this.#logSinceStart().slice(-4_000)}`);
    }
  }

  /** Whether the current process has started to serve requests. */
  hasStarted(): boolean {
    return this.isAlive && this.#logSinceStart().includes(STARTED);
  }

  /** Suspends the process with SIGSTOP. Its connections stay open. */
  suspend(): void {
    this.#child?.kill("SIGSTOP");
  }

  resume(): void {
    this.#child?.kill("SIGCONT");
  }

  /** Kills the process with SIGKILL and waits until it has exited. */
  async kill(): Promise<void> {
    if (this.isAlive) this.#child?.kill("SIGKILL");
    await this.#exited;
  }

  /**
   * Starts a controlled shutdown with SIGTERM and waits until the process has exited; kills it and
   * throws after the timeout.
   */
  async stop(timeoutMs = STOP_TIMEOUT_MS): Promise<void> {
    if (!this.isAlive) return;
    this.#child?.kill("SIGTERM");
    try {
      await waitUntil(`${this.name} is shut down`, timeoutMs, () => !this.isAlive);
    } catch (error) {
      await this.kill();
      throw new Error(`${(error as Error).message}\n${this.#logSinceStart().slice(-4_000)}`);
    }
  }

  #classpath({ classpath }: Release): string {
    return [classpath, ...(this.#options.libraries ?? [])].join(":");
  }

  #logPath(): string {
    return join(this.#options.folder, "server.log");
  }

  #logSinceStart(): string {
    return this.logText().slice(this.#logLengthAtStart);
  }

  async #flags(release: Release): Promise<string[]> {
    const logging = nodeLogging(release, this.#options.folder);
    const own = this.#options.jvmFlags ?? [];
    return ["-Xms128m", "-Xmx384m", logging, ...(await classDataFlags(release)), ...own];
  }

  #writeConfiguration(): string {
    const path = join(this.#options.folder, "server.properties");
    const properties = { "log.dirs": this.dataFolder, ...this.#options.properties };
    const lines = Object.entries({ ...properties, ...this.#changes }).flatMap(([key, value]) =>
      value === null ? [] : `${key}=${value}`,
    );
    writeFileSync(path, `${lines.join("\n")}\n`);
    return path;
  }

  async #format(
    release: Release,
    flags: readonly string[],
    configuration: string,
    args: readonly string[] = [],
  ): Promise<void> {
    const { clusterId, formatArgs = [], host } = this.#options;
    const command = ["kafka.tools.StorageTool", "format", "-t", clusterId, "-c", configuration];
    const result = await runJava(
      {
        classpath: this.#classpath(release),
        flags,
        command: [...command, ...formatArgs, ...args],
        host,
      },
      { timeoutMs: FORMAT_TIMEOUT_MS },
    );
    if (result.exitCode !== 0) {
      throw new Error(
        `Cannot format ${this.name}: the tool ended with ${result.exitCode}.\n${result.stdout}${result.stderr}`,
      );
    }
  }

  #launch(release: Release, flags: readonly string[], configuration: string): void {
    this.#logLengthAtStart = this.logText().length;
    const log = openSync(this.#logPath(), "a");
    const child = startJava({
      classpath: this.#classpath(release),
      flags,
      command: ["kafka.Kafka", configuration],
      stdio: ["ignore", log, log],
      host: this.#options.host,
    });
    closeSync(log);
    this.#child = child;
    this.#exitCode = undefined;
    this.#exited = new Promise((resolve) => {
      const end = (code: number | null, signal: NodeJS.Signals | null): void => {
        this.#exitCode = code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
        resolve();
      };
      child.once("exit", end);
      child.once("error", () => end(127, null));
    });
  }
}
