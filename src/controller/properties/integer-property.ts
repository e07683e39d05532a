/** Reads properties that are integers, within the range of their type in Kafka. */

import { brokerConfigType } from "../../state/configs/broker-config.ts";
import { parseInteger, trimJava } from "../../state/java/java-text.ts";
import type { Properties } from "./listeners.ts";

/** Quorate's own properties have the type LONG. Throws a RangeError with the limit that the value violates. */
export function longProperty(
  properties: Properties,
  name: string,
  byDefault: number,
  min: number,
): bigint {
  const text = trimJava(properties.get(name) ?? String(byDefault));
  const type = brokerConfigType(name) === "INT" ? "INT" : "LONG";
  const value = parseInteger(text, type);
  if (value !== null && value >= min) return value;
  const isTooLarge = value === null && /^\+?\d+$/.test(text);
  const lowerLimit = Number.isFinite(min) ? ` of at least ${min}` : "";
  const limit = isTooLarge ? ` of at most ${2n ** (type === "INT" ? 31n : 63n) - 1n}` : lowerLimit;
  throw new RangeError(`Invalid ${name}=${text}: expected an integer${limit}`);
}

/** The same for durations, sizes and counts, which never reach 2^53 - 1: larger values count as that. */
export function integerProperty(
  properties: Properties,
  name: string,
  byDefault: number,
  min: number,
): number {
  return Math.min(Number(longProperty(properties, name, byDefault, min)), Number.MAX_SAFE_INTEGER);
}
