/** Starts a verification of all voters for the gateway, and reports its progress. */

import { AclOperation } from "../../protocol/acl-vocabulary.ts";
import type { Replica } from "../../raft/replica.ts";
import type { ApiReply, ApiRequest } from "../api/api.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import type { ApiAuthentication } from "../authorization/api-authentication.ts";
import { onCluster } from "../authorization/authorization.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import { permissionDenial } from "../reads/read-permissions.ts";
import type { Verification } from "../verification/verification.ts";

export interface VerifyParts {
  readonly replica: Replica;
  readonly authentication: ApiAuthentication;
  readonly verification: Verification;
}

/** The report needs ALTER as well: two digests would allow guessing a secret that was changed between them. */
export function executeVerifyCall(
  { replica, authentication, verification: { comparisons } }: VerifyParts,
  { sender, starts }: Extract<ApiRequest, { kind: "verify" }>,
  nowMs: number,
): ApiReply {
  if (!comparisons.canStart) return notControllerReply(replica);
  const caller = authentication.authenticate(sender, { request: "Verify", nowMs });
  const refusal =
    caller instanceof ApiRefusal ? caller : permissionDenial(onCluster(AclOperation.ALTER), caller);
  if (refusal !== null) return refusal.reply;
  if (starts) comparisons.verify(nowMs);
  return { kind: "verification", report: comparisons.report(nowMs) };
}
