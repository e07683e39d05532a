/** Finds the properties that differ from their defaults, for `quorate doctor`. */

import {
  CONTROLLER_DEFAULTS,
  isSensitiveBrokerConfig,
} from "../../../state/configs/broker-config.ts";
import type { Definitions } from "./definitions/definition.ts";
import { CLOUDFLARE_PROPERTIES } from "./definitions/quorum-properties.ts";
import type { Properties } from "./listeners.ts";
import { COMMON_PROPERTIES } from "./typed-property.ts";

/** The value is null if it is hidden. */
export type ChangedProperty = { readonly name: string; readonly value: string | null };

const DEFINITIONS: Definitions = { ...COMMON_PROPERTIES, ...CLOUDFLARE_PROPERTIES };

/**
 * Sorted by name, and without a self-hosted controller's listeners, folders and logins. Hides the
 * same values as DescribeConfigs, apart from Quorate's own properties, which are not secret.
 */
export function changedProperties(properties: Properties): ChangedProperty[] {
  return [...properties.keys()].sort().flatMap((name) => {
    // An unknown name can be a part of a secret, such as a stray line of a private key.
    if (!Object.hasOwn(DEFINITIONS, name) && !CONTROLLER_DEFAULTS.has(name)) return [];
    const { byDefault = CONTROLLER_DEFAULTS.get(name), note } = DEFINITIONS[name] ?? {};
    const value = properties.get(name) ?? "";
    // A note means that the default is not the same everywhere.
    if (value === String(byDefault ?? "") && note === undefined) return [];
    const isHidden = isSensitiveBrokerConfig(name) && !name.startsWith("quorate.");
    return { name, value: isHidden ? null : value };
  });
}
