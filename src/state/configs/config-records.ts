/** The records that change configs. */

import type { EveryField, NewRecord } from "../../protocol/metadata-record.ts";
import { ELR_FEATURE } from "../features/features.ts";
import { trimJava } from "../java/java-text.ts";
import {
  ConfigResource,
  type ConfigResourceType,
  type MetadataView,
} from "../model/metadata-view.ts";
import { isHeld } from "./held-value.ts";

export const UNCLEAN_ELECTION_CONFIG = "unclean.leader.election.enable";

export interface ConfigResourceName {
  readonly resourceType: ConfigResourceType;
  readonly resourceName: string;
}

type ConfigRecord = Extract<NewRecord, { type: "config" }>;

/** The record that sets a config, or deletes it if `text` is null. */
export function configRecord(
  { resourceType, resourceName }: ConfigResourceName,
  name: string,
  text: string | null,
): ConfigRecord {
  // For this config, brokers report " true" as true, but controllers treat it as false. Trim the
  // value so that they agree. A group's number with white space is valid too, but brokers of 4.3
  // cannot apply it.
  const isTrimmed = name === UNCLEAN_ELECTION_CONFIG || resourceType === ConfigResource.GROUP;
  let value = text !== null && isTrimmed ? trimJava(text) : text;
  // A user's value must not pass for one that the controller holds, and later removes.
  if (resourceType === ConfigResource.TOPIC && isHeld(name, value)) value = String(Number(value));
  const data: EveryField<"config"> = { resourceType, resourceName, name, value };
  return { type: "config", version: 0, data };
}

/**
 * The records that must follow a change of min.insync.replicas. The eligible leader replicas (ELR,
 * KIP-966) depend on it, so they are cleared for that topic, or for all if a default has changed.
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
