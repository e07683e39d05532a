/**
 * Memory is divided into "shares" for different purposes (see `MEMORY`). This file tells a
 * controller how much of each share it may use, and estimates how much a request occupies.
 */

import { MEMORY } from "./limits.ts";

export type ShareName = keyof typeof MEMORY;

/** The part of one share that a controller can use. */
export interface MemoryShare {
  /** The limit while no other controller uses this share. */
  readonly maxBytes: number;
  /**
   * Reports the current use, and returns the current limit. Absent if the controller does not share
   * its memory.
   */
  readonly allowedBytes?: ((usedBytes: number) => number) | undefined;
}

/**
 * Implements `MemoryShare.allowedBytes` on a host where several controllers share the memory of one
 * isolate.
 */
export type IsolateMemory = (name: ShareName, usedBytes: number, maxBytes: number) => number;

export class MemoryBudget {
  readonly #requestBufferBytes: number;
  readonly #isolate: IsolateMemory | undefined;

  /**
   * `requestBufferBytes` is the configured size of that share. A value above the default enlarges
   * all shares in proportion.
   */
  constructor(requestBufferBytes: number, isolate?: IsolateMemory) {
    this.#requestBufferBytes = requestBufferBytes;
    this.#isolate = isolate;
  }

  share(name: ShareName): MemoryShare {
    const scale = Math.max(this.#requestBufferBytes / MEMORY.requestBufferBytes, 1);
    const maxBytes =
      name === "requestBufferBytes" ? this.#requestBufferBytes : Math.floor(scale * MEMORY[name]);
    const isolate = this.#isolate;
    return { maxBytes, allowedBytes: isolate && ((used) => isolate(name, used, maxBytes)) };
  }
}

/** The memory that each request needs for its caller, its responder and its queue entry. */
const REQUEST_OVERHEAD_BYTES = 1024;
const OBJECT_BYTES = 48;
const VALUE_BYTES = 16;

/** Estimates the memory of a request that waits, from its decoded body. */
export function requestMemoryBytes(body: unknown): number {
  return REQUEST_OVERHEAD_BYTES + valueBytes(body);
}

function valueBytes(value: unknown): number {
  if (typeof value === "string") return VALUE_BYTES + value.length;
  if (typeof value !== "object" || value === null) return VALUE_BYTES;
  if (value instanceof Uint8Array) return OBJECT_BYTES + value.length;
  let bytes = OBJECT_BYTES;
  if (Array.isArray(value)) for (const element of value) bytes += valueBytes(element);
  else for (const key in value) bytes += valueBytes(value[key as keyof object]);
  return bytes;
}
