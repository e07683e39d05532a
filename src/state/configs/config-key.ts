/**
 * Definitions of configs, and the parsing and validation of their values, as in Kafka's ConfigDef.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededSet } from "../../base/seeded-keys.ts";
import { hashOrder, stringHashCode } from "../java/hash-order.ts";
import { doubleText, listItems, parseDouble, parseInteger, trimJava } from "../java/java-text.ts";

export type ConfigType = "BOOLEAN" | "STRING" | "INT" | "LONG" | "DOUBLE" | "LIST";

export interface ConfigKey {
  readonly name: string;
  readonly type: ConfigType;
  /** The default value as Kafka prints it, or null if there is none. */
  readonly default: string | null;
  readonly min?: bigint;
  readonly max?: bigint;
  readonly oneOf?: readonly string[];
  /** For a list: duplicates are removed, and empty items are refused. */
  readonly distinct?: boolean;
  /** Checks limits that are neither a range nor a choice. Returns an error message or null. */
  readonly check?: (name: string, value: ConfigValue) => string | null;
  /**
   * True for configs that Kafka defines for its own tests. They are shown only where they are set.
   */
  readonly internal?: boolean;
}

export type ConfigValue = boolean | string | bigint | number | readonly string[];

/** Parses and validates the text of a config value as Kafka does. Error code: INVALID_CONFIG. */
export function parseConfig(key: ConfigKey, text: string): ConfigValue | Refusal {
  const value = parseType(key, text);
  if (value instanceof Refusal) return value;
  const problem = limitProblem(key, value);
  return problem === null ? value : invalidConfig(problem);
}

export function invalidConfig(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_CONFIG, message);
}

/** A value as Kafka prints it. */
export function configText(value: ConfigValue): string {
  if (typeof value === "object") return value.join(",");
  return typeof value === "number" ? doubleText(value) : String(value);
}

/** The error message for an invalid value. */
export function invalidValue(name: string, valueText: string, reason: string): string {
  return `Invalid value ${valueText} for configuration ${name}: ${reason}`;
}

/** A list as Java prints it. */
export function javaList(items: readonly string[]): string {
  return `[${items.join(", ")}]`;
}

/**
 * Parses every config that has a text or a default, in the order of `keys`. Error code:
 * INVALID_CONFIG.
 */
export function parseConfigs(
  keys: readonly ConfigKey[],
  texts: ReadonlyMap<string, string>,
): ReadonlyMap<string, ConfigValue> | Refusal {
  const values = new Map<string, ConfigValue>();
  for (const key of keys) {
    const text = texts.get(key.name) ?? key.default;
    if (text === null) continue;
    const value = parseConfig(key, text);
    if (value instanceof Refusal) return value;
    values.set(key.name, value);
  }
  return values;
}

/** The first unknown name, in the order in which Kafka checks them; null when all are known. */
export function unknownName(keys: readonly ConfigKey[], names: Iterable<string>): string | null {
  const known = new Set(keys.map(({ name }) => name));
  return hashOrder(names, stringHashCode).find((name) => !known.has(name)) ?? null;
}

function parseType(key: ConfigKey, text: string): ConfigValue | Refusal {
  const { name, type, distinct = false } = key;
  const trimmed = trimJava(text);
  const refused = (reason: string): Refusal => invalidConfig(invalidValue(name, text, reason));
  switch (type) {
    case "BOOLEAN":
      if (/^(true|false)$/i.test(trimmed)) return trimmed.toLowerCase() === "true";
      return refused("Expected value to be either true or false");
    case "STRING":
      return trimmed;
    case "LIST": {
      const items = listItems(text);
      return distinct ? [...new SeededSet(items)] : items;
    }
    case "INT":
    case "LONG":
    case "DOUBLE": {
      const value = type === "DOUBLE" ? parseDouble(trimmed) : parseInteger(trimmed, type);
      return value ?? refused(`Not a number of type ${type}`);
    }
  }
}

function limitProblem(key: ConfigKey, value: ConfigValue): string | null {
  const { name, min, max, oneOf, distinct = false } = key;
  if (typeof value === "bigint" || typeof value === "number") {
    if (min !== undefined && value < min) {
      return invalidValue(name, configText(value), `Value must be at least ${min}`);
    }
    if (max !== undefined && value > max) {
      return invalidValue(name, configText(value), `Value must be no more than ${max}`);
    }
  }
  for (const item of typeof value === "object" ? value : [value]) {
    if (distinct && item === "") return `Configuration '${name}' values must not be empty.`;
    if (oneOf !== undefined && !oneOf.includes(String(item))) {
      return invalidValue(name, String(item), `String must be one of: ${oneOf.join(", ")}`);
    }
  }
  return key.check?.(name, value) ?? null;
}
