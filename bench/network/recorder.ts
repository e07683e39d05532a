/** Collects the samples of a run, and rewrites its JSON file after each, so that an interrupted run keeps them. */

import { writeFileSync } from "node:fs";
import { thisBuild } from "../json.ts";
import { thisMachine } from "../machine.ts";
import { short } from "../table.ts";
import type { NetworkRun, NetworkSample } from "./results.ts";

export class Recorder {
  readonly #path: string;
  readonly #startMs = performance.now();
  #run: NetworkRun;

  constructor(path: string, flushMs: number) {
    this.#path = path;
    this.#run = {
      ...{ kind: "network", startedAt: new Date().toISOString(), minutes: 0 },
      ...{ build: thisBuild(), machine: thisMachine(), flushMs },
      ...{ quietMinutes: 0, missing: [], samples: [] },
    };
  }

  get run(): NetworkRun {
    return this.#run;
  }

  get elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  update(change: Partial<NetworkRun>): void {
    this.#run = { ...this.#run, ...change, minutes: this.elapsedMs / 60_000 };
    writeFileSync(this.#path, `${JSON.stringify(this.#run, null, 1)}\n`);
  }

  add(sample: NetworkSample): void {
    const { system, roundTripMs, metric, value } = sample;
    this.progress(`${system} at ${roundTripMs} ms, ${metric}: ${short(value)}`);
    this.update({ samples: [...this.#run.samples, sample] });
  }

  miss(what: string): void {
    this.progress(`NOT MEASURED ${what}`);
    this.update({ missing: [...this.#run.missing, what] });
  }

  progress(line: string): void {
    process.stderr.write(`${String(Math.round(this.elapsedMs / 1000)).padStart(5)} s  ${line}\n`);
  }

  /** The result of `work`. If that fails or takes too long, the run notes it and continues with undefined. */
  async attempt<T>(
    what: string,
    timeoutMs: number,
    work: () => Promise<T>,
  ): Promise<T | undefined> {
    const late = Promise.withResolvers<never>();
    const timer = setTimeout(late.reject, timeoutMs, new Error(`not done in ${timeoutMs} ms`));
    try {
      return await Promise.race([work(), late.promise]);
    } catch (error) {
      this.miss(`${what}: ${(error as Error).message}`);
      return undefined;
    } finally {
      clearTimeout(timer);
    }
  }
}
