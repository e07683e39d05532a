/**
 * Matches log records by topic and broker. An operator who filters the log concludes that nothing
 * else has happened, so a record matches if it can affect the topic or broker, even without naming
 * it. A filter reveals nothing, because whoever may use it may also read the whole log.
 */

import { PatternType, ResourceType } from "../../../../protocol/acl-vocabulary.ts";
import type { Json } from "../../../../protocol/json-form.ts";
import { matchesPattern } from "../../../../state/acls/acl-filter.ts";
import { TOPIC_CONFIGS } from "../../../../state/configs/topic-config.ts";
import {
  type AclPattern,
  ConfigResource,
  type MetadataView,
} from "../../../../state/model/metadata-view.ts";
import { type Selection, selects } from "../../../../state/policies/policy-set.ts";
import type { LogRecordJson } from "../../../call-data/log-record.ts";

/** The state before and after the batch that contains a record, or else the oldest state. */
export interface StateAroundBatch {
  before(): MetadataView;
  after(): MetadataView;
}

type Data = { readonly [name: string]: Json };

/** Undoes the records before it, so no filter may hide it. */
const ABORT = "ABORT_TRANSACTION_RECORD";

/** If only a pruned state could tell whether the record affects the topic, it matches. */
export function concernsTopic(
  record: LogRecordJson,
  topic: string,
  state: StateAroundBatch,
): boolean {
  const data = dataOf(record);
  switch (record.type) {
    case "CONFIG_RECORD":
      return data.resourceType === ConfigResource.BROKER
        ? mayInherit(topic, record, state)
        : data.resourceType === ConfigResource.TOPIC && data.resourceName === topic;
    case "ACCESS_CONTROL_ENTRY_RECORD":
      return appliesTo(data as AclPattern, topic);
    case "REMOVE_ACCESS_CONTROL_ENTRY_RECORD":
      return record.removedAcl === undefined || appliesTo(record.removedAcl, topic);
    case "TOPIC_POLICY_RECORD":
      // The record may also replace a policy with another pattern.
      return selects(data as Selection, topic) || (wasSelected(topic, record, state) ?? false);
    case "REMOVE_TOPIC_POLICY_RECORD":
      return wasSelected(topic, record, state) ?? true;
    case "CLEAR_ELR_RECORD":
      // An empty name stands for all topics.
      return data.topicName === topic || data.topicName === "";
    default:
      return record.topicName === topic || record.type === ABORT;
  }
}

function appliesTo(acl: AclPattern, topic: string): boolean {
  const resource = { resourceType: ResourceType.TOPIC, resourceName: topic };
  return matchesPattern(acl, { ...resource, patternType: PatternType.MATCH });
}

function isPruned(record: LogRecordJson, state: StateAroundBatch): boolean {
  return state.before().offset >= record.offset;
}

/** Whether the record's policy may have selected the topic before. Null if it did not exist. */
function wasSelected(topic: string, record: LogRecordJson, state: StateAroundBatch) {
  if (isPruned(record, state)) return true;
  const policy = state.before().policy(String(dataOf(record).name));
  return policy === null ? null : selects(policy, topic);
}

/** Whether the topic may have taken a default from the brokers' config that the record changes. */
function mayInherit(topic: string, record: LogRecordJson, state: StateAroundBatch): boolean {
  const config = TOPIC_CONFIGS.find(({ synonyms }) =>
    synonyms.some(({ name }) => name === dataOf(record).name),
  );
  if (config === undefined) return false;
  if (isPruned(record, state)) return true;
  if (state.after().topicByName(topic) === null) return false;
  return !state.after().configs(ConfigResource.TOPIC, topic).has(config.name);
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
  if (record.type === ABORT || record.affectedPrincipal === `Broker:${brokerId}`) return true;
  if (record.type === "REMOVE_ACCESS_TOKEN_RECORD") return isPruned(record, state);
  if (record.type === "OPERATION_RECORD") return includes(data.brokerIds, brokerId);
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
