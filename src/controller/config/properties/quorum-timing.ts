/** The timeouts and limits of Raft that the properties `controller.quorum.*` set. */

import { DEFAULT_TIMING, type RaftTiming } from "../../../raft/timeouts/timing.ts";
import type { Properties } from "./listeners.ts";
import { type IntegerName, integerProperty } from "./typed-property.ts";

const FETCH_TIMEOUT = "controller.quorum.fetch.timeout.ms";

/** The field that each property sets. */
const TIMING_PROPERTIES = {
  "controller.quorum.election.backoff.max.ms": "electionBackoffMaxMs",
  "controller.quorum.election.timeout.ms": "electionTimeoutMs",
  "controller.quorum.fetch.max.bytes": "fetchMaxBytes",
  "controller.quorum.fetch.snapshot.max.bytes": "fetchSnapshotMaxBytes",
  [FETCH_TIMEOUT]: "fetchTimeoutMs",
  "controller.quorum.request.timeout.ms": "requestTimeoutMs",
  "controller.quorum.retry.backoff.ms": "retryBackoffMs",
} as const satisfies Partial<Record<IntegerName, keyof RaftTiming>>;

/**
 * Random election timeouts can reach four times the configured value, and must fit into 32 bits.
 */
const MAX_VALUE = 2 ** 30;
/** An idle leader answers this many fetches within the fetch timeout. */
const FETCHES_PER_TIMEOUT = 4;

/** Throws a RangeError for an invalid value. */
export function quorumTiming(properties: Properties): RaftTiming {
  const timing = { ...DEFAULT_TIMING };
  for (const [name, field] of Object.entries(TIMING_PROPERTIES)) {
    const value = integerProperty(properties, name as IntegerName);
    // Use at least 1, because a retry with no backoff would be due again in the same event.
    timing[field] = Math.min(Math.max(value, 1), MAX_VALUE);
  }
  if (!properties.has(FETCH_TIMEOUT)) return timing;
  const { fetchTimeoutMs, fetchMaxWaitMs } = timing;
  return {
    ...timing,
    fetchMaxWaitMs: Math.min(fetchMaxWaitMs, Math.ceil(fetchTimeoutMs / FETCHES_PER_TIMEOUT)),
    // The operator has chosen how long a leader may be silent, so our quicker leader check must not
    // replace it any sooner.
    leaderCheckTimeoutMs: fetchTimeoutMs,
  };
}
