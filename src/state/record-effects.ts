/** Classifies metadata records by what they can change. */

import type { MetadataRecord, RecordName } from "../protocol/metadata-record.ts";

const KEEPS_CLUSTER_ROWS: ReadonlySet<RecordName> = new Set([
  "topic",
  "partition",
  "partitionChange",
  "producerIds",
  "accessControlEntry",
  "removeAccessControlEntry",
  "userScramCredential",
  "removeUserScramCredential",
  "delegationToken",
  "removeDelegationToken",
  "accessToken",
  "removeAccessToken",
  "rememberedAnswer",
  "forgetAnswers",
  "noOp",
]);

/** Whether a record changes no broker, feature, config or quota. The cached rows of those stay valid after it. */
export function keepsClusterRows({ type }: MetadataRecord): boolean {
  return KEEPS_CLUSTER_ROWS.has(type);
}

/** Whether a broker may get a new replica through this record. */
export function assignsReplicas({ type, data }: MetadataRecord): boolean {
  return type === "partition" || (type === "partitionChange" && data.replicas !== null);
}

/** Whether a record adds or removes an ACL. */
export function changesAcls({ type }: MetadataRecord): boolean {
  return type === "accessControlEntry" || type === "removeAccessControlEntry";
}
