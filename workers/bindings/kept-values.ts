// The notes in a cluster's record about its kept properties, which the log stores. A note is a
// removal, or a value to import from a restore or an earlier release (docs/internals/hosts.md).

import {
  KEPT_PROPERTIES,
  type KeptByHost,
  type PropertyValues,
  valuesToKeep,
} from "../../src/controller/config/kept-properties.ts";
import type { ClusterRecord, KeptValues } from "./cluster-record.ts";

type WithProperties = Pick<ClusterRecord, "properties" | "kept">;

/** Those set for this cluster alone. Earlier releases have stored copies of the notes there too. */
export function ownProperties({ properties, kept = {} }: WithProperties): PropertyValues {
  const isOwn = ([name, value]: [string, string]): boolean => kept[name]?.value !== value;
  return Object.fromEntries(Object.entries(properties).filter(isOwn));
}

export function keptByRecord({ kept = {} }: Pick<ClusterRecord, "kept">): KeptByHost {
  const notes = Object.entries(kept);
  const removals = notes.filter(([, { value }]) => value === null);
  return {
    imported: valuesToKeep(Object.fromEntries(notes.map(([name, { value }]) => [name, value]))),
    removals: Object.fromEntries(removals.map(([name, { namedMs }]) => [name, namedMs])),
  };
}

/** Adds each note that is newer than the record's, and drops those about its own properties. */
export function withNotes<R extends WithProperties>(
  record: R,
  notes: KeptValues = {},
  own = ownProperties(record),
): R {
  const newer = Object.entries(notes).filter(
    ([name, { namedMs }]) => namedMs > (record.kept?.[name]?.namedMs ?? 0),
  );
  const all = Object.entries({ ...record.kept, ...Object.fromEntries(newer) });
  const kept = all.filter(([name]) => !(name in own));
  return { ...record, properties: sortedByName(Object.entries(own)), kept: sortedByName(kept) };
}

export function notesOf(
  values: Readonly<Record<string, string | null>>,
  namedMs: number,
): KeptValues {
  const names = KEPT_PROPERTIES.filter((name) => name in values);
  return Object.fromEntries(names.map((name) => [name, { value: values[name] ?? null, namedMs }]));
}

/**
 * Changes the cluster's own properties. Null removes a property, and also its kept value. The
 * registry merges the changes, because two clients that did so could undo each other's.
 */
export function changeProperties(
  record: ClusterRecord,
  changes: Readonly<Record<string, string | null>>,
  nowMs: number,
): ClusterRecord {
  const entries = Object.entries({ ...ownProperties(record), ...changes });
  const own = entries.filter((entry): entry is [string, string] => entry[1] !== null);
  // The version is at least the time of the last change, whatever the clock says now.
  const removals = notesOf(changes, Math.max(nowMs, record.version + 1));
  return withNotes(record, removals, Object.fromEntries(own));
}

export function sortedByName<T>(entries: readonly [string, T][]): Record<string, T> {
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
