/**
 * Limits the requests or changes of each principal with a token bucket, in the memory of one
 * controller.
 */

/** Beyond this many, the least recently used bucket is dropped, and so becomes full again. */
const MAX_BUCKETS = 10_000;
/** Levels are integers, in thousandths of a request, so that no rounding errors add up. */
const ONE_REQUEST = 1000;
const BURST_SECONDS = 2;

interface Bucket {
  level: number;
  updatedMs: number;
}

export class RateLimit {
  /**
   * Requests per second, which equals thousandths of a request per millisecond. 0 means no limit.
   */
  readonly #perSecond: number;
  readonly #burstSeconds: number;
  readonly #maxBuckets: number;
  /** In order of last use, the most recent one last. */
  readonly #buckets = new Map<string, Bucket>();

  constructor(
    perSecond: number,
    {
      maxBuckets = MAX_BUCKETS,
      burstSeconds = BURST_SECONDS,
    }: { readonly maxBuckets?: number; readonly burstSeconds?: number } = {},
  ) {
    this.#perSecond = perSecond;
    this.#burstSeconds = burstSeconds;
    this.#maxBuckets = maxBuckets;
  }

  get size(): number {
    return this.#buckets.size;
  }

  /**
   * Counts a request. Returns 0 if it is within the limit, and otherwise the time after which to
   * retry, in ms.
   */
  take(principal: string, nowMs: number): number {
    if (this.#perSecond === 0) return 0;
    const bucket = this.#refilled(principal, nowMs);
    if (bucket.level < ONE_REQUEST) {
      return Math.ceil((ONE_REQUEST - bucket.level) / this.#perSecond);
    }
    bucket.level -= ONE_REQUEST;
    return 0;
  }

  /** The time until `take` would admit a request, in ms. Counts nothing. */
  waitMs(principal: string, nowMs: number): number {
    if (!this.#buckets.has(principal)) return 0;
    const missing = ONE_REQUEST - this.#refilled(principal, nowMs).level;
    return Math.max(Math.ceil(missing / this.#perSecond), 0);
  }

  /**
   * Counts further requests, even beyond the limit: the cost of a change is known only after it was
   * admitted.
   */
  charge(principal: string, requests: number, nowMs: number): void {
    if (this.#perSecond > 0) this.#refilled(principal, nowMs).level -= requests * ONE_REQUEST;
  }

  #refilled(principal: string, nowMs: number): Bucket {
    const full = this.#burstSeconds * ONE_REQUEST * this.#perSecond;
    const bucket = this.#buckets.get(principal) ?? { level: full, updatedMs: nowMs };
    const passedMs = Math.max(nowMs - bucket.updatedMs, 0);
    bucket.level = Math.min(full, bucket.level + passedMs * this.#perSecond);
    bucket.updatedMs = nowMs;
    this.#buckets.delete(principal);
    this.#buckets.set(principal, bucket);
    if (this.#buckets.size > this.#maxBuckets) {
      const [oldest = principal] = this.#buckets.keys();
      this.#buckets.delete(oldest);
    }
    return bucket;
  }
}
