/** Converts records and batches of the log to JSON. */

import type {
  BatchPosition,
  LogRecordJson,
  RetainedOffsets,
  VoterSetChange,
} from "../../../src/controller/call-data/log-record.ts";
import { bareAcl } from "../../../src/controller/requests/reads/queries/item-json.ts";
import type { BatchCause } from "../../../src/protocol/batch-cause.ts";
import type { AclState } from "../../../src/state/model/metadata-view.ts";

export function recordJson(record: LogRecordJson) {
  return {
    offset: record.offset,
    batch_base_offset: record.batchBaseOffset,
    batch_last_offset: record.batchLastOffset,
    epoch: record.epoch,
    timestamp_ms: record.timestampMs,
    control: record.control,
    type: record.type,
    version: record.version,
    topic_name: record.topicName,
    affected_principal: record.affectedPrincipal,
    acl: aclJson(record),
    cause: causeJson(record.cause),
    voter_change: voterChangeJson(record.voterChange),
    empties_last_replica: record.emptiesLastReplica,
    // The JSON of a record is always an object.
    data: record.data as Readonly<Record<string, unknown>>,
  };
}

/** The fields of an AccessControlEntryRecord are those of its ACL. */
function aclJson({ type, data, removedAcl }: LogRecordJson) {
  const acl = type === "ACCESS_CONTROL_ENTRY_RECORD" ? (data as unknown as AclState) : removedAcl;
  return acl && bareAcl(acl);
}

export function voterChangeJson(change: VoterSetChange | undefined) {
  if (change === undefined) return undefined;
  return { added_ids: change.addedIds, removed_ids: change.removedIds, moved_ids: change.movedIds };
}

export function causeJson(cause: BatchCause | undefined) {
  if (cause === undefined) return undefined;
  const { reason, brokerId, sinceContactMs, principal, request, operation } = cause;
  return {
    reason,
    broker_id: brokerId,
    since_contact_ms: sinceContactMs,
    principal,
    request,
    operation,
  };
}

export function batchJson({ baseOffset, lastOffset, epoch, timestampMs }: BatchPosition) {
  return { base_offset: baseOffset, last_offset: lastOffset, epoch, timestamp_ms: timestampMs };
}

export function retainedJson({ oldestOffset, newestOffset, logStartOffset }: RetainedOffsets) {
  return {
    oldest_offset: oldestOffset,
    newest_offset: newestOffset,
    log_start_offset: logStartOffset,
  };
}
