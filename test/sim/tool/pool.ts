/** A pool of worker threads that run one job at a time each. */

import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import type { Run } from "../simulate.ts";
import { type Lines, unreachedByBoth } from "./code-coverage.ts";
import type { Job } from "./job.ts";
import type { Question } from "./worker.ts";

interface Answer {
  readonly value?: unknown;
  readonly error?: string;
}

interface PoolOptions {
  /** Number of threads; by default one for each core. */
  readonly size?: number;
  /** Whether the workers measure code coverage, which makes them slower. */
  readonly countsCode?: boolean;
}

export class Pool {
  readonly #workers: readonly Worker[];

  constructor({ size = availableParallelism(), countsCode = false }: PoolOptions = {}) {
    this.#workers = Array.from({ length: size }, () => {
      return new Worker(new URL("./worker.ts", import.meta.url), { workerData: { countsCode } });
    });
  }

  get size(): number {
    return this.#workers.length;
  }

  /** Runs jobs until `next` returns null, and passes each result to `onRun`. */
  async runAll(next: () => Job | null, onRun: (run: Run, job: Job) => void): Promise<void> {
    const lanes = this.#workers.map(async (worker) => {
      for (let job = next(); job !== null; job = next()) {
        onRun((await ask(worker, job)) as Run, job);
      }
    });
    await Promise.all(lanes);
  }

  /** Runs one job on the first thread, which must have no other. */
  async run(job: Job): Promise<Run> {
    return (await ask(this.#workers[0]!, job)) as Run;
  }

  /** The lines of the core that no worker has executed, when `countsCode` is set. */
  async unreached(): Promise<Lines> {
    let unreached: Lines | null = null;
    for (const worker of this.#workers) {
      unreached = unreachedByBoth(unreached, (await ask(worker, "unreached")) as Lines);
    }
    return unreached ?? {};
  }

  async close(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }
}

function ask(worker: Worker, question: Question): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const onMessage = ({ value, error }: Answer): void => {
      worker.off("error", onError);
      if (error === undefined) resolve(value);
      else reject(new Error(error));
    };
    const onError = (error: Error): void => {
      worker.off("message", onMessage);
      reject(error);
    };
    worker.once("message", onMessage);
    worker.once("error", onError);
    worker.postMessage(question);
  });
}
