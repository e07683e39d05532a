/** The state of a cluster in which configs of Kafka were recorded. */

import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import type { ConfigCluster } from "../../../kafka/recording/configs.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";
import { record } from "../records.ts";

/** `view` reads the newest state with the properties of the recorded controller. */
export function recordedCluster({
  properties,
  hasElr,
  brokers,
  topics,
  settings,
  initial,
}: ConfigCluster) {
  const { metadataVersion } = initial;
  const state = clusterState(
    brokers.map((id) => ({ id })),
    { metadataVersion },
  );
  if (hasElr) state.apply(record("featureLevel", { name: ELR_FEATURE, featureLevel: 1 }));
  for (const [i, [name, configs]] of Object.entries(topics).entries()) {
    addTopic(state, { name, configs, topicId: uuid(200 + i) }, { replicas: [11] });
  }
  for (const [resourceType, resourceName, name, value] of [...initial.settings, ...settings]) {
    state.apply(record("config", { resourceType, resourceName, name, value }));
  }
  const node = { nodeId: 1, properties: new Map(Object.entries(properties)) };
  return { state, view: () => new MetadataReader(state.store, state.endOffset - 1, null, node) };
}
