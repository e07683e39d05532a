/** Kills, freezes and restarts controller processes, and records each action. */

import type { ControllerProcess } from "../../../harness/controller-process.ts";
import { waitUntil } from "../../../harness/kafka/deadline.ts";
import { Downtimes } from "./downtimes.ts";

const EXIT_TIMEOUT_MS = 60_000;
const EXIT_POLL_MS = 5;

type OnAction = (controllerId: number, action: string) => void;

export class Signals {
  readonly downtimes = new Downtimes();
  readonly #onAction: OnAction;

  constructor(onAction: OnAction) {
    this.#onAction = onAction;
  }

  /** Sends SIGKILL and waits for the exit. */
  async kill(victim: ControllerProcess): Promise<void> {
    this.#onAction(victim.id, "SIGKILL");
    this.downtimes.begin(victim.id, "killed", performance.now());
    await victim.kill();
  }

  /** Sends SIGTERM and waits for the exit. */
  async terminate(victim: ControllerProcess): Promise<void> {
    const { id, pid } = victim;
    if (pid === null) throw new Error(`controller ${id} does not run`);
    this.#onAction(id, "SIGTERM");
    this.downtimes.begin(id, "killed", performance.now());
    process.kill(pid, "SIGTERM");
    const hasExited = (): boolean => victim.pid === null;
    await waitUntil(`controller ${id} exits`, EXIT_TIMEOUT_MS, hasExited, EXIT_POLL_MS);
  }

  async restart(victim: ControllerProcess): Promise<void> {
    this.#onAction(victim.id, "restart");
    await victim.restart();
    this.downtimes.end(victim.id, performance.now());
  }

  stop(victim: ControllerProcess): void {
    this.#onAction(victim.id, "SIGSTOP");
    this.downtimes.begin(victim.id, "stopped", performance.now());
    victim.stop();
  }

  continue(victim: ControllerProcess): void {
    this.#onAction(victim.id, "SIGCONT");
    victim.cont();
    this.downtimes.end(victim.id, performance.now());
  }
}
