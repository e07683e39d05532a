// The kept properties of a source (`kept-properties.ts`), which a restore passes on to its target.

import {
  omittedValues,
  type PropertyValues,
  settingsOf,
  valuesToKeep,
} from "../../src/controller/config/kept-properties.ts";
import { changedProperties } from "../../src/controller/config/properties/changed-properties.ts";
import { compareEnds } from "../../src/raft/storage/raft-log.ts";
import type { KeptProperties } from "../../src/state/model/metadata-view.ts";
import type { Risk } from "./checks.ts";
import type { MetadataCopy } from "./sources/metadata-copy.ts";

/**
 * Those of the log, and of the newest copy whose header or folder records any. Only the latter
 * exist for `quorate controller` and for earlier releases. They can change without a record, so a
 * running controller is newer than any backup.
 */
export function propertiesOf(
  logged: KeptProperties["values"],
  selected: MetadataCopy,
  copies: readonly MetadataCopy[],
): PropertyValues {
  const isLogged = Object.keys(logged).length > 0;
  const [newest] = copies
    .filter(({ properties = {} }) => Object.keys(properties).length > 0)
    .filter(({ end }) => !isLogged || compareEnds(end, selected.end) >= 0)
    .sort(
      (a, b) =>
        Number(b.isRunning === true) - Number(a.isRunning === true) ||
        compareEnds(b.end, a.end) ||
        (b.backupMs ?? Number.MAX_SAFE_INTEGER) - (a.backupMs ?? Number.MAX_SAFE_INTEGER),
    );
  const recorded = newest?.properties ?? {};
  return valuesToKeep({ ...omittedValues(valuesToKeep(logged), recorded), ...recorded });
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
  const entries = Object.entries(source).filter(([name]) => !(name in named));
  const omitted = changedProperties(new Map(entries));
  if (omitted.length === 0) return [];
  const settings = omitted.map(({ name, value }) => `${name}=${value}`).join(", ");
  const message = `The source had ${settings}. Set each of these properties in ${place}, to this value or another.`;
  return [{ name: "unprotected", message }];
}
