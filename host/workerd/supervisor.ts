// Restarts a host's processes when they exit, with growing pauses. If so many keep failing that no
// majority can run, it gives up and resolves `failed`.

import { messageOf } from "../../client/http/quorate-error.ts";
import { RestartBackoff } from "./restart-backoff.ts";

/**
 * After this many short runs in a row, a process counts as unable to run. With the usual first
 * pause of 1 s, the pauses add up to 15 s.
 */
const MAX_FAILURES = 6;
const NO_MAJORITY = "No majority of the controllers can run";

interface SupervisedProcess {
  readonly pid: number | null;
  restart(): Promise<void>;
}

interface Entry {
  readonly process: SupervisedProcess;
  readonly backoff: RestartBackoff;
  /** Null while the process starts. */
  runsSinceMs: number | null;
}

interface SupervisorOptions {
  /** The pause before the second restart in a row; it doubles from there. */
  readonly firstPauseMs: number;
  /** The start of the message in `failed`. Default: `NO_MAJORITY`. */
  readonly consequence?: string;
  /** Set this for processes that the quorum does not need. `failed` then never resolves. */
  readonly neverGivesUp?: boolean;
  readonly print: (line: string) => void;
}

/** Keeps processes running. */
export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #failed = Promise.withResolvers<string>();
  #isClosed = false;
  readonly #timers = new Set<NodeJS.Timeout>();

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /**
   * Resolves with the reason when fewer processes than a majority can run. They are not restarted
   * any more.
   */
  get failed(): Promise<string> {
    return this.#failed.promise;
  }

  /** Adds a process that was started, under the name by which messages refer to it. */
  add(name: string, process: SupervisedProcess): void {
    const backoff = new RestartBackoff(this.#options.firstPauseMs);
    this.#entries.set(name, { process, backoff, runsSinceMs: performance.now() });
    if (process.pid === null) this.onExit(name, "during the start");
  }

  /** Restarts a process that has exited, at once or after a pause. */
  onExit(name: string, reason: string): void {
    const entry = this.#entries.get(name);
    if (entry === undefined || this.#isClosed) return;
    const { print } = this.#options;
    const nowMs = performance.now();
    const pauseMs = entry.backoff.pauseAfter(nowMs - (entry.runsSinceMs ?? nowMs));
    if (this.#options.neverGivesUp !== true && this.#isMajorityFailing()) {
      this.close();
      const names = this.#failing().join(", ");
      const cause = `${names} exited ${MAX_FAILURES} times in a row (${reason}).`;
      this.#failed.resolve(`${this.#options.consequence ?? NO_MAJORITY}: ${cause}`);
      return;
    }
    const when = pauseMs === 0 ? "restarting" : `restarting in ${pauseMs / 1000} s`;
    print(`${name} exited (${reason}), ${when}`);
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      void this.#restart(name, entry);
    }, pauseMs);
    this.#timers.add(timer);
  }

  /** Restarts a process that runs, but cannot continue. This does not count as a failure. */
  restart(name: string, reason: string): void {
    const entry = this.#entries.get(name);
    if (entry === undefined || this.#isClosed) return;
    if (entry.process.pid === null || entry.runsSinceMs === null) return;
    this.#options.print(`${name} cannot continue (${reason}), restarting`);
    void this.#restart(name, entry);
  }

  /** Stops restarting processes. */
  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers) clearTimeout(timer);
  }

  async #restart(name: string, entry: Entry): Promise<void> {
    if (this.#entries.get(name) !== entry) return;
    entry.runsSinceMs = null;
    try {
      await entry.process.restart();
      const { pid } = entry.process;
      // It may have exited again, which was reported already.
      if (pid === null) return;
      entry.runsSinceMs = performance.now();
      this.#options.print(`${name} restarted: process ${pid}`);
    } catch (error) {
      this.onExit(name, messageOf(error));
    }
  }

  #failing(): string[] {
    const entries = [...this.#entries];
    return entries.flatMap(([name, { backoff }]) => {
      return backoff.failures >= MAX_FAILURES ? [name] : [];
    });
  }

  #isMajorityFailing(): boolean {
    return 2 * this.#failing().length >= this.#entries.size;
  }
}
