/**
 * The properties that a cluster keeps until someone names another value, so that leaving one out
 * never removes a protection. The hosts store them, and backups carry them. A controller that reads
 * Apache's properties file follows that file instead.
 */

export type PropertyValues = Readonly<Record<string, string>>;

export const AUTHORIZER = "authorizer.class.name";
export const SUPER_USERS = "super.users";
const ALLOW_EVERYONE = "allow.everyone.if.no.acl.found";

export const KEPT_PROPERTIES: readonly string[] = [
  AUTHORIZER,
  SUPER_USERS,
  ALLOW_EVERYONE,
  "delete.topic.enable",
  "default.replication.factor",
  "metadata.max.retention.ms",
  "metadata.max.retention.bytes",
  "quorate.history.records",
];

/** The property in which a host tells its controllers which of their values nobody has named. */
export const KEPT_NAMES = "quorate.kept.properties";

/** Picks the values that a cluster keeps, in a fixed order. */
export function valuesToKeep(properties: PropertyValues, names = KEPT_PROPERTIES): PropertyValues {
  return Object.fromEntries(
    names.flatMap((name) => (name in properties ? [[name, String(properties[name]).trim()]] : [])),
  );
}

/** The kept values that apply, because `named` leaves them out. */
export function omittedValues(kept: PropertyValues, named: PropertyValues): PropertyValues {
  return Object.fromEntries(Object.entries(kept).filter(([name]) => !(name in named)));
}

/** Adds the kept values that `named` leaves out, and lists their names in `KEPT_NAMES`. */
export function withKeptValues(named: PropertyValues, kept: PropertyValues): PropertyValues {
  const omitted = omittedValues(kept, named);
  const names = Object.keys(omitted).join();
  return names === "" ? named : { ...omitted, ...named, [KEPT_NAMES]: names };
}

/** Whoever deletes this property from a file may expect that to end the access that it grants. */
export function keptWarnings(properties: PropertyValues): string[] {
  const isKept = properties[KEPT_NAMES]?.split(",").includes(ALLOW_EVERYONE);
  if (!isKept || !hasAuthorizer(properties) || properties[ALLOW_EVERYONE]?.toLowerCase() !== "true")
    return [];
  return [
    `The cluster keeps ${ALLOW_EVERYONE}=true, which its properties no longer name. Set it to false, or to true if every client should have access to resources without ACLs.`,
  ];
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
