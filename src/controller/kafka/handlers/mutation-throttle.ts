/** Applies the mutation quotas of clients to changes of topics, and returns the throttle time (KIP-599). */

import type { Steps } from "../../../base/steps.ts";
import type { Decision } from "../../../state/model/decision.ts";
import { principalParts } from "../../../state/model/principal.ts";
import {
  type MutationQuota,
  type TopicDecision,
  UNLIMITED,
} from "../../../state/quotas/mutation-quota.ts";
import type { DecisionScope } from "../../active/decision-scope.ts";
import { isExemptFromQuotas } from "../../authorization/caller.ts";
import type { RequestContext } from "./handler.ts";

/**
 * Decides within the mutation quota of the caller. From version `strictSince`, a topic that exceeds the quota is refused
 * with THROTTLING_QUOTA_EXCEEDED. Older clients do not know that error: they only get a throttle time.
 */
export function* withMutationQuota<R extends object>(
  scope: DecisionScope,
  context: RequestContext,
  strictSince: number,
  decide: (quota: MutationQuota) => Steps<TopicDecision<R>>,
): Steps<Decision<R & { readonly throttleTimeMs?: number }>> {
  const quota = quotaOf(scope, context, context.version >= strictSince);
  const decision = yield* decide(quota);
  if (decision.quotaUsage === undefined) return decision;
  scope.mutationQuotas.charge(quota, decision.quotaUsage);
  const { throttleTimeMs } = decision.quotaUsage;
  if (throttleTimeMs === 0) return decision;
  return { ...decision, response: { ...decision.response, throttleTimeMs } };
}

function quotaOf(
  { mutationQuotas, metadata }: DecisionScope,
  { caller, nowMs }: RequestContext,
  strict: boolean,
): MutationQuota {
  if (isExemptFromQuotas(caller)) return UNLIMITED;
  const clientId = caller.kind === "connection" ? caller.clientId : "";
  const client = { user: principalParts(caller.principal).name, clientId };
  return mutationQuotas.of(client, metadata.committedView(), { strict, nowMs });
}
