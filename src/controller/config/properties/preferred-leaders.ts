/** The property that lists the voters that should lead, best first, such as `1,2`. */

import { parseInteger } from "../../../state/java/java-text.ts";
import type { Properties } from "./listeners.ts";

const PROPERTY = "quorate.preferred.leaders";

/** Returns null if the property is not set. Throws a RangeError for an invalid list. */
export function preferredLeaders(properties: Properties): readonly number[] | null {
  const text = properties.get(PROPERTY);
  if (text === undefined) return null;
  if (text === "") return [];
  const ids = text.split(",").map((item) => Number(parseInteger(item.trim(), "INT") ?? -1));
  if (ids.every((id) => id >= 0) && new Set(ids).size === ids.length) return ids;
  throw new RangeError(
    `Invalid ${PROPERTY}=${text}: expected distinct node IDs, separated by commas`,
  );
}
