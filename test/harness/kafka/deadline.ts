/** Waits for conditions with a timeout and a clear error message. */

import { setTimeout as sleep } from "node:timers/promises";

/** Polls `check` until it returns a truthy value and returns that; throws after the timeout. */
export async function waitUntil<T>(
  what: string,
  timeoutMs: number,
  check: () => T | Promise<T>,
  intervalMs = 50,
): Promise<NonNullable<T>> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const value = await check();
    if (value) return value;
    if (performance.now() >= deadline) {
      throw new Error(`Cannot reach "${what}": timeout after ${timeoutMs} ms.`);
    }
    await sleep(intervalMs);
  }
}
