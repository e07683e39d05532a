// Starts and stops a workerd process. Each start writes the Worker and its configuration to a
// folder, lets `StorageGuard` check the databases, and waits until all sockets are listening. An
// unexpected exit is only reported here. Restarting is up to `Supervisor`.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import type { Readable } from "node:stream";
import { LOOPBACK } from "../ports.ts";
import { STORAGE_FOLDER } from "../storage/databases/controller-databases.ts";
import {
  createPrivateFolder,
  withPrivateUmask,
  writePrivateFile,
} from "../storage/secrets/private-files.ts";
import { WORKER_FILE } from "./process-config.ts";
import type { VoterConditions } from "./recoveries.ts";
import { RepeatedWarnings } from "./repeated-warnings.ts";
import { type HttpSocket, hasExited, monitorExit } from "./sigterm.ts";
import { StorageGuard } from "./storage-guard.ts";

// The package exports the path of its binary, without types.
const WORKERD: string = createRequire(import.meta.url)("workerd").default;

/** In a container with a small share of the CPU, a start has taken more than 10 s. */
const START_TIMEOUT_MS = 60_000;
const CONFIG_FILE = "workerd.capnp";

export interface WorkerdOptions {
  /** What runs in the process, for error messages: "controller 1". */
  readonly name: string;
  readonly folder: string;
  /** See `DirectoryLock`. */
  readonly lockDescriptor?: number | undefined;
  /** The number of sockets in the configuration. */
  readonly sockets: number;
  readonly httpSocket: HttpSocket;
  /** The controllers in the process. */
  readonly controllerIds: readonly number[];
  readonly recoveries: VoterConditions;
  /** See `StorageGuard`. */
  readonly lossIfEmpty?: string | undefined;
  /** The source of the Worker. */
  readonly source: string;
  /** The result of `workerdConfig`. */
  readonly config: string;
  /** The loopback port of the V8 inspector; absent for no inspector. */
  readonly inspectorPort?: number | undefined;
  /** The environment variables that the configuration refers to. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The Unix sockets on which the process listens. */
  readonly socketPaths?: readonly string[];
  /** Called with each new process, before it listens. */
  readonly onSpawn?: (child: ChildProcess) => void;
  /** Receives each line that the process prints. */
  readonly onLine?: ((line: string) => void) | undefined;
  /** Called when the process has received SIGTERM. It is killed shortly after. */
  readonly onSigterm?: (() => void) | undefined;
  /** Called when the process exits unexpectedly, or was ended because of its storage. */
  readonly onExit?: ((reason: string) => void) | undefined;
}

const running = new Set<ChildProcess>();

