/** Finds the properties that differ from their defaults, for `quorate doctor`. */

import { brokerConfigType, CONTROLLER_DEFAULTS } from "../../../state/configs/broker-config.ts";
import { MIN_INSYNC_REPLICAS } from "../../../state/features/cluster-min-isr.ts";
import type { Definitions } from "./definitions/definition.ts";
import { NODE_PROPERTIES } from "./definitions/listener-properties.ts";
import { CLOUDFLARE_PROPERTIES } from "./definitions/quorum-properties.ts";
import type { Properties } from "./listeners.ts";
import { COMMON_PROPERTIES } from "./typed-property.ts";
import { VOTER_PRINCIPALS_PROPERTY } from "./voter-principals.ts";

/** The value is null if it is hidden. */
export type ChangedProperty = { readonly name: string; readonly value: string | null };

const DEFINITIONS: Definitions = {
  ...COMMON_PROPERTIES,
  ...CLOUDFLARE_PROPERTIES,
  [VOTER_PRINCIPALS_PROPERTY]: NODE_PROPERTIES[VOTER_PRINCIPALS_PROPERTY],
};

/**
 * Sorted by name, and without a self-hosted controller's listeners, folders and logins. Hides
 * passwords.
 */
export function changedProperties(properties: Properties): ChangedProperty[] {
  return [...properties.keys()].sort().flatMap((name) => {
    // An unknown name can be a part of a secret, such as a stray line of a private key.
    if (!Object.hasOwn(DEFINITIONS, name) && !CONTROLLER_DEFAULTS.has(name)) return [];
    const { byDefault = CONTROLLER_DEFAULTS.get(name), note } = DEFINITIONS[name] ?? {};
    const value = properties.get(name) ?? "";
    // A note means that the default is not the same everywhere. Kafka's default for
    // min.insync.replicas is not that of our new clusters either.
    const hasOneDefault = note === undefined && name !== MIN_INSYNC_REPLICAS;
    if (hasOneDefault && value === String(byDefault ?? "")) return [];
    const isHidden = brokerConfigType(name) === "PASSWORD";
    return { name, value: isHidden ? null : value };
  });
}
