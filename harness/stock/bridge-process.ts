/** One `quorate bridge` process that listens on a loopback address of its own. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { MAIN } from "../command.ts";
import { waitUntil } from "../kafka/deadline.ts";

const PRELOAD = new URL("./own-loopback.ts", import.meta.url).href;
const START_TIMEOUT_MS = 120_000;

interface BridgeOptions {
  readonly url: string;
  readonly token: string;
  readonly address: string;
}

export class BridgeProcess {
  /** What the current or last run has printed on both streams. */
  output = "";
  readonly #options: BridgeOptions;
  #child: ChildProcess | undefined;
  #exited: Promise<unknown> = Promise.resolve();

  constructor(options: BridgeOptions) {
    this.#options = options;
  }

  /** Resolves when the bridge listens. Rejects with its output if it exits before. */
  async start(): Promise<void> {
    const { url, token, address } = this.#options;
    const args = ["--no-warnings", "--import", PRELOAD, MAIN, "bridge", "--url", url];
    // With npm_lifecycle_event the command ends with its parent.
    const own = { QUORATE_TOKEN: token, OWN_LOOPBACK: address, npm_lifecycle_event: "test" };
    const child = spawn(process.execPath, args, { env: { ...process.env, ...own } });
    this.#child = child;
    this.#exited = once(child, "close");
    this.output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text: string) => (this.output += text));
    await waitUntil("the bridge listens", START_TIMEOUT_MS, () => {
      if (child.exitCode !== null) throw new Error(`The bridge has exited:\n${this.output}`);
      return this.output.includes("Press Ctrl-C");
    });
  }

  /** Sends a signal, and waits for the exit. */
  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    this.#child?.kill(signal);
    await this.#exited;
  }
}
