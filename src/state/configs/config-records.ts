/** The records that change configs. */

import type { NewRecord } from "../../protocol/metadata-record.ts";
import { ELR_FEATURE } from "../features/features.ts";
import { trimJava } from "../java/java-text.ts";
import {
  ConfigResource,
  type ConfigResourceType,
  type MetadataView,
} from "../model/metadata-view.ts";

export const UNCLEAN_ELECTION_CONFIG = "unclean.leader.election.enable";

export interface ConfigResourceName {
  readonly resourceType: ConfigResourceType;
  readonly resourceName: string;
}

type ConfigRecord = Extract<NewRecord, { type: "config" }>;

/** Null for a config that is deleted. */
export function configRecord(
  { resourceType, resourceName }: ConfigResourceName,
  name: string,
  text: string | null,
): ConfigRecord {
  // Brokers report " true" as true, but controllers elect as if it were false. A trimmed record
  // means the same to all of them.
  const value = text !== null && name === UNCLEAN_ELECTION_CONFIG ? trimJava(text) : text;
  return { type: "config", version: 0, data: { resourceType, resourceName, name, value } };
}

/**
 * The ELR depends on min.insync.replicas (KIP-966), so a change clears it: for one topic, or for
 * all topics.
 */
export function clearElrRecords(view: MetadataView, configs: readonly ConfigRecord[]): NewRecord[] {
  if (view.featureLevel(ELR_FEATURE) === 0) return [];
  return configs
    .filter(({ data }) => data.name === "min.insync.replicas")
    .map(({ data }) => ({
      type: "clearElr",
      version: 0,
      data: { topicName: data.resourceType === ConfigResource.TOPIC ? data.resourceName : "" },
    }));
}
