/**
 * Enforces the mutation quotas for creating and deleting partitions (KIP-599), with a token bucket
 * for each client that has a quota. The buckets are only in the active controller's memory, so they
 * are full again after a failover.
 */

import { sha256 } from "@noble/hashes/sha2.js";
import { encodeUtf8 } from "../../base/byte-writer.ts";
import type { Decision } from "../model/decision.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { type Client, mutationRate } from "./mutation-rate.ts";

interface MutationQuotaSettings {
  /**
   * controller.quota.window.num and controller.quota.window.size.seconds: their product is the time
   * in which a bucket fills.
   */
  readonly windowNum: number;
  readonly windowSizeMs: number;
}

/** The quota of one request: the state of the client's bucket when the request begins. */
export interface MutationQuota {
  readonly bucketKey: string;
  /**
   * The partitions that the client may change without being throttled; negative when the bucket is
   * overdrawn.
   */
  readonly tokens: number;
  readonly partitionsPerSecond: number;
  /**
   * A strict quota accepts nothing while the bucket is overdrawn. Otherwise only the throttle time
   * grows.
   */
  readonly strict: boolean;
}

/** The quota of clients without a limit. */
export const UNLIMITED: MutationQuota = {
  bucketKey: "",
  tokens: Number.POSITIVE_INFINITY,
  partitionsPerSecond: Number.POSITIVE_INFINITY,
  strict: false,
};

/** A decision on topics. The caller passes `quotaUsage` to `MutationQuotas.charge`. */
export interface TopicDecision<Response> extends Decision<Response> {
  /** Absent when the whole request is refused before any topic is counted. */
  readonly quotaUsage?: Pick<QuotaUsage, "partitions" | "throttleTimeMs">;
}

/** The limit on buckets. An evicted client gets a full bucket again. */
const MAX_BUCKETS = 10_000;

interface Bucket {
  /** Negative after more tokens were taken than the bucket had. */
  tokens: number;
  updatedMs: number;
}

export class MutationQuotas {
  readonly #windowMs: number;
  readonly #maxBuckets: number;
  /** The buckets, from the least to the most recently used. */
  readonly #buckets = new Map<string, Bucket>();

  constructor(
    { windowNum, windowSizeMs }: MutationQuotaSettings,
    { maxBuckets = MAX_BUCKETS }: { readonly maxBuckets?: number } = {},
  ) {
    this.#windowMs = windowNum * windowSizeMs;
    this.#maxBuckets = maxBuckets;
  }

  get size(): number {
    return this.#buckets.size;
  }

  /** Refills the bucket of the client, and returns the quota of its request. */
  of(
    client: Client,
    view: MetadataView,
    { strict, nowMs }: { readonly strict: boolean; readonly nowMs: number },
  ): MutationQuota {
    const rate = mutationRate(view, client);
    if (rate === null) return UNLIMITED;
    // Client ids can be long and thousands of buckets are kept, so the key is a hash.
    const bucketKey = sha256(encodeUtf8(rate.bucket)).toHex();
    const { partitionsPerSecond } = rate;
    const { tokens } = this.#refilled(bucketKey, partitionsPerSecond, nowMs);
    return { bucketKey, tokens, partitionsPerSecond, strict };
  }

  /** Takes the tokens for the partitions that a decision has accepted. */
  charge({ bucketKey }: MutationQuota, { partitions }: Pick<QuotaUsage, "partitions">): void {
    const bucket = this.#buckets.get(bucketKey);
    if (bucket !== undefined) bucket.tokens -= partitions;
  }

  #refilled(key: string, partitionsPerSecond: number, nowMs: number): Bucket {
    const capacity = (partitionsPerSecond * this.#windowMs) / 1000;
    const refilled = this.#buckets.get(key) ?? { tokens: capacity, updatedMs: nowMs };
    const passedMs = Math.max(nowMs - refilled.updatedMs, 0);
    const gained = (partitionsPerSecond * passedMs) / 1000;
    refilled.tokens = Math.min(capacity, refilled.tokens + gained);
    refilled.updatedMs = nowMs;
    this.#buckets.delete(key);
    this.#buckets.set(key, refilled);
    if (this.#buckets.size > this.#maxBuckets) {
      const [oldest = key] = this.#buckets.keys();
      this.#buckets.delete(oldest);
    }
    return refilled;
  }
}

/** Counts the partitions that one decision accepts within a quota. */
export class QuotaUsage {
  readonly #quota: MutationQuota;
  partitions = 0;
  /** The throttle time of the response. */
  throttleTimeMs = 0;

  constructor(quota = UNLIMITED) {
    this.#quota = quota;
  }

  /**
   * Counts the partitions of one topic; false when the quota is exceeded and the topic must be
   * refused.
   */
  accepts(partitions: number): boolean {
    const { strict } = this.#quota;
    if (strict && this.#isOverdrawn()) return false;
    this.partitions += partitions;
    if (!strict) this.#isOverdrawn();
    return true;
  }

  /** Whether the bucket is overdrawn. If so, sets the throttle time to how long that will last. */
  #isOverdrawn(): boolean {
    const missing = this.partitions - this.#quota.tokens;
    if (missing <= 0) return false;
    const refillMs = Math.round((missing / this.#quota.partitionsPerSecond) * 1000);
    this.throttleTimeMs = Math.min(refillMs, MAX_INT32);
    return true;
  }
}

const MAX_INT32 = 0x7fff_ffff;
