/**
 * Options of the write-behind store and the log tail, and the events that must occur to them in
 * some seeds.
 */

import type { LogTail } from "../../../src/raft/storage/log-tail.ts";
import type { BulkStore } from "../../../src/state/table/cached-table.ts";
import type {
  BufferLimits,
  WriteBehindStore,
} from "../../../src/state/table/write-behind-store.ts";
import { InvariantBroken } from "../world/observation.ts";

/** Code, limits and event counter of an instance. */
export interface WriteBehindOptions {
  readonly code: WriteBehindCode;
  readonly limits: BufferLimits & { readonly tailBytes: number };
  readonly count: (what: string) => void;
}

/** The classes of the build that the instance runs. */
export interface WriteBehindCode {
  readonly WriteBehindStore: new (table: BulkStore, limits: BufferLimits) => WriteBehindStore;
  readonly LogTail: new (maxBytes: number) => LogTail;
}

/** Events that must occur in a large number of seeds. */
export const WRITE_BEHIND_EVENTS = [
  "flush at a limit",
  "flush in parts",
  "start after an unfinished flush",
  "deletion of rows beyond the table's end",
  "scan of buffered rows",
  "replay at a start",
  "replay continues after the start",
  "truncation of buffered rows",
  "truncation below the flushed offset",
  "read at an old offset",
  "read from memory by a stale instance",
  "rollback of rows",
  "rollback of a flush",
  "crash right after a flush",
  "crash between append and flush",
  "flush lost in a crash",
  "whole log replayed at a start",
  "pruning",
  "tail read",
  "tail too short",
  "tail read by a stale instance",
  "tail truncated",
].map((what) => `write-behind: ${what}`);

export function areEqual(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === b) return true;
  return a !== null && b !== null && Buffer.compare(a, b) === 0;
}

/** Memory and disk, or two instances, disagree. */
export function broken(fact: string): never {
  throw new InvariantBroken("write-behind-consistent", fact);
}
