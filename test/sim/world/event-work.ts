/**
 * The work that an event leaves for later ones: which situations it causes, and the events that
 * must occur in some seeds.
 */

import type { Disk, LogChange } from "../storage/disk.ts";
import type { ControllerInstance } from "./controller-instance.ts";

const SITUATIONS = [
  "change interrupted",
  "change aborted by a loss of leadership",
  "application of records interrupted",
  "leader elected while its state trails the log",
  "truncation while the state trails the log",
].map((what) => `work: ${what}`);

/** Situations that must occur in a large number of seeds. The others are rare. */
export const WORK_EVENTS = ["work: change interrupted", "work: application of records interrupted"];

/** What waits between two events of a controller. */
interface Waiting {
  readonly change: boolean;
  readonly records: boolean;
  readonly isLeader: boolean;
}

const NOTHING: Waiting = { change: false, records: false, isLeader: false };

export function waitingWork({ node: { parts } }: ControllerInstance): Waiting {
  if (parts === null) return NOTHING;
  return {
    change: parts.scheduler.isInterrupted("change"),
    records: !parts.log.isApplied,
    isLeader: parts.replica.isLeader,
  };
}

/** The situations that an event has caused, as in `SITUATIONS`. */
export function workEvents(
  before: Waiting,
  after: Waiting,
  changes: readonly LogChange[],
): readonly string[] {
  const isTruncated = changes.some(({ kind }) => kind === "truncated");
  const has = [
    after.change,
    before.change && before.isLeader && !after.isLeader,
    after.records,
    after.records && after.isLeader && !before.isLeader,
    before.records && isTruncated,
  ];
  return SITUATIONS.filter((_, i) => has[i]);
}

/** The coverage events of a crash that interrupts the flushing of buffered rows. */
export function* crashEvents(
  instance: ControllerInstance,
  { state, table }: Disk,
): Iterable<string> {
  if (instance.writeBehind === null) return;
  if (instance.hasFlushed) yield "write-behind: crash right after a flush";
  if (state.lastOffset >= table.endOffset) yield "write-behind: crash between append and flush";
}
