// Tells the operator at a start which properties have no effect.

import { ignoredProperties } from "../../src/controller/config/properties/ignored-properties.ts";
import type { Properties } from "../../src/controller/config/properties/listeners.ts";
import type { NodeConfig } from "../../src/controller/config/properties/node-config.ts";

/**
 * A longer name without a dot is probably a line of a key whose previous line lacks the backslash.
 */
const MAX_WORD_LENGTH = 20;

/**
 * Prints names, never values. `node` is null unless the host is `quorate controller`. Throws for an
 * unknown name that begins with `quorate.`, because no plug-in of Kafka can explain it.
 */
export function reportIgnoredProperties(
  properties: Properties,
  node: NodeConfig | null,
  print: (line: string) => void,
): void {
  const { withoutEffect, unknown } = ignoredProperties(properties, node);
  const misspelled = unknown.find((name) => name.startsWith("quorate."));
  if (misspelled !== undefined) throw new Error(unknownPropertyMessage(misspelled));
  if (withoutEffect.length > 0) {
    print(`These properties have no effect on this controller: ${withoutEffect.join(", ")}.`);
  }
  for (const name of unknown) {
    const isShown = name.includes(".") || name.length <= MAX_WORD_LENGTH;
    print(`Unknown property ${isShown ? name : `of ${name.length} characters`} ignored.`);
  }
}

export function unknownPropertyMessage(name: string): string {
  return `Unknown property ${name}. docs/reference/properties.md lists the allowed ones.`;
}
