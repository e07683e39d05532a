// Limits the share of a controller's time that goes into large calls of one gateway. The work budget covers the computation of a
// reply, but not its way through workerd and through a controller that relays it, and a cached reply needs no computation.

import { BoundedCache } from "../../src/base/bounded-cache.ts";
import { excessSize } from "../../src/state/model/text-size.ts";
import { type Timers, wait } from "../gateway/http/timers.ts";

/** The bytes are estimated as JSON. */
const BYTES_PER_MS = 8 * 1024;
/** Smaller bodies and replies are bounded by the number of calls in flight. */
const LARGE_BYTES = 32 * 1024;
/** No call waits until the transfers are this far ahead of the rate. */
const BURST_MS = 250;
/** An owner takes turns for this long after a large transfer. Others never wait. */
const MEMORY_MS = 10_000;
/** A longer debt comes from a clock that was set back. */
const MAX_DEBT_MS = 30_000;
const MAX_OWNERS = 10_000;
/** The size of a number, or of the name of a field. */
const VALUE_BYTES = 8;

/** The large transfers between a gateway and one controller. */
export class TransferShare {
  readonly #timers: Timers;
  readonly #lastLargeMs = new BoundedCache<string, number>(MAX_OWNERS);
  readonly #counted = new WeakSet<object>();
  #paidUntilMs = 0;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get isExceeded(): boolean {
    return this.#debtMs() > BURST_MS;
  }

  hasLargeTransfers(owner: string): boolean {
    const lastMs = this.#lastLargeMs.get(owner);
    return lastMs !== undefined && this.#timers.nowMs() - lastMs < MEMORY_MS;
  }

  /** Equal replies in one call are one object, which is transferred once. */
  countReply(owner: string, reply: object): void {
    if (this.#counted.has(reply)) return;
    this.#counted.add(reply);
    this.count(owner, reply);
  }

  count(owner: string, message: object): void {
    const bytes = excessSize(message) + VALUE_BYTES * valueCount(message);
    if (bytes < LARGE_BYTES) return;
    const nowMs = this.#timers.nowMs();
    this.#lastLargeMs.set(owner, nowMs);
    this.#paidUntilMs = nowMs + this.#debtMs() + bytes / BYTES_PER_MS;
  }

  /** Resolves when the transfers so far are within the rate. */
  async rest(): Promise<void> {
    const debtMs = this.#debtMs();
    if (debtMs >= 1) await wait(this.#timers, debtMs);
  }

  #debtMs(): number {
    const nowMs = this.#timers.nowMs();
    this.#paidUntilMs = Math.min(this.#paidUntilMs, nowMs + MAX_DEBT_MS);
    return Math.max(this.#paidUntilMs - nowMs, 0);
  }
}

/** Byte arrays are only copied, so they count less than text. */
function valueCount(value: unknown): number {
  if (typeof value !== "object" || value === null) return 1;
  if (ArrayBuffer.isView(value)) return 1 + value.byteLength / 256;
  let count = 1;
  for (const part of Array.isArray(value) ? value : Object.values(value)) count += valueCount(part);
  return count;
}
