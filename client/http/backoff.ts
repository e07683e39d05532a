/** Exponential backoff with jitter. */

const REQUEST_BACKOFF = { firstMs: 100, maxMs: 2000 };

/**
 * The wait after `tries` attempts. It doubles up to `maxMs`; half of it is random, so that clients
 * do not retry in step.
 */
export function backoffMs(tries: number, { firstMs, maxMs } = REQUEST_BACKOFF): number {
  const ceilingMs = Math.min(firstMs * 2 ** (tries - 1), maxMs);
  return (ceilingMs / 2) * (1 + randomFraction());
}

/** At least 0, below 1. */
function randomFraction(): number {
  const [value = 0] = crypto.getRandomValues(new Uint32Array(1));
  return value / 2 ** 32;
}

/** Resolves after the delay, or as soon as the signal aborts; the caller must check the signal. */
export function sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, delayMs);
    signal?.addEventListener("abort", end);
    if (signal?.aborted) end();
  });
}

/** Tracks the growing pauses of a retry loop. The loop calls `reset` when it makes progress. */
export class Backoff {
  readonly #limits: typeof REQUEST_BACKOFF;
  #tries = 0;

  constructor(limits = REQUEST_BACKOFF) {
    this.#limits = limits;
  }

  nextMs(): number {
    this.#tries += 1;
    return backoffMs(this.#tries, this.#limits);
  }

  reset(): void {
    this.#tries = 0;
  }
}
