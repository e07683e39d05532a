/** Response schemas of ACLs, SCRAM credentials and client quotas. */

import * as v from "valibot";
import { int, item, kafkaErrorName, list } from "./common-schemas.ts";

const KafkaAcl = v.strictObject({
  kind: v.literal("KafkaAcl"),
  metadata: v.strictObject({ self: v.string() }),
  cluster_id: v.string(),
  resource_type: v.string(),
  resource_name: v.string(),
  pattern_type: v.string(),
  principal: v.string(),
  host: v.string(),
  operation: v.string(),
  permission: v.string(),
});
const KafkaScramCredential = item("KafkaScramCredential", {
  user_name: v.string(),
  mechanism: v.picklist(["SCRAM-SHA-256", "SCRAM-SHA-512"]),
  iterations: int,
});
const QuotaEntity = v.pipe(
  v.strictObject({
    user: v.optional(v.nullable(v.string())),
    "client-id": v.optional(v.nullable(v.string())),
    ip: v.optional(v.nullable(v.string())),
  }),
  v.description("A quota's entity. A null name means the default entity of its type."),
);

export const SECURITY_SCHEMAS = {
  KafkaAcl,
  KafkaAclList: list("KafkaAclList", KafkaAcl),
  KafkaAclsDeleted: v.strictObject({ data: v.array(KafkaAcl) }),
  AclFailures: v.strictObject({
    failures: v.array(
      v.strictObject({
        index: v.pipe(int, v.description("The index of the entry in the request.")),
        error: kafkaErrorName,
        error_code: int,
        message: v.string(),
      }),
    ),
  }),
  QuotaEntity,
  KafkaScramCredential,
  KafkaScramCredentialList: list("KafkaScramCredentialList", KafkaScramCredential),
  KafkaClientQuotaList: list(
    "KafkaClientQuotaList",
    v.strictObject({
      kind: v.literal("KafkaClientQuota"),
      cluster_id: v.string(),
      entity: QuotaEntity,
      quota_name: v.string(),
      value: v.number(),
    }),
  ),
};
