/**
 * Limits the reads that wait at one controller, by their number and their memory. One principal
 * cannot exclude the others.
 */

import { requestMemoryBytes } from "../../../../limits/memory-budget.ts";
import { MemoryPool } from "../../../../limits/memory-pool.ts";
import type { ApiFailure } from "../../../call-data/api.ts";

/**
 * A read is refused rather than answered without records: its client would send the next one at
 * once.
 */
export const NO_ROOM: ApiFailure = {
  kind: "refused",
  error: "THROTTLING_QUOTA_EXCEEDED",
  message: "The memory for waiting reads is exhausted. Retry later, or read without waiting.",
};

export class WaitingRoom {
  readonly #places: MemoryPool;
  readonly #memory: MemoryPool | undefined;

  /** `memory` is needed for requests whose size a client chooses. */
  constructor(places: number, memory?: MemoryPool) {
    this.#places = new MemoryPool({ maxBytes: places });
    this.#memory = memory;
  }

  /** Returns the function with which the read leaves, once; null if its principal has no room. */
  enter(principal: string, request: object): (() => void) | null {
    if (!this.#places.hasRoom(principal) || this.#memory?.hasRoom(principal) === false) return null;
    const bytes = requestMemoryBytes(request);
    this.#places.add(principal, 1);
    this.#memory?.add(principal, bytes);
    return () => {
      this.#places.remove(principal, 1);
      this.#memory?.remove(principal, bytes);
    };
  }
}
