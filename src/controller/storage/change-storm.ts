/**
 * Decides when the state's buffered rows are written to the database
 * (docs/internals/storage.md#write-behind). Normally we keep the buffer small, so that little has
 * to be replayed after a crash. But a "storm" of changes, such as a broker's shutdown, rewrites the
 * same pages several times. We then let the buffer grow, to save writes.
 */

import type { MemoryShare } from "../../limits/memory-budget.ts";
import type { StorageParts } from "./storage-parts.ts";

/** A storm lasts as long as this many records are applied within each `STORM_MS`. */
const STORM_RECORDS = 512;
const STORM_MS = 1000;
/** Outside a storm, the buffer is written after this many records. */
const MAX_CALM_RECORDS = 1024;
/**
 * The limit while partitions are created, moved or deleted. Such records write whole pages, so a
 * longer wait would save few rows.
 */
const MAX_ASSIGNING_RECORDS = 4096;

export class ChangeStorm {
  readonly #parts: Pick<StorageParts, "metadata" | "state">;
  readonly #share: MemoryShare;
  #reportedBytes = 0;
  /** The offset and the time at which the current counting window began. */
  #counted: { readonly endOffset: number; readonly atMs: number };
  /** When the storm ends unless it continues; null without one. */
  endMs: number | null = null;

  constructor(parts: Pick<StorageParts, "memory" | "metadata" | "state">, nowMs: number) {
    this.#parts = parts;
    this.#share = parts.memory.share("stateBufferBytes");
    this.#counted = { endOffset: parts.metadata.log.appliedEndOffset, atMs: nowMs };
  }

  /** To be called after each event, and at `endMs`. */
  settle(nowMs: number): void {
    const { appliedEndOffset: endOffset } = this.#parts.metadata.log;
    const isStorm = endOffset - this.#counted.endOffset >= STORM_RECORDS;
    const { atMs } = this.#counted;
    // The clock can go back.
    if (isStorm || nowMs >= atMs + STORM_MS || nowMs < atMs) {
      this.#counted = { endOffset, atMs: nowMs };
      this.endMs = isStorm ? nowMs + STORM_MS : null;
    }
    this.#limitReplay(endOffset);
    this.#limitMemory();
  }

  #limitReplay(endOffset: number): void {
    const { metadata, state } = this.#parts;
    const { replayFrom = endOffset } = state;
    const assignedOffset = Math.min(metadata.log.changeOffset("assignments"), endOffset);
    const isDue =
      this.endMs === null
        ? endOffset - replayFrom >= MAX_CALM_RECORDS
        : assignedOffset - replayFrom >= MAX_ASSIGNING_RECORDS;
    if (isDue) state.requestWrite(replayFrom + 1);
  }

  #limitMemory(): void {
    const { state } = this.#parts;
    const { allowedBytes } = this.#share;
    if (allowedBytes === undefined || state.memoryBytes === this.#reportedBytes) return;
    this.#reportedBytes = state.memoryBytes;
    state.limitMemory(allowedBytes(state.memoryBytes));
  }
}
