/** Starts a verification of all voters for the gateway, and reports its progress. */

import * as v from "valibot";
import type { InputOf } from "../../../../limits/call-input.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import type { ApiFailure } from "../../../call-data/api.ts";
import { ApiRefusal } from "../../../call-data/api-refusal.ts";
import type { VerificationReport } from "../../../call-data/verification.ts";
import type { Scheduler } from "../../../engine/scheduling/scheduler.ts";
import type { LeaderHint } from "../../../quorum/not-controller.ts";
import { notControllerReply } from "../../../quorum/not-controller.ts";
import type { Verification } from "../../../repair/verification/verification.ts";
import type { ApiAuthentication } from "../../authorization/api-authentication.ts";
import { onCluster } from "../../authorization/authorization.ts";
import { gatewayCall, SENDER, type Send } from "../../dispatch/call-entry.ts";
import { permissionDenial } from "../../reads/queries/read-permissions.ts";

interface VerifyParts {
  readonly scheduler: Scheduler;
  readonly replica: LeaderHint;
  readonly authentication: ApiAuthentication;
  readonly verification: Verification;
}

interface VerifyReply {
  readonly kind: "verification";
  /** Null if the active controller has not begun a verification since its election. */
  readonly report: VerificationReport | null;
}

const VERIFY_INPUT = { sender: SENDER, starts: v.boolean() };

export const verifyCalls = {
  /**
   * Reports the last verification of all voters. With `starts` it begins one, unless one is
   * running.
   */
  verify: gatewayCall({
    input: VERIFY_INPUT,
    servedBy: "leader",
    execute(parts: VerifyParts, request, reply: Send<VerifyReply>) {
      parts.scheduler.whenApplied((nowMs) => reply(executeVerifyCall(parts, request, nowMs)));
    },
  }),
};

/**
 * Even reading the report needs ALTER, because comparing two digests could confirm a guess at a
 * secret that changed between them.
 */
function executeVerifyCall(
  { replica, authentication, verification: { comparisons } }: VerifyParts,
  { sender, starts }: InputOf<typeof VERIFY_INPUT>,
  nowMs: number,
): VerifyReply | ApiFailure {
  if (!comparisons.canStart) return notControllerReply(replica);
  const caller = authentication.authenticate(sender, { request: "Verify", nowMs });
  const refusal =
    caller instanceof ApiRefusal ? caller : permissionDenial(onCluster(AclOperation.ALTER), caller);
  if (refusal !== null) return refusal.reply;
  if (starts) comparisons.verify(nowMs);
  return { kind: "verification", report: comparisons.report(nowMs) };
}
