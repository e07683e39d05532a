// How a cluster's record keeps the values of `KEPT_PROPERTIES` (docs/internals/hosts.md). The
// registry and each controller note what their deployment names, so neither depends on the other
// being up. They exchange their notes in every delivery of the record, and the newest value wins.

import { ADMIN_PRINCIPAL, superUsersProblem } from "../../src/controller/config/administrator.ts";
import { controllerConfig } from "../../src/controller/config/controller-config.ts";
import {
  KEPT_PROPERTIES,
  type PropertyValues,
  valuesToKeep,
} from "../../src/controller/config/kept-properties.ts";
import { changedProperties } from "../../src/controller/config/properties/changed-properties.ts";
import type { KeptValues } from "./cluster-record.ts";
import type { Env } from "./env.ts";
import { parseVariable } from "./variables.ts";

/** The part of a `ClusterRecord` that decides its properties. */
interface WithProperties {
  readonly properties: PropertyValues;
  readonly kept?: KeptValues;
}

/** Older than every value that someone has named for this cluster. */
const RESTORED_MS = 0;

/** The properties that were set for this cluster alone. They override the deployment's. */
export function ownProperties({ properties, kept = {} }: WithProperties): PropertyValues {
  const isOwn = ([name, value]: [string, string]): boolean => kept[name]?.value !== value;
  return Object.fromEntries(Object.entries(properties).filter(isOwn));
}

/**
 * The values that apply unless the deployment or the cluster names another. A stored record may
 * have notes about other properties, which nobody could change or remove.
 */
export function keptProperties({ kept = {} }: WithProperties): PropertyValues {
  return Object.fromEntries(
    Object.entries(kept).flatMap(([name, { value }]) =>
      value === null || !KEPT_PROPERTIES.includes(name) ? [] : [[name, value]],
    ),
  );
}

/** What the deployment and the cluster name. An invalid variable names nothing. */
export function namedProperties(record: WithProperties, env: Env): PropertyValues {
  return { ...parseVariable(env, "CONTROLLER_PROPERTIES").value, ...ownProperties(record) };
}

export function effectiveProperties(record: WithProperties, env: Env): PropertyValues {
  return sortedByName(
    Object.entries({ ...keptProperties(record), ...namedProperties(record, env) }),
  );
}

/**
 * Notes the values that the deployment names, unless the controllers reject them. Keeping those
 * would lock the administrator out even after a rollback.
 *
 * Like all functions below, it returns `record` itself if nothing changes.
 */
export function keepNamed<R extends WithProperties>(record: R, env: Env, nowMs: number): R {
  const named = valuesToKeep(parseVariable(env, "CONTROLLER_PROPERTIES").value ?? {});
  const changed = Object.entries(named).filter(([name, to]) => record.kept?.[name]?.value !== to);
  const result = withKept(record, { ...record.kept, ...notesOf(record, changed, nowMs) });
  return result === record || isAccepted(effectiveProperties(result, env)) ? result : record;
}

/** Takes over each note that is newer than the record's. */
export function keepNewer<R extends WithProperties>(record: R, ...others: KeptValues[]): R {
  const kept = { ...record.kept };
  for (const [name, note] of others.flatMap((one) => Object.entries(one)))
    if (note.namedMs > (kept[name]?.namedMs ?? RESTORED_MS)) kept[name] = note;
  return withKept(record, kept);
}

/**
 * Fills the gaps with the values of a restore's source, in place of those of an earlier attempt.
 */
export function keepRestored<R extends WithProperties>(record: R, source: PropertyValues): R {
  const restored = Object.entries(valuesToKeep(source)).map(([name, value]) => [
    name,
    { value, namedMs: RESTORED_MS },
  ]);
  const named = Object.entries(record.kept ?? {}).filter(
    ([, note]) => note.namedMs !== RESTORED_MS,
  );
  return withKept(record, Object.fromEntries([...restored, ...named]));
}

/**
 * Changes the cluster's own properties. Null removes a property, and also its kept value. The
 * registry merges the changes, because two clients that did so could undo each other's.
 */
export function changeProperties<R extends WithProperties>(
  record: R,
  changes: Readonly<Record<string, string | null>>,
  nowMs: number,
): R {
  const entries = Object.entries({ ...ownProperties(record), ...changes });
  const own = entries.filter((entry): entry is [string, string] => entry[1] !== null);
  const removed = entries.filter(([name, to]) => to === null && KEPT_PROPERTIES.includes(name));
  const kept = { ...record.kept, ...notesOf(record, removed, nowMs) };
  return withKept(record, kept, Object.fromEntries(own));
}

/** Each note is newer than the one that it replaces, whatever the clock says. */
export function notesOf(
  { kept = {} }: WithProperties,
  values: readonly (readonly [string, string | null])[],
  nowMs: number,
): KeptValues {
  return Object.fromEntries(
    values.map(([name, value]) => {
      const namedMs = Math.max(nowMs, (kept[name]?.namedMs ?? RESTORED_MS) + 1);
      return [name, { value, namedMs }];
    }),
  );
}

/**
 * Also copies the kept values into `properties`, which is all that release 40df7dbd reads. A
 * rollback to that release then removes no protection either. Defaults are not copied, because
 * there they would override a protection that its deployment names.
 */
function withKept<R extends WithProperties>(
  record: R,
  notes: KeptValues,
  own = ownProperties(record),
): R {
  const kept = sortedByName(Object.entries(notes).filter(([name]) => !(name in own)));
  const values = keptProperties({ properties: own, kept });
  const copies = changedProperties(new Map(Object.entries(values))).map(
    ({ name }): [string, string] => [name, values[name] ?? ""],
  );
  const properties = sortedByName([...copies, ...Object.entries(own)]);
  const before = [record.properties, record.kept ?? {}];
  if (JSON.stringify([properties, kept]) === JSON.stringify(before)) return record;
  return { ...record, properties, kept };
}

function isAccepted(properties: PropertyValues): boolean {
  try {
    return superUsersProblem(controllerConfig(properties), ADMIN_PRINCIPAL) === null;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

export function sortedByName<T>(entries: readonly [string, T][]): Record<string, T> {
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
