/** Runs a test against an isolate, and fails as soon as it dies or runs out of memory. */

import { setMaxListeners } from "node:events";
import type { TestContext } from "vitest";
import { type LimitedIsolate, startLimitedIsolate } from "./limited-isolate.ts";

/** The limit of an isolate on Cloudflare. */
export const HOSTED_MEMORY_MB = 128;
export const OVERRUN = "The isolate has exceeded its memory limit";

export interface Run {
  readonly isolate: LimitedIsolate;
  readonly expect: TestContext["expect"];
  /** Aborts when the test has ended. */
  readonly signal: AbortSignal;
  /** Ends the test with an error from the background. */
  fail(error: unknown): void;
}

/** Rejects with `OVERRUN` if workerd restarts the isolate, even if the steps would survive that. */
export async function underLimit(
  { expect, onTestFinished }: TestContext,
  memoryMb: number,
  steps: (run: Run) => Promise<void>,
): Promise<void> {
  const isolate = await startLimitedIsolate(memoryMb);
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  onTestFinished(() => {
    end.abort();
    return isolate.close();
  });
  await new Promise((resolve, fail) => {
    void isolate.overrun.then((line) => fail(new Error(`${OVERRUN} of ${memoryMb} MB: ${line}`)));
    // The clients would keep retrying until the test times out.
    void isolate.died.then((message) => fail(new Error(message)));
    steps({ isolate, expect, signal: end.signal, fail }).then(resolve, fail);
  });
}
