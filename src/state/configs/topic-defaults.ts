/**
 * Validates the properties of a controller that set topic defaults, before the controller starts.
 */

import { Refusal } from "../../base/refusal.ts";
import { trimJava } from "../java/java-text.ts";
import { parseConfig } from "./config-key.ts";
import { inMilliseconds, TOPIC_CONFIGS } from "./topic-config.ts";

/** Returns an error message, or null when all properties are valid. */
export function topicDefaultsProblem(properties: ReadonlyMap<string, string>): string | null {
  for (const config of TOPIC_CONFIGS) {
    for (const synonym of config.synonyms) {
      const text = properties.get(synonym.name);
      if (text === undefined) continue;
      const asGiven = { name: synonym.name, type: synonym.type, default: null };
      const given = parseConfig(asGiven, text);
      if (given instanceof Refusal) return given.message;
      const keepsForEver = config.name === "retention.ms" && trimJava(text).startsWith("-");
      const value = keepsForEver ? "-1" : inMilliseconds(synonym, text);
      const converted = parseConfig({ ...config, name: synonym.name }, value);
      if (converted instanceof Refusal) return converted.message;
    }
  }
  return null;
}
