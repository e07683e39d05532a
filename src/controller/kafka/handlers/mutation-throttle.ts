/** Applies the mutation quotas of clients to changes of topics, and returns the throttle time (KIP-599). */

import type { Steps } from "../../../base/steps.ts";
import type { Decision } from "../../../state/model/decision.ts";
import { principalParts } from "../../../state/model/principal.ts";
import {
  type MutationQuota,
  type TopicDecision,
  UNLIMITED,
} from "../../../state/quotas/mutation-quota.ts";
import type { QuorumController } from "../../quorum/quorum-controller.ts";
import type { RequestContext } from "./handler.ts";

/**
 * Decides within the mutation quota of the caller. From version `strictSince`, a topic that exceeds the quota is refused
 * with THROTTLING_QUOTA_EXCEEDED. Older clients do not know that error: they only get a throttle time.
 */
export function* withMutationQuota<R extends object>(
  quorum: QuorumController,
  context: RequestContext,
  strictSince: number,
  decide: (quota: MutationQuota) => Steps<TopicDecision<R>>,
): Steps<Decision<R & { readonly throttleTimeMs?: number }>> {
  const quota = quotaOf(quorum, context, context.version >= strictSince);
  const decision = yield* decide(quota);
  if (decision.quotaUsage === undefined) return decision;
  quorum.mutationQuotas.charge(quota, decision.quotaUsage);
  const { throttleTimeMs } = decision.quotaUsage;
  if (throttleTimeMs === 0) return decision;
  const { records, atomic } = decision;
  const response = { ...decision.response, throttleTimeMs };
  return { records, atomic, response };
}

function quotaOf(
  quorum: QuorumController,
  { caller, nowMs }: RequestContext,
  strict: boolean,
): MutationQuota {
  if (caller.isExemptFromQuotas) return UNLIMITED;
  const client = { user: principalParts(caller.principal).name, clientId: caller.clientId };
  return quorum.mutationQuotas.of(client, quorum.committedView(), { strict, nowMs });
}
