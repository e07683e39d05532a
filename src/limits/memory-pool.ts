/**
 * Counts the memory of waiting requests by owner, so that new ones can be refused when a share is
 * exhausted.
 */

import type { MemoryShare } from "./memory-budget.ts";

/** An owner may use this fraction of what the others leave free, so it cannot lock them out. */
const PART_OF_OWNER = 3 / 4;

export class MemoryPool {
  readonly #share: MemoryShare;
  readonly #bytesByOwner = new Map<string, number>();
  #bytes = 0;

  constructor(share: MemoryShare) {
    this.#share = share;
  }

  /**
   * Whether the owner may add a request. As with Kafka's `queued.max.request.bytes`, the size of
   * that request does not matter, so smaller ones cannot starve it. The pool can therefore exceed
   * its share by one request.
   */
  hasRoom(owner: string): boolean {
    const allowedBytes = this.#share.allowedBytes?.(this.#bytes) ?? this.#share.maxBytes;
    const ownBytes = this.#bytesByOwner.get(owner) ?? 0;
    return ownBytes < PART_OF_OWNER * (allowedBytes - (this.#bytes - ownBytes));
  }

  add(owner: string, bytes: number): void {
    const ownBytes = (this.#bytesByOwner.get(owner) ?? 0) + bytes;
    if (ownBytes > 0) this.#bytesByOwner.set(owner, ownBytes);
    else this.#bytesByOwner.delete(owner);
    this.#bytes += bytes;
    this.#share.allowedBytes?.(this.#bytes);
  }

  /** Reverts a call of `add`. */
  remove(owner: string, bytes: number): void {
    this.add(owner, -bytes);
  }
}
