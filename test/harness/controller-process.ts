/** A controller that a test can kill, suspend and restart. */

import { identityOf, runningProcesses } from "../../host/storage/data/running-processes.ts";
import type { HostedController } from "./controllers.ts";
import { waitUntil } from "./kafka/deadline.ts";

const EXIT_TIMEOUT_MS = 60_000;
const EXIT_POLL_MS = 2;

export interface ControllerProcess {
  readonly id: number;
  /** A PLAINTEXT port on loopback. */
  readonly kafkaPort: number;
  readonly httpPort: number;
  /** `http://127.0.0.1:<httpPort>`. */
  readonly baseUrl: string;
  /** The id of the main process; null when it does not run. */
  readonly pid: number | null;
  /** Sends SIGKILL and waits for the exit. */
  kill(): Promise<void>;
  /** Suspends the controller with SIGSTOP, like a pause of the machine. */
  stop(): void;
  /** Resumes a suspended controller with SIGCONT. */
  cont(): void;
  /** Kills the controller if it runs, and starts it again; resolves when it listens. */
  restart(inspectorPort?: number): Promise<void>;
}

/**
 * One `quorate controller`. Its signals hit both the command and its workerd, as a fault of the
 * machine does.
 */
export class CommandProcess implements ControllerProcess {
  readonly id: number;
  readonly kafkaPort: number;
  readonly httpPort: number;
  readonly baseUrl: string;
  pid: number | null = null;
  protected readonly controller: HostedController;
  /**
   * The identities of the workerd processes by id. A process that is exiting is no longer found by
   * its command.
   */
  readonly #workerd = new Map<number, string | null>();

  constructor(controller: HostedController) {
    this.id = controller.id;
    this.kafkaPort = controller.port;
    this.httpPort = controller.httpPort;
    this.baseUrl = controller.baseUrl;
    this.controller = controller;
  }

  async kill(): Promise<void> {
    this.pid = null;
    const exited = this.controller.stop("SIGKILL");
    signalAll(this.#findWorkerd(), "SIGKILL");
    const dying = [...this.#workerd];
    await exited;
    const haveEnded = () => dying.every(([pid, identity]) => identityOf(pid) !== identity);
    await waitUntil(`controller ${this.id} has ended`, EXIT_TIMEOUT_MS, haveEnded, EXIT_POLL_MS);
  }

  stop(): void {
    signalAll(this.pids(), "SIGSTOP");
  }

  cont(): void {
    signalAll(this.pids(), "SIGCONT");
  }

  async restart(inspectorPort?: number): Promise<void> {
    await this.kill();
    this.controller.inspectorPort = inspectorPort;
    await this.controller.start();
    this.#findWorkerd();
    this.pid = this.controller.pid ?? null;
    void this.controller.exited.then(() => {
      this.pid = null;
    });
  }

  /** The ids of the command and of its workerd; empty while it does not run. */
  pids(): number[] {
    return this.pid === null ? [] : [this.pid, ...this.#findWorkerd()];
  }

  #findWorkerd(): number[] {
    for (const pid of workerdProcessesIn(this.controller.directory))
      this.#workerd.set(pid, identityOf(pid));
    for (const [pid, identity] of this.#workerd)
      if (identity === null || identityOf(pid) !== identity) this.#workerd.delete(pid);
    return [...this.#workerd.keys()];
  }
}

/** The ids of the workerd processes whose configuration is below a folder. */
export function workerdProcessesIn(folder: string): number[] {
  return runningProcesses()
    .filter(({ command }) => command.includes("workerd serve") && command.includes(`${folder}/`))
    .map(({ pid }) => pid);
}

/** Sends a signal to those of the processes that still exist. */
export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
}
