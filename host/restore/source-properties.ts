// The kept properties of a source (`kept-properties.ts`), which a restore passes on to its target.

import {
  omittedValues,
  type PropertyValues,
  settingsOf,
} from "../../src/controller/config/kept-properties.ts";
import { changedProperties } from "../../src/controller/config/properties/changed-properties.ts";
import { compareEnds } from "../../src/raft/storage/raft-log.ts";
import type { Risk } from "./checks.ts";
import type { MetadataCopy } from "./sources/metadata-copy.ts";

/**
 * Those of the newest copy that records any, which need not be the selected copy: a broker has
 * none. A property can change without a record, so a running controller is newer than any backup.
 */
export function propertiesOf(copies: readonly MetadataCopy[]): PropertyValues {
  const [newest] = copies
    .filter(({ properties = {} }) => Object.keys(properties).length > 0)
    .sort(
      (a, b) =>
        Number(b.isRunning === true) - Number(a.isRunning === true) ||
        compareEnds(b.end, a.end) ||
        (b.backupMs ?? Number.MAX_SAFE_INTEGER) - (a.backupMs ?? Number.MAX_SAFE_INTEGER),
    );
  return newest?.properties ?? {};
}

/** The lines of the plan about them. */
export function describeProperties(properties: PropertyValues): string[] {
  const settings = settingsOf(properties);
  return [`Properties: ${settings.join(", ") || "none recorded"}`];
}

/** The risk of a target that cannot keep properties, and leaves out some of the source's. */
export function omissionRisks(
  source: PropertyValues,
  named: PropertyValues,
  place: string,
): Risk[] {
  const omitted = changedProperties(new Map(Object.entries(omittedValues(source, named))));
  if (omitted.length === 0) return [];
  const settings = omitted.map(({ name, value }) => `${name}=${value}`).join(", ");
  const message = `The source had ${settings}. Set each of these properties in ${place}, to this value or another.`;
  return [{ name: "unprotected", message }];
}
