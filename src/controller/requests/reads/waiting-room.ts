/**
 * Limits the number and the memory of the long polls that wait at a controller, in a way that keeps
 * one principal from crowding out the others.
 */

import { requestMemoryBytes } from "../../../limits/memory-budget.ts";
import { MemoryPool } from "../../../limits/memory-pool.ts";
import type { ApiFailure } from "../../call-data/api.ts";

/** We refuse the read, because a client that got an empty response would ask again at once. */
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

  /**
   * Reserves a place, and returns the function that frees it. Null if the principal has no room
   * left.
   */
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
