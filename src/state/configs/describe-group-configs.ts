/** Describes the configs of a group. */

import { hashOrder, stringHashCode } from "../java/hash-order.ts";
import { listItems } from "../java/java-text.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { CONTROLLER_DEFAULTS } from "./broker-config.ts";
import { knownConfigs } from "./config-alteration.ts";
import {
  type DescribedConfig,
  describeOwnConfig,
  type NodeLayers,
  nodeLayers,
  nodeSynonyms,
  type Synonym,
} from "./described-config.ts";
import { ConfigSource } from "./effective-config.ts";
import { GROUP_CONFIGS, type GroupConfig } from "./group-config.ts";

/** Returns the group's effective configs, in the order of Kafka's hash table. */
export function describeGroupConfigs(view: MetadataView, resourceName: string): DescribedConfig[] {
  const own = knownConfigs(view, { resourceType: ConfigResource.GROUP, resourceName });
  const layers = nodeLayers(view);
  const setInternal = GROUP_CONFIGS.filter(({ name, internal, synonym }) => {
    const isSet = own.has(name) || (synonym !== null && layers.properties.has(synonym));
    return internal && isSet;
  });
  const others = GROUP_CONFIGS.filter(({ internal }) => !internal);
  return [setInternal, others]
    .flatMap((some) => hashOrder(some, ({ name }) => stringHashCode(name)))
    .map((config) => describeOne(config, own, layers));
}

function describeOne(
  config: GroupConfig,
  own: ReadonlyMap<string, string>,
  layers: NodeLayers,
): DescribedConfig {
  const synonyms = sharedSynonyms(config, layers);
  return describeOwnConfig(
    config,
    { text: own.get(config.name), source: ConfigSource.GROUP_CONFIG },
    { text: sharedText(config, synonyms), synonyms },
  );
}

function sharedSynonyms(
  { name, synonym, default: byDefault }: GroupConfig,
  layers: NodeLayers,
): Synonym[] {
  if (synonym !== null) {
    const defaults = CONTROLLER_DEFAULTS.has(synonym)
      ? CONTROLLER_DEFAULTS
      : new Map([[synonym, byDefault]]);
    return nodeSynonyms(layers, [synonym], defaults);
  }
  return byDefault === null
    ? []
    : [{ name, value: byDefault, source: ConfigSource.DEFAULT_CONFIG }];
}

/** The value for groups that do not set the config. */
function sharedText(
  { name, default: byDefault }: GroupConfig,
  [shared]: readonly Synonym[],
): string | null {
  const text = shared?.value ?? byDefault;
  // The first of the registered assignors is the default.
  return name === "streams.assignor.name" ? (listItems(text ?? "")[0] ?? null) : text;
}
