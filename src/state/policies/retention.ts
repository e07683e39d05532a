/**
 * A shorter retention destroys messages just as a deletion does, so deletion protection also covers
 * the configs that decide how long they are kept.
 *
 * Only the topic's own configs are reliable. A broker can drop its dynamic defaults
 * (`broker-validation.ts`), and then falls back on its properties file, which no controller can
 * see.
 */

import type { Steps } from "../../base/steps.ts";
import { magnitude, valueText } from "./bounds.ts";
import {
  type Configs,
  type ConfigValues,
  dynamicValue,
  type Layers,
  NO_CONFIGS,
} from "./config-values.ts";

const CLEANUP = "cleanup.policy";

export interface InheritedConfig {
  readonly name: string;
  /** The value that all brokers use; null if it is unknown. */
  readonly value: string | null;
}

/** The retention configs that matter: none if the topic's own cleanup policy never deletes. */
function retentionNames(topic: Configs): string[] {
  const mayDelete = topic.get(CLEANUP)?.includes("delete") ?? true;
  return mayDelete ? ["retention.ms", "retention.bytes"] : [];
}

/** The configs that can discard a topic's messages, and that the topic does not set itself. */
export function inheritedNames(topic: Configs): string[] {
  return [CLEANUP, ...retentionNames(topic)].filter((name) => !topic.has(name));
}

/** Like `inheritedNames`, with the value that can safely be set on the topic, if we know one. */
export function* findingInherited(values: ConfigValues, topic: Configs): Steps<InheritedConfig[]> {
  const names = inheritedNames(topic);
  if (names.length === 0) return [];
  const layers = yield* values.findingLayers(NO_CONFIGS);
  const mayBeDropped = yield* values.mayBrokersDropDefaults();
  const inherited: InheritedConfig[] = [];
  for (const name of names) {
    const onBrokers = new Set<string | null>();
    for (const one of layers) {
      onBrokers.add(dynamicValue(name, one));
      yield;
    }
    const [value = null] = onBrokers;
    // If a broker may be ignoring the default, it could hold older messages. Setting a limited
    // value on the topic would then delete them.
    const isKnown = onBrokers.size === 1 && (value === "-1" || !mayBeDropped);
    inherited.push({ name, value: isKnown ? value : null });
  }
  return inherited;
}

/**
 * Says why a change could discard messages, or returns null. To be safe, we assume that an unknown
 * old value kept everything, and that an unknown new value keeps nothing.
 */
export function discardProblem(before: Layers, after: Layers): string | null {
  const values = (name: string) => [dynamicValue(name, before), dynamicValue(name, after)] as const;
  const problem = (name: string): string => {
    const [from, to] = values(name).map((text) =>
      text === null ? "the unknown value in the brokers' files" : valueText(name, text),
    );
    return `changing ${name} from ${from} to ${to} can discard messages`;
  };
  const removed = inheritedNames(after.topic).find((name) => before.topic.has(name));
  if (removed !== undefined)
    return `without its own ${removed}, the defaults of the brokers can discard messages`;

  const [oldCleanup, cleanup] = values(CLEANUP);
  const isAdded = (method: string) =>
    (cleanup?.includes(method) ?? true) && !oldCleanup?.includes(method);
  if (oldCleanup !== cleanup && ["compact", "delete"].some(isAdded)) return problem(CLEANUP);
  for (const name of retentionNames(after.topic)) {
    const [from, to] = values(name);
    if (from !== to && magnitude(name, to ?? "0") < magnitude(name, from ?? "-1"))
      return problem(name);
  }
  // Kafka disables tiered storage only together with the deletion of the remote segments (KIP-950).
  const [wasRemote, isRemote] = values("remote.storage.enable");
  return wasRemote === "true" && isRemote !== "true" ? problem("remote.storage.enable") : null;
}