process.on("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

/** Kills a workerd process when this process exits, if it still runs then. */
function endWithThisProcess(child: ChildProcess): void {
  running.add(child);
  child.once("close", () => running.delete(child));
}

/** Kills all workerd processes that this one has started, and waits for their exit. */
export async function killAllWorkerd(): Promise<void> {
  await Promise.all([...running].map(killed));
}

/** Writes the Worker and its configuration, in case the folder is new or has been replaced. */
function writeWorkerdFiles(options: WorkerdOptions): void {
  const { folder, source, config } = options;
  createPrivateFolder(resolve(folder, STORAGE_FOLDER));
  const texts = { [WORKER_FILE]: source, [CONFIG_FILE]: config };
  for (const [name, text] of Object.entries(texts)) {
    const path = resolve(folder, name);
    // Skip unchanged files, so that a full disk does not prevent a restart.
    if (!existsSync(path) || readFileSync(path, "utf8") !== text) writePrivateFile(path, text);
  }
}

/** Runs at most one workerd process at a time. */
export class Workerd {
  readonly #options: WorkerdOptions;
  readonly #guard: StorageGuard;
  #child: ChildProcess | null = null;
  /** Why the guard has ended the current process. */
  #endReason: string | null = null;
  /** Resolves when the previous process has ended, and all its output is read. */
  #closed: Promise<unknown> = Promise.resolve();
  #stopMonitoring: () => void = () => undefined;

  constructor(options: WorkerdOptions) {
    this.#options = options;
    this.#guard = new StorageGuard({ ...options, print: (line) => options.onLine?.(line) });
  }

  /** The current process id; null when the process does not run. */
  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  /** Sends SIGKILL and waits for the exit, which is then not reported. */
  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = null;
    this.#stopMonitoring();
    if (child !== null) await killed(child);
    await this.#closed;
  }

  /** Ends the process for a shutdown, and merges the write-ahead logs into the intact databases. */
  async stop(): Promise<void> {
    await this.kill();
    this.#guard.afterStop();
  }

  /** See `StorageGuard.onCaughtUp`. */
  protected onCaughtUp(): void {
    this.#guard.onCaughtUp();
  }

  /** Ends the process if its database is damaged, and the other voters can spare it by now. */
  reconsiderDamage(): void {
    this.#endReason ??= this.#guard.reconsider();
    if (this.#endReason !== null) this.#child?.kill("SIGKILL");
  }

  /**
   * Kills the process if it runs, and starts it again; resolves when it listens. Throws if its
   * folder is unusable.
   */
  async restart(): Promise<void> {
    await this.kill();
    const { name, folder, sockets, secrets, onLine } = this.#options;
    for (const path of this.#options.socketPaths ?? []) rmSync(path, { force: true });
    writeWorkerdFiles(this.#options);
    const notices = this.#guard.beforeStart();
    this.#endReason = null;
    const { inspectorPort, lockDescriptor } = this.#options;
    const flags =
      inspectorPort === undefined ? [] : [`--inspector-addr=${LOOPBACK}:${inspectorPort}`];
    const child = withPrivateUmask(() =>
      spawn(
        WORKERD,
        ["serve", "--control-fd=3", ...flags, resolve(folder, CONFIG_FILE), "config"],
        // Use a separate process group, or Ctrl-C would kill workerd before our orderly shutdown.
        {
          stdio: ["ignore", "pipe", "pipe", "pipe", lockDescriptor ?? "ignore"],
          detached: true,
          // workerd does not start in a working directory that was deleted.
          cwd: "/",
          env: { ...process.env, PWD: "/", ...secrets, ...notices },
        },
      ),
    );
    if (child.pid === undefined) {
      const [cause] = await once(child, "error");
      throw new Error(`Cannot start ${name}: ${cause}`, { cause });
    }
    this.#child = child;
    this.#closed = new Promise((closed) => child.once("close", closed));
    endWithThisProcess(child);
    this.#options.onSpawn?.(child);
    const lastLines: string[] = [];
    const warnings = new RepeatedWarnings();
    const onOutput = (line: string): void => {
      this.#endReason ??= this.#guard.onLine(line);
      if (this.#endReason !== null) child.kill("SIGKILL");
      if (warnings.isRepeated(line)) return;
      lastLines.splice(0, lastLines.length - 4);
      lastLines.push(line);
      onLine?.(line);
    };
    readLines(child.stdout, onOutput);
    readLines(child.stderr, onOutput);
    await whenListening(child, sockets).catch(async (error: unknown) => {
      if (this.#child === child) this.#child = null;
      await killed(child);
      throw new Error(`Cannot start ${name}: ${error}\n${lastLines.join("\n")}`);
    });
    this.#monitor(child);
  }

  #monitor(child: ChildProcess): void {
    const { httpSocket, onSigterm, onExit } = this.#options;
    this.#stopMonitoring = monitorExit(child, {
      httpSocket,
      onSigterm,
      onExit: (reason) => {
        if (this.#child !== child) return;
        this.#child = null;
        onExit?.(this.#endReason ?? reason);
      },
    });
  }
}

async function killed(child: ChildProcess): Promise<void> {
  if (hasExited(child) || child.pid === undefined) return;
  // Unlike "exit", "close" comes after the last line of the output.
  const exited = new Promise<void>((done) => {
    child.once("close", () => done());
  });
  child.kill("SIGKILL");
  await exited;
}

/** Resolves when the process has reported `sockets` listening sockets on its control channel. */
function whenListening(child: ChildProcess, sockets: number): Promise<void> {
  return new Promise((done, reject) => {
    const timer = setTimeout(
      () => reject(new Error(`not listening after ${START_TIMEOUT_MS} ms`)),
      START_TIMEOUT_MS,
    );
    let seen = 0;
    readLines(child.stdio[3] as Readable, (line) => {
      if (JSON.parse(line).event === "listen") seen += 1;
      if (seen < sockets) return;
      clearTimeout(timer);
      done();
    });
    child.once("error", reject);
    // Unlike "exit", "close" comes after the last output, which contains the reason.
    child.once("close", (code, signal) => {
      clearTimeout(timer);
      reject(new Error(`workerd ended with ${signal ?? `exit status ${code}`}`));
    });
  });
}

function readLines(stream: Readable | null, onLine: (line: string) => void): void {
  let rest = "";
  stream?.setEncoding("utf8").on("data", (text: string) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) onLine(line);
  });
}
