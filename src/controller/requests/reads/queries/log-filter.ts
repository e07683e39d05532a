/**
 * Matches log records by topic and broker, also those that contain only a topic id or only the
 * changed fields.
 */

import type { Json } from "../../../../protocol/json-form.ts";
import { ConfigResource, type MetadataView } from "../../../../state/model/metadata-view.ts";
import type { LogRecordJson } from "../../../call-data/log-record.ts";

/** The state before and after the batch that contains a record. */
export interface StateAroundBatch {
  before(): MetadataView;
  after(): MetadataView;
}

type Data = { readonly [name: string]: Json };

export function concernsTopic(record: LogRecordJson, topic: string): boolean {
  const data = dataOf(record);
  if (record.type === "CONFIG_RECORD") {
    return data.resourceType === ConfigResource.TOPIC && data.resourceName === topic;
  }
  // An empty name stands for all topics.
  if (record.type === "CLEAR_ELR_RECORD") return data.topicName === topic || data.topicName === "";
  return record.topicName === topic;
}

const PARTITION_RECORDS: readonly string[] = ["PARTITION_RECORD", "PARTITION_CHANGE_RECORD"];
const BROKER_LISTS = ["replicas", "isr", "addingReplicas", "removingReplicas"] as const;

export function concernsBroker(
  record: LogRecordJson,
  brokerId: number,
  state: StateAroundBatch,
): boolean {
  const data = dataOf(record);
  if (record.type === "CONFIG_RECORD") {
    // An empty name stands for all brokers.
    const isNamed = data.resourceName === String(brokerId) || data.resourceName === "";
    return data.resourceType === ConfigResource.BROKER && isNamed;
  }
  if (!PARTITION_RECORDS.includes(record.type)) {
    // FenceBrokerRecord and UnfenceBrokerRecord have the field `id`.
    return data.brokerId === brokerId || (record.type.includes("BROKER") && data.id === brokerId);
  }
  if (data.leader === brokerId) return true;
  if (BROKER_LISTS.some((list) => includes(data[list], brokerId))) return true;
  const { topicId, partitionId } = data;
  if (typeof topicId !== "string" || typeof partitionId !== "number") return false;
  // A PartitionChangeRecord contains only the changed fields, so the broker may be a replica that
  // it does not list.
  return [state.after(), state.before()].some(
    (view) => view.partition(topicId, partitionId)?.replicas.includes(brokerId) ?? false,
  );
}

/** The fields of a record. */
export function dataOf({ data }: LogRecordJson): Data {
  return typeof data === "object" && data !== null && !Array.isArray(data) ? data : {};
}

function includes(list: Json | undefined, brokerId: number): boolean {
  return Array.isArray(list) && list.includes(brokerId);
}
