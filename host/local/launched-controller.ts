// One `quorate controller` as a child process of `quorate start --processes`.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { endWithHost } from "../controller/controller-process.ts";
import { parseEvent } from "../output/log-event.ts";

interface LaunchOptions {
  /** For messages: "controller 1". */
  readonly name: string;
  /** The script of the `quorate` command. */
  readonly program: string;
  /** The properties file. */
  readonly file: string;
  readonly env: NodeJS.ProcessEnv;
  readonly onLine: (line: string) => void;
  /** Called when a process that has started exits. */
  readonly onExit: (reason: string) => void;
}

/**
 * The time between SIGTERM and SIGKILL. It is short because all controllers stop together, so the
 * leader would wait in vain for a successor.
 */
const MAX_STOP_MS = 500;

export class LaunchedController {
  readonly #options: LaunchOptions;
  #child: ChildProcess | null = null;
  #closed: Promise<unknown> = Promise.resolve();

  constructor(options: LaunchOptions) {
    this.#options = options;
  }

  /** The current process id; null when the process does not run. */
  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  /**
   * Starts the process, which must not run. Resolves when it accepts connections, and rejects if it
   * exits before.
   */
  async restart(): Promise<void> {
    const { name, program, file, env, onLine, onExit } = this.#options;
    const args = [program, "controller", file];
    // Use a separate process group, or Ctrl-C would reach the child before our orderly shutdown.
    const child = spawn(process.execPath, args, { env, detached: true });
    if (child.pid === undefined) throw (await once(child, "error"))[0];
    this.#child = child;
    endWithHost(child);
    const started = Promise.withResolvers<null>();
    const closed = new Promise<string>((resolve) => {
      child.once("error", ({ message }) => resolve(message));
      child.once("close", (code, signal) => resolve(signal ?? `exit code ${code}`));
    }).finally(() => {
      this.#child = null;
    });
    this.#closed = closed;
    for (const stream of [child.stdout, child.stderr]) {
      createInterface(stream).on("line", (line) => {
        const event = parseEvent(line) ?? { event: "message", message: line };
        if (event.event === "controller-started") started.resolve(null);
        // Unlike other events, a message does not name its controller.
        onLine(event.event === "message" ? `${name}: ${event.message}` : line);
      });
    }
    const failure = await Promise.race([started.promise, closed]);
    if (failure !== null) throw new Error(failure);
    void closed.then(onExit);
  }

  /** Ends the process if it runs, and waits for its exit. */
  async stop(): Promise<void> {
    this.#child?.kill("SIGTERM");
    const timer = setTimeout(() => this.#child?.kill("SIGKILL"), MAX_STOP_MS);
    await this.#closed;
    clearTimeout(timer);
  }
}
