// Decides when the runtime handles the queued client requests. The requests in a batch share one
// transaction, one flush to disk and one round trip to the followers, which cost far more than the
// changes themselves. So we estimate how many requests have recently been in flight together, and
// wait up to a few milliseconds for that many to arrive. A single client never waits.

import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { NodeEvent } from "../../../src/controller/node/node-event.ts";

// Above this many concurrent requests, we split them into two alternating batches. The leader can
// then write one batch while the followers write the other.
const MIN_ALTERNATING_BATCH = 16;
/**
 * The maximum number of events in one transaction. This many small changes fit into the work
 * budget.
 */
export const MAX_BATCH_SIZE = 128;
/**
 * A batch may wait longer while earlier changes are being committed. It has missed the current
 * round trip to the followers anyway.
 */
const MAX_WAIT_DURING_COMMIT_MS = 10;
const MAX_WAIT_MS = 2;
/**
 * The estimate of concurrent requests shrinks by this factor per batch, so that it follows clients
 * that have left.
 */
const DECAY = 7 / 8;
/**
 * The calls that never wait for a batch. The gateway has already batched the reads. The other two
 * report faults, so they must be answered even if the timer has stopped.
 */
const URGENT_CALLS: ReadonlySet<ApiRequest["kind"]> = new Set(["read", "member", "metrics"]);

/** The requests that are queued, and those that are handled and wait for a commit. */
export interface Load {
  readonly queued: number;
  readonly pending: number;
}

/** Estimates the number of concurrent requests, and derives the size of the next batch from it. */
export class EventBatching {
  #concurrency = 0;
  #sinceMs = 0;

  /**
   * To be called for the first event of a batch, and when clients got responses and may send their
   * next requests.
   */
  restartTimer(nowMs: number): void {
    this.#sinceMs = nowMs;
  }

  /** When the queued requests are to be handled; 0 for now. */
  dueMs(load: Load): number {
    if (load.queued >= this.#targetSize()) return 0;
    return this.#sinceMs + (load.pending > 0 ? MAX_WAIT_DURING_COMMIT_MS : MAX_WAIT_MS);
  }

  /** To be called when a batch was handled. `load` is the load before it. */
  onBatch({ queued, pending }: Load, nowMs: number): void {
    this.#concurrency = Math.max(queued + pending, Math.floor(this.#concurrency * DECAY));
    this.#sinceMs = nowMs;
  }

  /** One batch for few concurrent requests, two alternating ones for many. */
  #targetSize(): number {
    const half = Math.ceil(this.#concurrency / 2);
    return Math.min(this.#concurrency, Math.max(half, MIN_ALTERNATING_BATCH), MAX_BATCH_SIZE);
  }
}

/** Whether an event is handled at once, outside the batches. */
export function isUrgent(event: NodeEvent): boolean {
  switch (event.kind) {
    case "peer-request":
    case "peer-response":
    case "peer-failure":
    case "peer-origin":
    case "peer-problem":
    case "peer-software":
    case "added-controllers":
    case "tick":
    case "resign":
      return true;
    case "api":
      return URGENT_CALLS.has(event.request.kind);
    default:
      return false;
  }
}
