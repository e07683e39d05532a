/** Collects the samples of a run and the measurements that have failed, and prints the progress. */

import type { CpuProfile } from "../harness/inspector.ts";
import { Samples } from "../harness/sample.ts";

export class Recorder {
  readonly startedAt = new Date();
  readonly samples = new Samples();
  /** Measurements that failed or were left out, with the reasons. */
  readonly missing: string[] = [];
  /** Profiles of the active controller, by case. */
  readonly profiles = new Map<string, CpuProfile>();
  /** Logs that explain a failure, by name. */
  readonly logs = new Map<string, string>();

  get elapsedMs(): number {
    return Date.now() - this.startedAt.getTime();
  }

  progress(line: string): void {
    process.stderr.write(`${String(Math.round(this.elapsedMs / 1000)).padStart(5)} s  ${line}\n`);
  }

  miss(what: string): void {
    this.progress(`NOT MEASURED ${what}`);
    this.missing.push(what);
  }

  /**
   * Returns the result of `work`. If that fails or exceeds the timeout, records the reason and
   * returns undefined.
   */
  async attempt<T>(
    what: string,
    work: () => Promise<T>,
    timeoutMs?: number,
  ): Promise<T | undefined> {
    const late = Promise.withResolvers<never>();
    const timer =
      timeoutMs && setTimeout(late.reject, timeoutMs, new Error(`not done in ${timeoutMs} ms`));
    try {
      return await Promise.race([work(), late.promise]);
    } catch (error) {
      this.miss(`${what}: ${reasonOf(error as Error)}`);
      return undefined;
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Includes the cause: `fetch` gives the reason only there. */
function reasonOf({ message, cause }: Error): string {
  return cause instanceof Error ? `${message}: ${reasonOf(cause)}` : message;
}
