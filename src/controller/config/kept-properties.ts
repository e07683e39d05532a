/**
 * The properties that a cluster keeps until someone names another value, so that leaving one out
 * never removes a protection. The log stores them (`property-keeper.ts`). A controller that reads
 * Apache's properties file follows that file instead.
 */

import type { NewExtensionRecord } from "../../protocol/extension-record.ts";
import type { KeptProperties } from "../../state/model/metadata-view.ts";

export type PropertyValues = Readonly<Record<string, string>>;

export const AUTHORIZER = "authorizer.class.name";
export const SUPER_USERS = "super.users";
/** Whoever names the authorizer has named all three, so deleting a line ends its grant. */
export const AUTHORIZER_GROUP = [AUTHORIZER, SUPER_USERS, "allow.everyone.if.no.acl.found"];

export const KEPT_PROPERTIES: readonly string[] = [
  ...AUTHORIZER_GROUP,
  "delete.topic.enable",
  "default.replication.factor",
  "metadata.max.retention.ms",
  "metadata.max.retention.bytes",
  "quorate.history.records",
];

/** The property that tells `quorate doctor` which values nobody names now. */
export const KEPT_NAMES = "quorate.kept.properties";

type Values = KeptProperties["values"];

/** What a host knows about the kept properties, apart from the values that it names. */
export interface KeptByHost {
  /** From a restore or an earlier release. They count where the log has no value. */
  readonly imported?: PropertyValues;
  /** When each property was removed from the cluster. */
  readonly removals?: Readonly<Record<string, number>>;
}

/** Picks the values that a cluster keeps, in a fixed order. */
export function valuesToKeep(properties: Values, names = KEPT_PROPERTIES): PropertyValues {
  return Object.fromEntries(
    names.flatMap((name) =>
      properties[name] == null ? [] : [[name, String(properties[name]).trim()]],
    ),
  );
}

/** Adds the defaults that `named` implies. */
function withImplied(named: PropertyValues): Values {
  const implied = AUTHORIZER in named ? AUTHORIZER_GROUP : [];
  return { ...Object.fromEntries(implied.map((name) => [name, null])), ...named };
}

/** The kept values that apply, because `named` leaves them out. */
export function omittedValues(kept: PropertyValues, named: PropertyValues): PropertyValues {
  return Object.fromEntries(Object.entries(kept).filter(([name]) => !(name in withImplied(named))));
}

/** What a cluster keeps once it has accepted the properties of a host. */
export function nextKept(
  stored: KeptProperties,
  named: PropertyValues,
  { imported, removals = {} }: KeptByHost,
): KeptProperties {
  const removed = Object.entries(removals).filter(([, ms]) => ms > stored.removalMs);
  const defaults = Object.fromEntries(removed.map(([name]) => [name, null]));
  const values = { ...imported, ...stored.values, ...defaults, ...withImplied(named) };
  return { values, removalMs: Math.max(stored.removalMs, ...Object.values(removals)) };
}

export function keptRecord({ values, removalMs }: KeptProperties) {
  const properties = Object.keys(values)
    .sort()
    .map((name) => ({ name, value: values[name] ?? null }));
  const data = { properties, removalTimestamp: BigInt(removalMs) };
  return { type: "keptProperties", version: 0, data } satisfies NewExtensionRecord;
}

export function hasAuthorizer(properties: PropertyValues): boolean {
  return (properties[AUTHORIZER] ?? "").trim() !== "";
}

/** Formats each property as `name=value`. */
export function settingsOf(properties: PropertyValues): string[] {
  return Object.entries(properties).map(([name, value]) => `${name}=${value}`);
}

/** The reverse of `settingsOf`. Skips a text without `=`, and a property that is not in `names`. */
export function parseSettings(
  settings: readonly string[],
  names = KEPT_PROPERTIES,
): PropertyValues {
  return Object.fromEntries(
    settings.flatMap((text) => {
      const [name = "", ...rest] = text.split("=");
      return rest.length === 0 || !names.includes(name) ? [] : [[name, rest.join("=")]];
    }),
  );
}
