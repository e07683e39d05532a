/** Describes the configs of a client metrics subscription (KIP-714). */

import { hashOrder, stringHashCode } from "../java/hash-order.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { CLIENT_METRICS_CONFIGS } from "./client-metrics-config.ts";
import { knownConfigs } from "./config-alteration.ts";
import { type DescribedConfig, describeConfig, plainText } from "./described-config.ts";
import { ConfigSource } from "./effective-config.ts";

/** Returns every config of the subscription, in the order of Kafka's hash table. */
export function describeClientMetricsConfigs(
  view: MetadataView,
  resourceName: string,
): DescribedConfig[] {
  const resource = { resourceType: ConfigResource.CLIENT_METRICS, resourceName } as const;
  const own = knownConfigs(view, resource);
  return hashOrder(CLIENT_METRICS_CONFIGS, ({ name }) => stringHashCode(name)).map((key) => {
    const { name } = key;
    const value = plainText(key, own.get(name) ?? key.default);
    const source = ConfigSource.CLIENT_METRICS_CONFIG;
    return describeConfig(key, value, own.has(name) ? [{ name, value, source }] : []);
  });
}
