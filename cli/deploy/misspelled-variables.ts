// Recognizes a Worker variable that was meant for Quorate, but has a name that Quorate does not
// read. The rules are narrow, because a Worker that embeds Quorate has variables of its own.

import { distance } from "fastest-levenshtein";
import { controllerConfig } from "../../src/controller/config/controller-config.ts";
import { protectiveProperties } from "../../src/controller/config/protective-properties.ts";
import type { Env } from "../../workers/bindings/env.ts";
import { readVariable } from "../../workers/bindings/variables.ts";

const SECRET_KEY = "DELEGATION_TOKEN_SECRET_KEY" satisfies keyof Env;

/** Describes the first such variable, or returns null. `known` lists the correct names. */
export function misspelledVariable(vars: Env, known: readonly string[]): string | null {
  for (const name of Object.keys(vars)) {
    if (known.includes(name) || name === SECRET_KEY) continue;
    if (isTypo(name.replace(/^KAFKA_/, ""), SECRET_KEY))
      return `${name} has no effect. Store the key with \`npx wrangler secret put ${SECRET_KEY}\`.`;
    const meant = known.find((one) => isTypo(name, one));
    if (meant !== undefined) return `${name} has no effect. Did you mean ${meant}?`;
    const property = containerProperty(name);
    if (property !== null && !(property in readVariable(vars, "CONTROLLER_PROPERTIES")))
      return `${name} has no effect, because only containers read it. Set "${property}" in vars.CONTROLLER_PROPERTIES.`;
  }
  return null;
}

/**
 * Whether the names differ only in case, by one missing or extra letter, or in the order of their
 * letters. A replaced letter does not count, because it often makes another word: BACKUP_MOUNT.
 */
function isTypo(name: string, known: string): boolean {
  const upper = name.toUpperCase();
  const lettersOf = (text: string) => [...text].sort().join("");
  if (upper.length === known.length) return lettersOf(upper) === lettersOf(known);
  return distance(upper, known) === 1;
}

/**
 * The property that a name such as KAFKA_SUPER_USERS sets in a container. We recognize only the
 * protective properties, because the others could configure a Kafka client.
 */
function containerProperty(name: string): string | null {
  if (!name.startsWith("KAFKA_")) return null;
  const property = name.slice("KAFKA_".length).toLowerCase().replaceAll("_", ".");
  return protectiveProperties(controllerConfig({})).has(property) ? property : null;
}
