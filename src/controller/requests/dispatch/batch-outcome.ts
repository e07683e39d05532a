/**
 * Tells the audit log what became of a batch, which is a request whose entries succeed or fail on
 * their own. The changed resources come from the decision's records. Its response would not do,
 * because an entry also succeeds if the resource is already as requested.
 */

import { present } from "../../../base/assert.ts";
import { ErrorCode, errorName } from "../../../base/error-code.ts";
import { SeededSet } from "../../../base/seeded-keys.ts";
import type { Steps } from "../../../base/steps.ts";
import type { Uuid } from "../../../base/uuid.ts";
import type { MetadataRecord } from "../../../protocol/metadata-record.ts";
import type { Decision } from "../../../state/model/decision.ts";
import type { MetadataView } from "../../../state/model/metadata-view.ts";
import type { AuditedRequest } from "../../engine/reporting/audit-log.ts";
import { aclOn, configsOf, quotaOf, topic, userOf } from "./resource-names.ts";

interface EntryResult {
  readonly errorCode?: number | undefined;
}

export interface Batch<Response = never> {
  /** The records that name the changed resources. Any others are side effects. */
  readonly recordTypes: readonly (keyof typeof NAMES)[];
  results(response: Response): readonly EntryResult[] | undefined;
}

export type BatchOutcome = Pick<AuditedRequest, "resources" | "deniedCount" | "failedCount">;

type RecordNames = {
  readonly [R in MetadataRecord as R["type"]]?: (data: R["data"], view: MetadataView) => string;
};

/** The name of the resource that a record changes. */
const NAMES = {
  topic: ({ name }) => topic(name),
  removeTopic: topicWithId,
  partition: topicWithId,
  partitionChange: topicWithId,
  config: configsOf,
  accessControlEntry: (acl) => aclOn(acl.resourceType, acl.resourceName, acl.principal),
  removeAccessControlEntry({ id }, view) {
    const acl = present(view.acl(id), "A removed ACL exists");
    return aclOn(acl.resourceType, acl.resourceName, acl.principal);
  },
  clientQuota: ({ entity }) => quotaOf(entity),
  userScramCredential: userOf,
  removeUserScramCredential: userOf,
} satisfies RecordNames;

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
    const type = record.type as keyof typeof NAMES;
    if (!recordTypes.includes(type)) continue;
    // The records of a topic's partitions follow each other, so one lookup serves them all.
    const { topicId } = record.data as { readonly topicId?: string };
    if (topicId !== undefined && topicId === previousTopicId) continue;
    previousTopicId = topicId;
    // A decision leaves out only fields with a default, never those that name the resource.
    resources.add(NAMES[type](record.data as never, view));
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

function topicWithId({ topicId }: { readonly topicId: Uuid }, view: MetadataView): string {
  return topic(present(view.topicById(topicId), "A changed topic exists").name);
}
