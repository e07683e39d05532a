/** The load generator: starts its thread once and runs one job at a time. */

import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import type { Host } from "../../harness/network/host.ts";
import type { LoadJob, LoadResult } from "./job.ts";

const PROGRAM = join(import.meta.dirname, "load-thread.ts");

export class Load {
  readonly #thread: Worker | ChildProcess;

  /**
   * On a host of a test network the generator is a process, because a thread cannot enter a
   * namespace.
   */
  constructor(host?: Host) {
    this.#thread =
      host?.spawn([process.execPath, "--no-warnings", PROGRAM], {
        stdio: ["ignore", "inherit", "inherit", "ipc"],
        serialization: "advanced",
      }) ?? new Worker(PROGRAM);
  }

  run(job: LoadJob): Promise<LoadResult> {
    const thread = this.#thread;
    return new Promise((resolve, reject) => {
      thread.once("error", reject);
      thread.once("message", ({ result, error }: { result?: LoadResult; error?: string }) => {
        thread.off("error", reject);
        if (result === undefined) reject(new Error(`Cannot make load: ${error}`));
        else resolve(result);
      });
      if (thread instanceof Worker) thread.postMessage(job);
      else thread.send(job);
    });
  }

  async close(): Promise<void> {
    if (this.#thread instanceof Worker) await this.#thread.terminate();
    else this.#thread.kill();
  }
}
