/**
 * The request and the reply with which a client watches the metadata. It sends a position, and
 * receives the events after it (docs/internals/watches.md).
 */

import * as v from "valibot";
import { type InputOf, int32, integer, shortText } from "../../limits/call-input.ts";
import { SIZE } from "../../limits/limits.ts";
import type { OffsetAndEpoch } from "./offset-and-epoch.ts";

/** The limit is low because every read checks the permissions on each watched topic. */
export const MAX_WATCHED_TOPICS = 100;
const WATCHED_TOPICS = v.nullable(v.pipe(v.array(shortText), v.maxLength(MAX_WATCHED_TOPICS)));

/**
 * Restricts a watch to one broker's partitions, to some topics, or both. Null means no restriction.
 */
export const WATCH_FILTER = v.object({ brokerId: v.nullable(int32), topics: WATCHED_TOPICS });
export type WatchFilter = v.InferOutput<typeof WATCH_FILTER>;

export const MAX_WATCH_WAIT_MS = 30_000;

/** Where a read begins, and how long it waits for an event. */
export const WATCH_START = {
  /** A `WatchPosition` as text, or null to begin with an image. */
  position: v.nullable(v.pipe(v.string(), v.maxLength(SIZE.httpUrlBytes))),
  maxWaitMs: integer(0, MAX_WATCH_WAIT_MS),
};
export const WATCH_READ = { ...WATCH_START, filter: WATCH_FILTER };
export type WatchRead = InputOf<typeof WATCH_READ>;

/**
 * With this separator, the gateway can use the events as a JSON array or split them into lines,
 * without parsing them.
 */
export const EVENT_SEPARATOR = ",\n";

export interface WatchPart {
  /** The JSON of the events in UTF-8, joined by `EVENT_SEPARATOR`. */
  readonly events: Uint8Array;
  /** Where the next read begins. */
  readonly position: string;
}

export interface WatchReply extends WatchPart, OffsetAndEpoch {
  readonly kind: "watched";
}

/**
 * Whether more events are known to follow a position. Only a read from such a position can have a
 * large response, and it never waits for a change. The gateway therefore reserves memory for these
 * reads, and not for the many that wait.
 */
export function isBehind(position: string | null): boolean {
  return position === null || position.includes(".");
}

/**
 * The broker resources whose configs a filter selects. The empty name stands for the defaults of
 * all brokers.
 */
export function brokerResourcesOf({ brokerId, topics }: WatchFilter): readonly string[] {
  // The permissions on topics do not cover the configs of brokers.
  return topics === null ? ["", String(brokerId)] : [];
}

export function selectsAll({ brokerId, topics }: WatchFilter): boolean {
  return brokerId === null && topics === null;
}
