/** Tells a user who tries to set a controller property as a dynamic config where it belongs. */

import { dynamicSynonymOf, isDynamicBrokerConfig } from "../../../state/configs/broker-config.ts";
import { COMMON_NAMES, NODE_NAMES } from "./property-readers.ts";

/** Prefixes of the properties that need to be set only on the controllers. */
const CONTROLLER_ONLY_PREFIXES = [
  "auto.leader.rebalance.",
  "broker.session.timeout.",
  "controller.quota.",
  "default.replication.factor",
  "delete.topic.",
  "leader.imbalance.",
  "metadata.max.idle.",
  "num.partitions",
  "quorate.",
  "unclean.leader.election.interval.",
];

const GUIDE = "See docs/reference/configuration.md#set-properties.";

/**
 * The error message for a property that the controllers read only at their start. Null for any
 * other name, and for a property that has a dynamic synonym.
 */
export function staticPropertyProblem(name: string): string | null {
  if (!COMMON_NAMES.has(name) && !NODE_NAMES.has(name)) return null;
  if (isDynamicBrokerConfig(name) || dynamicSynonymOf(name) !== null) return null;
  const advice = CONTROLLER_ONLY_PREFIXES.some((prefix) => name.startsWith(prefix))
    ? "Set it in the controllers' properties, and restart the controllers."
    : "Brokers and controllers each read it from their own properties. Change it there, and restart them.";
  return `${name} is not a dynamic config. ${advice} ${GUIDE}`;
}
