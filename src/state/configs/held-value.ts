/**
 * Tells a min.insync.replicas that the controller holds during a copy from one that a user has set.
 * `partitions/min-isr-hold.ts` has the rule for holding it.
 *
 * A held value is a topic config with a leading zero, such as `01`. Brokers read it as a number.
 * Clients' values are stored without leading zeros, so they never look like one.
 */

import { MIN_INSYNC_REPLICAS } from "../features/cluster-min-isr.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";

type Configs = ReadonlyMap<string, string>;

export function heldText(minIsr: number): string {
  return `0${minIsr}`;
}

/** Whether the controller has set this topic config. */
export function isHeld(name: string, value: string | null | undefined): boolean {
  return name === MIN_INSYNC_REPLICAS && /^0[1-9]\d*$/.test(value ?? "");
}

/** The value at which a topic is held, or null. */
export function heldMinIsr(view: MetadataView, topic: string): number | null {
  const value = view.configs(ConfigResource.TOPIC, topic).get(MIN_INSYNC_REPLICAS);
  return isHeld(MIN_INSYNC_REPLICAS, value) ? Number(value) : null;
}

/** The configs that users have set on a topic. */
export function ownTopicConfigs(view: MetadataView, topic: string): Configs {
  const configs = view.configs(ConfigResource.TOPIC, topic);
  if (!isHeld(MIN_INSYNC_REPLICAS, configs.get(MIN_INSYNC_REPLICAS))) return configs;
  return new Map([...configs].filter(([name]) => name !== MIN_INSYNC_REPLICAS));
}
