/**
 * Tells the audit log what became of a batch, which is a request whose entries succeed or fail on
 * their own. The changed resources come from the decision's records. Its response would not do,
 * because an entry also succeeds if the resource is already as requested.
 */

import { AssertionError, present } from "../../../base/assert.ts";
import { ErrorCode, errorName } from "../../../base/error-code.ts";
import { SeededSet } from "../../../base/seeded-keys.ts";
import type { Steps } from "../../../base/steps.ts";
import type { ApiName, ResponseInit } from "../../../protocol/apis.ts";
import type { MetadataRecord } from "../../../protocol/metadata-record.ts";
import type { Decision } from "../../../state/model/decision.ts";
import type { MetadataView } from "../../../state/model/metadata-view.ts";
import type { AuditedRequest } from "../../engine/reporting/audit-log.ts";
import { aclOn, configsOf, quotaOf, topic } from "./changed-resources.ts";

interface EntryResult {
  readonly errorCode?: number | undefined;
}

export interface Batch<Response = never> {
  /** The records that name the changed resources. Any others are side effects. */
  readonly recordTypes: readonly MetadataRecord["type"][];
  results(response: Response): readonly EntryResult[] | undefined;
}

export type BatchOutcome = Pick<AuditedRequest, "resources" | "deniedCount" | "failedCount">;

export const BATCHES: { readonly [N in ApiName]?: Batch<ResponseInit<N>> } = {
  createTopics: { recordTypes: ["topic"], results: ({ topics }) => topics },
  deleteTopics: { recordTypes: ["removeTopic"], results: ({ responses }) => responses },
  createPartitions: { recordTypes: ["partition"], results: ({ results }) => results },
  alterConfigs: { recordTypes: ["config"], results: ({ responses }) => responses },
  incrementalAlterConfigs: { recordTypes: ["config"], results: ({ responses }) => responses },
  createAcls: { recordTypes: ["accessControlEntry"], results: ({ results }) => results },
  deleteAcls: {
    recordTypes: ["removeAccessControlEntry"],
    results: ({ filterResults }) => filterResults,
  },
  alterPartitionReassignments: {
    recordTypes: ["partitionChange"],
    results: ({ responses }) => responses?.flatMap(({ partitions = [] }) => partitions),
  },
  electLeaders: {
    recordTypes: ["partitionChange"],
    results: ({ replicaElectionResults }) =>
      replicaElectionResults?.flatMap(({ partitionResult = [] }) => partitionResult),
  },
  alterClientQuotas: { recordTypes: ["clientQuota"], results: ({ entries }) => entries },
  alterUserScramCredentials: {
    recordTypes: ["userScramCredential", "removeUserScramCredential"],
    results: ({ results }) => results,
  },
};

/** Examining this many records or results takes about one unit of the work budget. */
const ITEMS_PER_STEP = 16;

/** `view` is the state before the decision, which still has the names of what it removes. */
export function* batchOutcome(
  { recordTypes, results }: Batch,
  { records, response }: Decision<object>,
  view: MetadataView,
): Steps<BatchOutcome> {
  const resources = new SeededSet<string>();
  let previousTopicId: string | undefined;
  for (const [index, record] of records.entries()) {
    if ((index + 1) % ITEMS_PER_STEP === 0) yield;
    if (!recordTypes.includes(record.type)) continue;
    // The records of a topic's partitions follow each other, so one lookup serves them all.
    const { topicId } = record.data as { readonly topicId?: string };
    if (topicId !== undefined && topicId === previousTopicId) continue;
    previousTopicId = topicId;
    // A decision leaves out only fields with a default, never those that name the resource.
    resources.add(resourceOf(record as MetadataRecord, view));
  }
  let deniedCount = 0;
  let failedCount = 0;
  for (const { errorCode = ErrorCode.NONE } of results(response as never) ?? []) {
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.ELECTION_NOT_NEEDED) continue;
    if (errorName(errorCode).endsWith("_AUTHORIZATION_FAILED")) deniedCount += 1;
    else failedCount += 1;
  }
  return { resources: [...resources], deniedCount, failedCount };
}

function resourceOf({ type, data }: MetadataRecord, view: MetadataView): string {
  switch (type) {
    case "topic":
      return topic(data.name);
    case "removeTopic":
    case "partition":
    case "partitionChange":
      return topic(present(view.topicById(data.topicId), "A changed topic exists").name);
    case "config":
      return configsOf(data);
    case "accessControlEntry":
      return aclOn(data.resourceType, data.resourceName, data.principal);
    case "removeAccessControlEntry": {
      const acl = present(view.acl(data.id), "A removed ACL exists");
      return aclOn(acl.resourceType, acl.resourceName, acl.principal);
    }
    case "clientQuota":
      return quotaOf(data.entity);
    case "userScramCredential":
    case "removeUserScramCredential":
      return `User:${data.name}`;
    default:
      throw new AssertionError(`No batch names a resource with a ${type} record`);
  }
}
