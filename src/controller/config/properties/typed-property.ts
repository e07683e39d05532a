/**
 * Reads properties that are integers or booleans, with the defaults and limits of their
 * definitions.
 */

import { brokerConfigType } from "../../../state/configs/broker-config.ts";
import { parseInteger, trimJava } from "../../../state/java/java-text.ts";
import { ACCESS_PROPERTIES, LIMIT_PROPERTIES } from "./definitions/client-properties.ts";
import { NODE_PROPERTIES } from "./definitions/listener-properties.ts";
import { CLUSTER_PROPERTIES, SNAPSHOT_PROPERTIES } from "./definitions/metadata-properties.ts";
import { CLOUDFLARE_PROPERTIES, QUORUM_PROPERTIES } from "./definitions/quorum-properties.ts";
import type { Properties } from "./listeners.ts";

/** These have an effect on every host. */
export const COMMON_PROPERTIES = {
  ...CLUSTER_PROPERTIES,
  ...SNAPSHOT_PROPERTIES,
  ...ACCESS_PROPERTIES,
  ...LIMIT_PROPERTIES,
  ...QUORUM_PROPERTIES,
};
const DEFINITIONS = { ...COMMON_PROPERTIES, ...CLOUDFLARE_PROPERTIES, ...NODE_PROPERTIES };

type Defined = typeof DEFINITIONS;
type NameOf<Value> = {
  [Name in keyof Defined]: Defined[Name]["byDefault"] extends Value ? Name : never;
}[keyof Defined];
export type IntegerName = NameOf<number>;
export type BooleanName = NameOf<boolean>;

/**
 * Reads an integer property, which must fit its type in Kafka (INT or LONG). Quorate's own
 * properties are LONG. Throws a RangeError that names the violated limit.
 */
export function longProperty(properties: Properties, name: IntegerName): bigint {
  const { byDefault, min } = DEFINITIONS[name];
  const text = trimJava(properties.get(name) ?? String(byDefault));
  const type = brokerConfigType(name) === "INT" ? "INT" : "LONG";
  const value = parseInteger(text, type);
  if (value !== null && value >= min) return value;
  const isTooLarge = value === null && /^\+?\d+$/.test(text);
  const lowerLimit = Number.isFinite(min) ? ` of at least ${min}` : "";
  const limit = isTooLarge ? ` of at most ${2n ** (type === "INT" ? 31n : 63n) - 1n}` : lowerLimit;
  throw new RangeError(`Invalid ${name}=${text}: expected an integer${limit}`);
}

/**
 * Like `longProperty`, but returns a number, capped at 2^53 - 1. For durations, sizes and counts.
 */
export function integerProperty(properties: Properties, name: IntegerName): number {
  return Math.min(Number(longProperty(properties, name)), Number.MAX_SAFE_INTEGER);
}

/** Throws a RangeError unless the value is true or false. */
export function booleanProperty(properties: Properties, name: BooleanName): boolean {
  const text = properties.get(name)?.toLowerCase() ?? String(DEFINITIONS[name].byDefault);
  if (text === "true" || text === "false") return text === "true";
  throw new RangeError(`Invalid ${name}=${text}: expected true or false`);
}
