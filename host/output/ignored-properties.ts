// Tells the operator at a start which properties have no effect.

import {
  ignoredProperties,
  printableName,
  unknownPropertyMessage,
} from "../../src/controller/config/properties/ignored-properties.ts";
import type { Properties } from "../../src/controller/config/properties/listeners.ts";
import type { NodeConfig } from "../../src/controller/config/properties/node-config.ts";

/**
 * Prints the names of ignored properties, never their values. `node` is null except for `quorate
 * controller`. Throws for an unknown `quorate.` name, which cannot belong to a Kafka plug-in.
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
  for (const name of unknown) print(`Unknown property ${printableName(name)} ignored.`);
}
